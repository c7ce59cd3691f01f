- source: "which-distro/os-release, rhel/10.0; the rest by Salt's own rules"
  grains:
    os: RedHat
    os_family: RedHat
    osfullname: Red Hat Enterprise Linux
    osrelease: '10.0'
    osmajorrelease: 10
    osfinger: Red Hat Enterprise Linux-10
    init: systemd
- source: "which-distro/os-release, rocky/10.0; the rest by Salt's own rules"
  grains:
    os: Rocky
    os_family: RedHat
    osfullname: Rocky Linux
    osrelease: '10.0'
    osmajorrelease: 10
    osfinger: Rocky Linux-10
    init: systemd
- source: "which-distro/os-release, almalinux/10.0; the rest by Salt's own rules"
  grains:
    os: AlmaLinux
    os_family: RedHat
    osfullname: AlmaLinux
    osrelease: '10.0'
    osmajorrelease: 10
    osfinger: AlmaLinux-10
    init: systemd
