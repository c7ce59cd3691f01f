#!jinja|yaml
# salt-run state.orch cmha.orchestrate [pillar='{cmha_only: {sites: [east], pair: cms}}']
# Takes the hosts of every site to verified pairs, in the pillar's order of pairs: CMS first, then MGMT.
# Preflight comes first: a site where it finds something wrong isn't begun. Several sites are worked at side by
# side: by the first of their states, and each step's own state says what was done.
{#  How data go into a state file, as cmha.data does it on a minion; this master has no modules of cmha's. #}
{% macro data(value) %}{{ salt['slsutil.serialize']('yaml', value, default_flow_style=True, default_style='"',
    width=2147483647, sort_keys=False) }}{% endmacro %}
{% set of_site = pillar.get('cmha') if pillar.get('cmha') is mapping else {} %}
{% set asked_for = {'said': salt['pillar.get']('cmha_only'), 'keys': pillar | list, 'of_site': of_site | list,
    'pillarenv': opts['pillarenv'], 'alone': not opts['test']} %}
{% set python = opts.get('grains', {}).get('pythonversion', [3, 9])[:2] | list %}
{% if python < [3, 9] %}
{% set reason = 'this master runs Salt under Python ' ~ python | join('.') ~ ', and cmha needs 3.9 or later; install '
    ~ "Salt 3006 or later from the Salt Project's packages, which bring their own Python" %}
{{ data(reason) }}:
  test.fail_without_changes: []
{% else %}
{#  saltutil.runner has a saltenv of its own, base when nothing is said, and passes it on. #}
{% set runner = opts['extension_modules'] ~ '/runners/cmha.py' %}
{% set library = opts['extension_modules'] ~ '/utils/_cmha/__init__.py' %}
{% if salt['file.search'](runner, 'def orchestration', ignore_if_missing=True)
    and salt['file.search'](library, 'def refresh', ignore_if_missing=True) %}
{% set found = salt['saltutil.runner']('cmha.orchestration', kwarg=asked_for, saltenv=saltenv) %}
{% endif %}
{#  This master hasn't got the formula's modules yet, or has others. To sync takes longer than to ask. #}
{% if found is not mapping %}
{% do salt['saltutil.runner']('saltutil.sync_runners', saltenv=saltenv) %}
{% for kind in ['utils', 'states', 'output'] %}
{% do salt['saltutil.sync_' ~ kind](saltenv=saltenv, refresh=False) %}
{% endfor %}
{% do asked_for.update(synced=True) %}
{% set found = salt['saltutil.runner']('cmha.orchestration', kwarg=asked_for, saltenv=saltenv) %}
{% endif %}
{% if found is not mapping %}
{% set reason = 'nothing was done; salt-run cmha.preflight may say more: ' ~ found %}
cmha.orchestration failed at this master:
  test.fail_without_changes:
    - comment: {{ data(reason) }}
{#  In a test run Salt replaces the comment. #}
{% if opts['test'] %}
    - name: {{ data(reason) }}
{% endif %}
{% else %}
{{ data(found.high) }}
{% endif %}
{% endif %}
