cms1:
  cmha.corosync:
    cmha corosync state directory: isn't there
    cmha corosync.conf:
      file.managed: {check_cmd: sh -c 'corosync -h 2>&1 | grep -q -e " -t " || exit 0; COROSYNC_MAIN_CONFIG_FILE="$0"
          exec corosync -t'}
mgmt1:
  cmha.corosync:
    cmha corosync state directory: isn't there
    cmha corosync.conf:
      file.managed: {check_cmd: sh -c 'corosync -h 2>&1 | grep -q -e " -t " || exit 0; COROSYNC_MAIN_CONFIG_FILE="$0"
          exec corosync -t'}
