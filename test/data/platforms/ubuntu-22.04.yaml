- source: "/etc/os-release as many hosts have it; the rest by Salt's own rules"
  grains:
    os: Ubuntu
    os_family: Debian
    osfullname: Ubuntu
    osrelease: '22.04'
    osmajorrelease: 22
    osfinger: Ubuntu-22.04
    init: systemd
