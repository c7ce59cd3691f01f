# sysvinit: saltstack/salt#31793, service modules of SLES 11; not seen as a grain.
- source: "saltstack/salt, tests/pytests/unit/grains/test_core.py"
  grains:
    os: SUSE
    os_family: Suse
    osfullname: SLES
    osrelease: '11.3'
    osmajorrelease: 11
    osfinger: SLES-11
    init: sysvinit
- source: "saltstack/salt, tests/pytests/unit/grains/test_core.py"
  grains:
    os: SUSE
    os_family: Suse
    osfullname: SLES
    osrelease: '11.4'
    osmajorrelease: 11
    osfinger: SLES-11
    init: sysvinit
