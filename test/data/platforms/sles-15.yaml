- source: "/etc/os-release as many hosts have it; the rest by Salt's own rules"
  grains:
    os: SUSE
    os_family: Suse
    osfullname: SLES
    osrelease: '15.4'
    osmajorrelease: 15
    osfinger: SLES-15
    init: systemd
