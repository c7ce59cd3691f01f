- source: "uyuni-project/uyuni, susemanager-utils/susemanager-sls/README.md"
  grains:
    os: RedHat
    os_family: RedHat
    osfullname: Red Hat Enterprise Linux
    osrelease: '8.5'
    osmajorrelease: 8
    osfinger: Red Hat Enterprise Linux-8
    init: systemd
- source: "saltstack/salt, tests/pytests/unit/grains/test_core.py"
  grains:
    os: CentOS
    os_family: RedHat
    osfullname: CentOS Linux
    osrelease: '8.1.1911'
    osmajorrelease: 8
    osfinger: CentOS Linux-8
    init: systemd
- source: "saltstack/salt, tests/pytests/unit/grains/test_core.py"
  grains:
    os: CentOS Stream
    os_family: RedHat
    osfullname: CentOS Stream
    osrelease: '8'
    osmajorrelease: 8
    osfinger: CentOS Stream-8
    init: systemd
- source: "saltstack/salt, tests/pytests/unit/grains/test_core.py"
  grains:
    os: Rocky
    os_family: RedHat
    osfullname: Rocky Linux
    osrelease: '8.5'
    osmajorrelease: 8
    osfinger: Rocky Linux-8
    init: systemd
- source: "saltstack/salt, tests/pytests/unit/grains/test_core.py"
  grains:
    os: AlmaLinux
    os_family: RedHat
    osfullname: AlmaLinux
    osrelease: '8.5'
    osmajorrelease: 8
    osfinger: AlmaLinux-8
    init: systemd
- source: "uyuni-project/uyuni, susemanager-utils/susemanager-sls/README.md"
  grains:
    os: OEL
    os_family: RedHat
    osfullname: Oracle Linux Server
    osrelease: '8.2'
    osmajorrelease: 8
    osfinger: Oracle Linux Server-8
    init: systemd
