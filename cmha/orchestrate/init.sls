#!jinja|yaml
# salt-run state.orch cmha.orchestrate [pillar='{cmha_only: {sites: [east], pair: cms}}']
# Takes the hosts of every site to verified pairs, in the pillar's order of pairs: CMS first, then MGMT.
# Preflight comes first: a site where it finds something wrong isn't begun. Several sites are worked at side by
# side: by the first of their states, and each step's own state says what was done.
{#  How data go into a state file, as cmha.data does it on a minion; this master has no modules of cmha's. #}
{% macro data(value) %}{{ salt['slsutil.serialize']('yaml', value, default_flow_style=True, default_style='"',
    width=2147483647, sort_keys=False) }}{% endmacro %}

{% macro failure(reason) %}
cmha.orchestration failed at this master:
  test.fail_without_changes:
    - comment: {{ data(reason) }}
{#  In a test run Salt replaces the comment. #}
{% if opts['test'] %}
    - name: {{ data(reason) }}
{% endif %}
{% endmacro %}

{% set python = opts.get('grains', {}).get('pythonversion', [3, 9])[:2] | list %}
{% if python < [3, 9] %}
{% set reason = 'this master runs Salt under Python ' ~ python | join('.') ~ ', and cmha needs 3.9 or later; install '
    ~ "Salt 3006 or later from the Salt Project's packages, which bring their own Python" %}
{{ data(reason) }}:
  test.fail_without_changes: []
{% elif opts.get('__role') == 'minion' %}
{{ failure('nothing was done; on the master, run salt-run state.orch cmha.orchestrate') }}
{% else %}
{% set of_site = pillar.get('cmha') if pillar.get('cmha') is mapping else {} %}
{% set question = {'said': salt['pillar.get']('cmha_only', None), 'keys': pillar | list, 'of_site': of_site | list,
    'pillarenv': opts['pillarenv'], 'alone': not opts['test']} %}
{% if not salt['file.file_exists'](opts['extension_modules'] ~ '/states/cmha_orchestration.py') %}
{% do salt['saltutil.sync_states'](saltenv=saltenv, refresh=False) %}
{% endif %}
{#  This run is the one that Salt would wait for. #}
{% set returned = salt['state.single']('cmha_orchestration.planned', 'cmha.orchestrate', question=question,
    saltenv=saltenv, test=opts['test'], queue=False, concurrent=True) %}
{% set found = returned.values() | first if returned is mapping else {'comment': returned} %}
{% if 'high' in found %}
{{ data(found['high']) }}
{% else %}
{{ failure('nothing was done; salt-run cmha.preflight may say more: ' ~ found['comment']) }}
{% endif %}
{% endif %}
