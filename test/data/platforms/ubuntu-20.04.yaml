- source: "saltstack/salt, tests/pytests/unit/grains/test_core.py"
  grains:
    os: Ubuntu
    os_family: Debian
    osfullname: Ubuntu
    osrelease: '20.04'
    osmajorrelease: 20
    osfinger: Ubuntu-20.04
    init: systemd
