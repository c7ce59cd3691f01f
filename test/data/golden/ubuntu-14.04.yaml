cms1:
  cmha.agent:
    cmha ocf agent:
      file.managed:
        context: {agent_stop: hard_stop_confirmed}
  cmha.autostart:
    cmha corosync-qdevice not at boot:
      cmha_daemons.not_at_boot:
        may_be_missing: true
        name: corosync-qdevice
        require:
        - {sls: cmha.packages}
    cmha corosync-qdevice.service not at boot: isn't there
  cmha.cluster:
    cmha cluster:
      crm.configured: {tags: isn't there}
  cmha.corosync:
    cmha corosync state directory: isn't there
    cmha corosync.conf:
      file.managed: {check_cmd: sh -c 'corosync -h 2>&1 | grep -q -e " -t " || exit 0; COROSYNC_MAIN_CONFIG_FILE="$0"
          exec corosync -t'}
  cmha.guard: isn't there
  cmha.no_boot:
    cmha no /etc/init.d/cmha-boot:
      file.absent:
        name: /etc/init.d/cmha-boot
        require:
        - {file: cmha no mark of a clean shutdown}
        require_in:
        - {cmha_daemons: cmha pacemaker is known without them}
    cmha no /etc/systemd/system/cmha-boot.service: isn't there
    cmha no /etc/systemd/system/pacemaker.service.d/cmha.conf: isn't there
    cmha no /usr/lib/cmha/pacemaker-stopped: isn't there
mgmt1:
  cmha.agent:
    cmha ocf agent:
      file.managed:
        context: {agent_stop: hard_stop_confirmed, pause_command: isn't there, resource: isn't there}
  cmha.autostart:
    cmha corosync-qdevice not at boot:
      cmha_daemons.not_at_boot:
        may_be_missing: true
        name: corosync-qdevice
        require:
        - {sls: cmha.packages}
    cmha corosync-qdevice.service not at boot: isn't there
  cmha.cluster:
    cmha cluster:
      crm.configured: {tags: isn't there}
  cmha.corosync:
    cmha corosync state directory: isn't there
    cmha corosync.conf:
      file.managed: {check_cmd: sh -c 'corosync -h 2>&1 | grep -q -e " -t " || exit 0; COROSYNC_MAIN_CONFIG_FILE="$0"
          exec corosync -t'}
  cmha.guard: isn't there
  cmha.heal:
    cmha healer's service:
      file.managed: {mode: '0755', name: /etc/init.d/cmha-heal, source: 'salt://cmha/files/heal/cmha-heal'}
  cmha.hold: isn't there
  cmha.no_boot:
    cmha no /etc/init.d/cmha-boot:
      file.absent:
        name: /etc/init.d/cmha-boot
        require:
        - {file: cmha no mark of a clean shutdown}
        require_in:
        - {cmha_daemons: cmha pacemaker is known without them}
    cmha no /etc/systemd/system/cmha-boot.service: isn't there
    cmha no /etc/systemd/system/pacemaker.service.d/cmha.conf: isn't there
    cmha no /usr/lib/cmha/pacemaker-stopped: isn't there
  cmha.server:
    cmha ocf server agent:
      file.managed:
        context: {pause_command: isn't there, resource: isn't there}
