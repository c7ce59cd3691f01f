- source: "25.10's form with the number of 26.04; the rest by Salt's own rules"
  grains:
    os: Ubuntu
    os_family: Debian
    osfullname: Ubuntu
    osrelease: '26.04'
    osmajorrelease: 26
    osfinger: Ubuntu-26.04
    init: systemd
