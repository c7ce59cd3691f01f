- source: "uyuni-project/uyuni, susemanager-utils/susemanager-sls/README.md"
  grains:
    os: RedHat
    os_family: RedHat
    osfullname: Red Hat Enterprise Linux Server
    osrelease: '7.9'
    osmajorrelease: 7
    osfinger: Red Hat Enterprise Linux Server-7
    init: systemd
- source: "uyuni-project/uyuni, susemanager-utils/susemanager-sls/README.md"
  grains:
    os: CentOS
    os_family: RedHat
    osfullname: CentOS Linux
    osrelease: '7.9.2009'
    osmajorrelease: 7
    osfinger: CentOS Linux-7
    init: systemd
- source: "uyuni-project/uyuni, susemanager-utils/susemanager-sls/README.md"
  grains:
    os: OEL
    os_family: RedHat
    osfullname: Oracle Linux Server
    osrelease: '7.9'
    osmajorrelease: 7
    osfinger: Oracle Linux Server-7
    init: systemd
