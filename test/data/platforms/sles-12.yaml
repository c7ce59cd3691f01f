- source: "saltstack/salt, tests/pytests/unit/grains/test_core.py"
  grains:
    os: SUSE
    os_family: Suse
    osfullname: SLES
    osrelease: '12'
    osmajorrelease: 12
    osfinger: SLES-12
    init: systemd
- source: "saltstack/salt, tests/pytests/unit/grains/test_core.py"
  grains:
    os: SUSE
    os_family: Suse
    osfullname: SLES
    osrelease: '12.1'
    osmajorrelease: 12
    osfinger: SLES-12
    init: systemd
