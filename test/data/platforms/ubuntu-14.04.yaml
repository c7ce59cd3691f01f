# upstart: nghttp2/nghttp2#227, Ubuntu before 15.04.
- source: "/etc/os-release as many hosts have it; the rest by Salt's own rules"
  grains:
    os: Ubuntu
    os_family: Debian
    osfullname: Ubuntu
    osrelease: '14.04'
    osmajorrelease: 14
    osfinger: Ubuntu-14.04
    init: upstart
