#!/bin/sh
# Turns a host of a whole site that has never run into what docs/one-server.md begins with. See one_server.py.
set -eu
shared=/mnt/cm-shared
config=/etc/cloudera-scm-agent/config.ini
properties=/etc/cloudera-scm-server/db.properties

unshare_directories() {
    awk '/cm-shared/ {print $2}' /etc/fstab | xargs umount
    sed -i /cm-shared/d /etc/fstab
}

certify_both_names() {
    openssl req -new -key $shared/tls/host.key -subj /CN=host -addext subjectAltName=DNS:cms.example.com,DNS:cms1 |
        openssl x509 -req -copy_extensions copy -CA $shared/tls/authority.pem -CAkey $shared/tls/authority.key -days 999 \
            -out /var/lib/cloudera-scm-agent/agent-cert/cm-auto-host_cert_chain.pem
}

reset_agent() {
    sed -i -e 's/^server_host=.*/server_host=localhost/' -e /^listening_hostname/d $config
    sed -i /mgmt.example.com/d /etc/hosts
    rm /var/lib/cloudera-scm-agent/uuid /var/lib/cloudera-scm-agent/cm_guid
    echo EMPTY_STORE=anew >>/etc/default/cloudera-scm-agent
}

pack_agent() {
    tar -cPf $shared/agent.tar /etc/cloudera-scm-agent /etc/default/cloudera-scm-agent /opt/tls /opt/cloudera/cm-agent \
        /var/log/cloudera-scm-agent /usr/lib/systemd/system/cloudera-scm-*
}

install_agent() {
    tar -xPf $shared/agent.tar
    sed -i 's/^server_host=.*/server_host=cms1/' $config
    printf uuid-main >/var/lib/cloudera-scm-agent/uuid
    systemctl enable cloudera-scm-agent
}

# The master's database is empty afterwards
embed_database() {
    pg_conftool 15 main set port 7432
    pg_ctlcluster 15 main restart
    runuser -u postgres -- psql -c "CREATE USER scm PASSWORD '$PGPASSWORD'" -c 'CREATE DATABASE scm OWNER scm'
    pg_dump -h db.example.com -U scm scm | psql -h localhost -p 7432 -U scm
    psql -h db.example.com -U scm -c 'DROP TABLE cm_version, hosts'
    psql -h localhost -p 7432 -U scm -c "CREATE SCHEMA audit; CREATE TABLE audit.notes AS SELECT lo_from_bytea(4711, 'large')"
    sed -i -e s/db.example.com/localhost:7432/ -e s/EXTERNAL/EMBEDDED/ $properties
}

fill_directories() {
    mkdir -p /data/1
    cp -a $shared/exports/cloudera-scm-* /var/lib
    cp -a $shared/exports/cloudera-host-monitor /data/1
    rm -r $shared/exports
    install -d -o cloudera-scm /var/lib/cloudera-service-monitor
    echo parcel >/opt/cloudera/parcel-repo/CDH-7.1.7-el8.parcel
    echo descriptor >/opt/cloudera/csd/NIFI.jar
}

cd /
unshare_directories
case $(hostname) in
    mgmt*) reset_agent ;;
    cms*)
        certify_both_names
        install -d -o cloudera-scm /opt/cloudera/parcel-repo /opt/cloudera/csd
        ;;
esac
case $(hostname) in
    mgmt1) pack_agent ;;
    cms2) printf 'com.cloudera.cmf.db.%s\n' type=mysql setupType=INIT >$properties ;;
    cms1)
        install_agent
        embed_database
        fill_directories
        ;;
esac
