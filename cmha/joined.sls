#!jinja|yaml
# Not in the guide: a new host learns the pair's resource agent only when it has joined. Until then it expects
# cmha's own, so it may have got the units for stop_by_hand, which don't work with a site's own agent.
{% set cmha = salt['cmha.mapped'](saltenv) %}
{% if cmha.error is defined %}{{ salt['cmha.refused'](cmha.error) }}{% elif cmha.get('hold_files') and not cmha.get('hold') %}

include:
  - cmha.no_hold
{% endif %}
