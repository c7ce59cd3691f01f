- source: "uyuni-project/uyuni, susemanager-utils/susemanager-sls/README.md"
  grains:
    os: Ubuntu
    os_family: Debian
    osfullname: Ubuntu
    osrelease: '18.04'
    osmajorrelease: 18
    osfinger: Ubuntu-18.04
    init: systemd
