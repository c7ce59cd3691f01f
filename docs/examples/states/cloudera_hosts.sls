# For the four hosts of a site: mounts the shared directories from NFS, and writes the MGMT hosts' config.ini.
# Change the NFS server in the first line below, and cms.example.com and mgmt.example.com near the end.
# Copy the data into the exports before you apply it: see the steps in docs/recipes.md.
{% set exports, fstype, options = 'nfs.example.com:/media', 'nfs', 'hard,nolock,_netdev,nofail' %}
{% set not_mounted_here = [] %}

{% set cmha = salt['cmha.mapped'](saltenv) %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% else %}
{% set mgmt = cmha.role == 'agent' %}
{% set directories = [
  '/etc/cloudera-scm-agent',
  '/var/lib/cloudera-scm-agent',
  '/var/lib/cloudera-host-monitor',
  '/var/lib/cloudera-service-monitor',
  '/var/lib/cloudera-scm-eventserver',
  '/var/lib/cloudera-scm-headlamp',
  '/var/lib/cloudera-scm-navigator',
] if mgmt else ['/var/lib/cloudera-scm-server'] %}
{% set further = cmha.get('shared_directories', []) | reject('in', not_mounted_here) | list %}

{% for directory in directories + further | reject('in', directories) | list %}
{{ directory }} hides no data:
  cmd.script:
    - source: salt://cmha/files/check-export.sh
    - args: >-
        '{{ directory }}' '{{ exports }}{{ directory }}' {{ fstype }} {{ options }}
    - unless: findmnt --fstab --source '{{ exports }}{{ directory }}'

{{ directory }}:
  mount.mounted:
    - device: {{ exports }}{{ directory }}
    - fstype: {{ fstype }}
    - opts: {{ options }}
    - mkmnt: true
    - mount: false  # only the directory and its line in fstab
    - require:
      - cmd: {{ directory }} hides no data
  cmd.run:
    - name: mount {{ directory }}
    - unless: findmnt {{ directory }}
    - require:
      - mount: {{ directory }}
{%- if directory.startswith('/var/') or directory in further %}
  file.directory:
    - user: cloudera-scm
    - group: cloudera-scm
    - onlyif:  # a new export: it is empty, and belongs to root or nobody
      - find {{ directory }}/ -maxdepth 0 -uid 0 -o -uid 65534 | grep -q .
      - test -z "$(ls -A --ignore=lost+found {{ directory }}/)"
    - require:
      - cmd: {{ directory }}
{%- endif %}
{% endfor %}

{% if mgmt %}
{% set general = {'server_host': 'cms.example.com', 'listening_hostname': 'mgmt.example.com'} %}
/etc/cloudera-scm-agent/config.ini:
  ini.options_present:
    - sections:
        General: {{ general | json }}
    - unless:  # or Salt writes the file anew at each run
{%- for key, value in general.items() %}
      - grep -qx '{{ key }} *= *{{ value }}' /etc/cloudera-scm-agent/config.ini
{%- endfor %}
    - require:
      - cmd: /etc/cloudera-scm-agent

own name:
  host.present:
    - name: mgmt.example.com
    - ip: {{ cmha.node.address }}
    - clean: true
{% endif %}
{% endif %}
