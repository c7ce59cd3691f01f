- source: "/etc/os-release as many hosts have it; the rest by Salt's own rules"
  grains:
    os: Ubuntu
    os_family: Debian
    osfullname: Ubuntu
    osrelease: '24.04'
    osmajorrelease: 24
    osfinger: Ubuntu-24.04
    init: systemd
