- source: "which-distro/os-release, opensuse/42.3; the rest by Salt's own rules"
  os_release:
    NAME: openSUSE Leap
    ID: opensuse
    VERSION_ID: '42.3'
    CPE_NAME: cpe:/o:opensuse:leap:42.3
  grains:
    os: SUSE
    os_family: Suse
    osfullname: Leap
    osrelease: '42.3'
    osmajorrelease: 42
    osfinger: Leap-42
    init: systemd
