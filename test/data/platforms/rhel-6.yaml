# upstart: saltstack/salt#43317, CentOS and Oracle Linux 6.
- source: "osfinger in HubbleStack's documentation; the rest by Salt's own rules"
  grains:
    os: RedHat
    os_family: RedHat
    osfullname: Red Hat Enterprise Linux Server
    osrelease: '6.5'
    osmajorrelease: 6
    osfinger: Red Hat Enterprise Linux Server-6
    init: upstart
- source: "saltstack/salt#43317 (init); the rest by Salt's own rules"
  grains:
    os: CentOS
    os_family: RedHat
    osfullname: CentOS
    osrelease: '6.9'
    osmajorrelease: 6
    osfinger: CentOS-6
    init: upstart
- source: "saltstack/salt#3582 (os, os_family, osfullname) and #43317 (init)"
  grains:
    os: OEL
    os_family: RedHat
    osfullname: Oracle Linux Server
    osrelease: '6.3'
    osmajorrelease: 6
    osfinger: Oracle Linux Server-6
    init: upstart
