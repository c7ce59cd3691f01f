- source: "which-distro/os-release, opensuse-tumbleweed/20240823; the rest by Salt's own rules"
  os_release:
    NAME: openSUSE Tumbleweed
    ID: opensuse-tumbleweed
    VERSION_ID: '20240823'
    CPE_NAME: cpe:2.3:o:opensuse:tumbleweed:20240823:*:*:*:*:*:*:*
  grains:
    os: SUSE
    os_family: Suse
    osfullname: openSUSE Tumbleweed
    osrelease: '20240823'
    osmajorrelease: 20240823
    osfinger: openSUSE Tumbleweed-20240823
    init: systemd
