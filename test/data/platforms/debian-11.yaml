- source: "saltstack/salt, tests/pytests/unit/grains/test_core.py"
  grains:
    os: Debian
    os_family: Debian
    osfullname: Debian GNU/Linux
    osrelease: '11'
    osmajorrelease: 11
    osfinger: Debian-11
    init: systemd
