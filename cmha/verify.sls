#!jinja|yaml
# Guide, "Verify that the primitive has been picked up": started on one host, answering there, stopped on
# the other.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}

{% if cmha.corosync.quorum.device is defined and not pillar.get('cmha_as_it_is') %}
cmha quorum device votes:
  cmha_qdevice.votes:
    - name: {{ data(cmha.corosync.quorum.device.net.host) }}
    - port: {{ data(cmha.device_port) }}
    - timeout: {{ data(cmha.timeouts.online) }}
{% endif %}
{# A stopped cluster still counted on SBD, so it was started with it. #}
{% if cmha.get('sbd_can_go') and not opts.test and not pillar.get('cmha_as_it_is') and salt['service.status']('sbd') %}
cmha SBD has stopped:
  test.fail_without_changes:
    - comment: SBD still runs, and would reset this host if its peer is lost. Run the orchestration again, which restarts the cluster without SBD
{% endif %}
cmha {{ cmha.resource }} runs once:
  crm.started:
    - name: {{ data(cmha.resource) }}
    - nodes: {{ data(cmha.nodes | map(attribute='name') | list) }}
    - port: {{ data(cmha.port) }}
    - timeout: {{ data(cmha.timeouts.started) }}
{% endif %}
