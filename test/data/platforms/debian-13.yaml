- source: "/etc/os-release as many hosts have it; the rest by Salt's own rules"
  grains:
    os: Debian
    os_family: Debian
    osfullname: Debian GNU/Linux
    osrelease: '13'
    osmajorrelease: 13
    osfinger: Debian-13
    init: systemd
