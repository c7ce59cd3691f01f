- source: "its documentation's version, in the form of sles-15's; the rest by Salt's own rules"
  grains:
    os: SUSE
    os_family: Suse
    osfullname: SLES
    osrelease: '16.0'
    osmajorrelease: 16
    osfinger: SLES-16
    init: systemd
- source: "which-distro/os-release, opensuse-leap/16.0; the rest by Salt's own rules"
  os_release:
    NAME: openSUSE Leap
    ID: opensuse-leap
    VERSION_ID: '16.0'
    CPE_NAME: cpe:/o:opensuse:leap:16.0
  grains:
    os: SUSE
    os_family: Suse
    osfullname: Leap
    osrelease: '16.0'
    osmajorrelease: 16
    osfinger: Leap-16
    init: systemd
