- source: "saltstack/salt, tests/unit/grains/os-releases/ubuntu-16.04, by Salt's own rules"
  grains:
    os: Ubuntu
    os_family: Debian
    osfullname: Ubuntu
    osrelease: '16.04'
    osmajorrelease: 16
    osfinger: Ubuntu-16.04
    init: systemd
