- source: "which-distro/os-release, ubuntu/25.10; the rest by Salt's own rules"
  grains:
    os: Ubuntu
    os_family: Debian
    osfullname: Ubuntu
    osrelease: '25.10'
    osmajorrelease: 25
    osfinger: Ubuntu-25.10
    init: systemd
