#!/bin/sh
# On a host of a pair: all that Cloudera Manager needs there, whatever a test has changed.
#
#   host.sh server|agent
set -eu
role=$1
shared=/mnt/cm-shared
tls=$shared/tls

set_up_server() {
    mkdir -p /etc/cloudera-scm-server /usr/share/java
    printf 'com.cloudera.cmf.db.%s\n' type=postgresql host=db.example.com name=scm user=scm password=hunter2 \
        setupType=EXTERNAL >/etc/cloudera-scm-server/db.properties
    chown cloudera-scm: /etc/cloudera-scm-server/db.properties
    chmod 600 /etc/cloudera-scm-server/db.properties
    mkdir -p /root/org/postgresql
    echo class >/root/org/postgresql/Driver.class
    (cd /root && python3 -m zipfile --create /usr/share/java/postgresql-connector-java.jar org)
    own=/var/lib/cloudera-scm-agent/agent-cert
    install -D -m 644 $tls/host.pem $own/cm-auto-host_cert_chain.pem
    install -m 600 -o cloudera-scm $tls/host.key $own/cm-auto-host_keystore.jks
    install -m 644 $tls/authority.pem $own/cm-auto-global_truststore.jks
    printf '%s\n' DATABASE=yes CLAIM_AGE=3 START_DELAY=0 >>/etc/default/cloudera-scm-server
}

# The guide shares the agent's two directories too. As copies, they can differ.
set_up_agent() {
    mkdir -p /etc/cloudera-scm-agent /var/lib/cloudera-scm-agent /opt/tls
    cat >/etc/cloudera-scm-agent/config.ini <<END
[General]
server_host=cms.example.com
server_port=7182
listening_hostname=mgmt.example.com
listening_port=9000
[Security]
use_tls=1
verify_cert_file=/opt/tls/authority.pem
client_cert_file=/opt/tls/host.pem
client_key_file=/opt/tls/host.key
END
    cp $tls/authority.pem $tls/host.pem $tls/host.key /opt/tls
    printf uuid-main >/var/lib/cloudera-scm-agent/uuid
    printf guid-main >/var/lib/cloudera-scm-agent/cm_guid
    echo "$(hostname -i) mgmt.example.com" >>/etc/hosts
    printf '%s\n' ASKS_SERVER=yes START_DELAY=0 >>/etc/default/cloudera-scm-agent
}

# An empty package, for its version
build_package() {
    mkdir -p /root/package/DEBIAN
    printf '%s\n' "Package: cloudera-manager-$role" "Version: $1" 'Architecture: all' 'Maintainer: lab' \
        'Description: stand-in' >/root/package/DEBIAN/control
    dpkg-deb --build /root/package "/root/$1.deb"
}

case $role in
    server) mounts=cloudera-scm-server files='/etc/cloudera-scm-server /usr/share/java' ;;
    agent) mounts='cloudera-scm-eventserver cloudera-host-monitor' files='/etc/cloudera-scm-agent /opt/tls' ;;
esac
files="$files /var/lib/cloudera-scm-agent /usr/java"

if [ ! -e /root/fit.tar ]; then
    echo '192.0.2.2 cms.example.com db.example.com' >>/etc/hosts
    echo 'JAVA_VERSION="11.0.2"' >/usr/java/default/release
    "set_up_$role"
    for name in $mounts; do
        install -d -o cloudera-scm "/var/lib/$name"
        echo "$shared/exports/$name /var/lib/$name none bind 0 0" >>/etc/fstab
    done
    for version in 7.1.4 7.4.2 7.4.4; do
        build_package $version
    done
    # shellcheck disable=SC2086  # a list of paths
    tar -cPf /root/fit.tar $files /etc/passwd /etc/group /etc/hosts /etc/fstab "/etc/default/cloudera-scm-$role"
fi

systemctl stop 'stranger-*'
if [ -e /root/undo ]; then
    sh /root/undo || true # a crash has undone some of it
    rm /root/undo
fi
! systemctl -q is-active silent-mount || systemctl stop silent-mount
! iptables -C OUTPUT -p tcp -m multiport --dports 5432,7182 -j DROP 2>/dev/null ||
    iptables -D OUTPUT -p tcp -m multiport --dports 5432,7182 -j DROP
# shellcheck disable=SC2086
rm -rf $files
tar --numeric-owner -xPf /root/fit.tar
[ "$(dpkg-query --show --showformat='${Version}' "cloudera-manager-$role" 2>/dev/null)" = 7.4.4 ] ||
    dpkg --install /root/7.4.4.deb
for name in $mounts; do
    while grep -q " /var/lib/$name " /proc/self/mountinfo; do
        umount --lazy --no-canonicalize "/var/lib/$name"
    done
    mount "/var/lib/$name"
    chown cloudera-scm: "/var/lib/$name"
    chmod 755 "/var/lib/$name"
done
