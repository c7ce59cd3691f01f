- source: "saltstack/salt, tests/pytests/unit/grains/test_core.py; and the lab's hosts"
  grains:
    os: Debian
    os_family: Debian
    osfullname: Debian GNU/Linux
    osrelease: '12'
    osmajorrelease: 12
    osfinger: Debian-12
    init: systemd
