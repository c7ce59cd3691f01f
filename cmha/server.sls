#!jinja|yaml
# The agent ocf:cm:server, by which Pacemaker notices a server that hangs or dies again and again. The guide's,
# its init script, is content with a process, or with systemd's word.
{% set cmha, data = salt['cmha.mapped'](saltenv), salt['cmha.data'] %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}

include:
  - cmha.identity
  - cmha.packages

cmha server agent asks by:
  pkg.installed:
    - name: curl
    - require:
      - sls: cmha.identity
{% if salt['cmd.has_exec']('curl') %}
    # for an unless, Salt would load every module in each run
    - pkgs: []
{% else %}
    # a small one of the distribution's may be there already, and can't be beside the whole one
    - unless: command -v curl
{% endif %}

cmha ocf server agent:
  file.managed:
    - name: {{ cmha.ocf_root }}/resource.d/cm/server
    - source: salt://cmha/files/server.jinja
    - template: jinja
    - context:
        service: {{ data(cmha.service) }}
{% if cmha.get('shared_directories') %}
        further_directories: {{ data(cmha.shared_directories) }}
{% endif %}
        port: {{ data(cmha.port) }}
        agent_port: {{ data(salt['cmha_host.ask']('cmha_page.agent_port', cmha.port)) }}
    - user: root
    - group: root
    - mode: '0755'
    - dir_mode: '0755'
    - makedirs: true
    - check_cmd: sh -n
    - require:
      - sls: cmha.packages
      - pkg: cmha server agent asks by
    - require_in:
      - cmha_resource_agent: cmha resource agent answers
{% endif %}
