- source: "uyuni-project/sumaform#1259"
  grains:
    os: RedHat
    os_family: RedHat
    osfullname: Red Hat Enterprise Linux
    osrelease: '9.1'
    osmajorrelease: 9
    osfinger: Red Hat Enterprise Linux-9
    init: systemd
- source: "which-distro/os-release, centos/9; the rest by Salt's own rules"
  grains:
    os: CentOS Stream
    os_family: RedHat
    osfullname: CentOS Stream
    osrelease: '9'
    osmajorrelease: 9
    osfinger: CentOS Stream-9
    init: systemd
- source: "which-distro/os-release, rocky/9.5; the rest by Salt's own rules"
  grains:
    os: Rocky
    os_family: RedHat
    osfullname: Rocky Linux
    osrelease: '9.5'
    osmajorrelease: 9
    osfinger: Rocky Linux-9
    init: systemd
- source: "which-distro/os-release, almalinux/9.2; the rest by Salt's own rules"
  grains:
    os: AlmaLinux
    os_family: RedHat
    osfullname: AlmaLinux
    osrelease: '9.2'
    osmajorrelease: 9
    osfinger: AlmaLinux-9
    init: systemd
- source: "Nyr/openvpn-install#1138, /etc/os-release; the rest by Salt's own rules"
  grains:
    os: OEL
    os_family: RedHat
    osfullname: Oracle Linux Server
    osrelease: '9.5'
    osmajorrelease: 9
    osfinger: Oracle Linux Server-9
    init: systemd
