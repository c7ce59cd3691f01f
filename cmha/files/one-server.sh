#!/bin/bash
# cmha-one-server, for the steps of docs/one-server.md. The program is a part of cmha's library, _cmha/host/one_server.
# This script has Salt's Python run it, outside of any Salt job.
set -u
export LC_ALL=C

refuse() {
    echo "$HOSTNAME: error: $*" >&2
    exit 1
}

[ $EUID = 0 ] || refuse "this command needs root"

# With --local, the way back works while the master is down. Any module of Salt's may print to the standard output.
ask_salt() {
    local answer
    answer=$(salt-call --local --log-level=quiet --out=txt --out-file=/dev/fd/3 "$@" 3>&1 &>/dev/null </dev/null)
    echo "${answer#local: }"
}

python=$(ask_salt grains.get pythonexecutable)
library=$(ask_salt config.get extension_modules)/utils
[ -d "$library/_cmha/host/one_server" ] ||
    refuse "this host doesn't have cmha's current modules. Run: salt-call saltutil.sync_all"

exec "$python" -I -X utf8 -c '
import sys
sys.path.insert(0, sys.argv[1])
from _cmha.host.one_server import command_line
sys.exit(command_line.main(sys.argv[2:]))' "$library" "$@"
