- source: "13's form with the number of 14; the rest by Salt's own rules"
  grains:
    os: Debian
    os_family: Debian
    osfullname: Debian GNU/Linux
    osrelease: '14'
    osmajorrelease: 14
    osfinger: Debian-14
    init: systemd
