#!/bin/sh
# On the master, once: the databases, the shared directories and the certificates of test/booted/support/whole_site.py.
set -eu
shared=/mnt/cm-shared

fill() { # the database scm of the cluster $1
    runuser -u postgres -- psql -q --cluster "15/$1" -v ON_ERROR_STOP=1 <<END
CREATE USER scm PASSWORD 'hunter2';
CREATE USER twin PASSWORD 'other' IN ROLE scm;
CREATE USER reader PASSWORD 'hunter2';
CREATE DATABASE scm OWNER scm;
\\connect scm
SET ROLE scm;
CREATE TABLE cm_version AS SELECT '7.4.4'::text AS version, 'guid-$1'::text AS guid, ''::text AS claim;
CREATE TABLE hosts AS SELECT 'uuid-$1'::text AS uuid;
END
}

serve() { # the cluster $1 on the address $2
    printf '%s\n' "listen_addresses = '$2'" 'port = 5432' >>"/etc/postgresql/15/$1/postgresql.conf"
    echo 'host all all 192.0.2.0/24 scram-sha-256' >>"/etc/postgresql/15/$1/pg_hba.conf"
    pg_ctlcluster 15 "$1" restart
    fill "$1"
}

sign() { # the certificate $1, by the authority $2, for $3 days
    openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout "$1.key" -subj "/CN=$1" \
        -addext subjectAltName=DNS:cms.example.com,IP:192.0.2.2 |
        openssl x509 -req -copy_extensions copy -CA "$2.pem" -CAkey "$2.key" -days "$3" -out "$1.pem"
}

cd /
serve main 192.0.2.2
# What a migration has left behind: the same names, at another address
mkdir /etc/systemd/system/postgresql@15-old.service.d
cat >/etc/systemd/system/postgresql@15-old.service.d/address.conf <<END
[Service]
ExecStartPre=ip address replace 192.0.2.3/24 dev eth0
ExecStartPre=install -d -o postgres /run/old-postgresql
END
systemctl daemon-reload
install -d -o postgres /run/old-postgresql
pg_createcluster 15 old --socketdir /run/old-postgresql -- --no-sync
serve old 192.0.2.3

for name in scm-server scm-eventserver host-monitor; do
    install -d -o 497 -g 497 "$shared/exports/cloudera-$name" "$shared/old-exports/cloudera-$name"
done
cd "$shared/exports"
echo guid-main >cloudera-scm-server/state
echo events >cloudera-scm-eventserver/store
echo metrics >cloudera-host-monitor/store
chown 497:497 ./*/*

mkdir "$shared/tls"
cd "$shared/tls"
for name in authority stranger; do
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 999 \
        -subj "/CN=$name" -keyout "$name.key" -out "$name.pem"
done
sign host authority 999
sign expiring authority 9
sign expired authority -1
sign foreign stranger 999

tar -cPf /root/fit.tar /etc/postgresql/15/main/pg_hba.conf
