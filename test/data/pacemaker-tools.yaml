# The options of Pacemaker's tools that the formula uses, each with the first version that knows it; 1.1.8 is
# the oldest that was looked at. Where that is later than 1.1.10, the oldest that preflight lets pass, the
# modules need a way without it. Source: the tools' tables of options, in each version's source.
cibadmin:
  query: 1.1.8
  modify: 1.1.8
  create: 1.1.8
  delete: 1.1.8
  scope: 1.1.8
  xml-text: 1.1.8
  xpath: 1.1.8
  patch: 1.1.8
  xml-pipe: 1.1.8
  empty: 1.1.8
crm_attribute: {name: 1.1.8, update: 1.1.8, id: 1.1.8}
crm_diff: {original: 1.1.8, new: 1.1.8}
crm_mon: {one-shot: 1.1.8, inactive: 1.1.8, as-xml: 1.1.8, output-as: 2.0.3}
crm_node: {name: 1.1.9}
crm_resource:
  resource: 1.1.8
  node: 1.1.8
  force-check: 1.1.8
  force-start: 1.1.8
  force-stop: 1.1.8
  cleanup: 1.1.8
  refresh: 1.1.8
  show-metadata: 1.1.8
  clear: 1.1.10
  wait: 1.1.13
  timeout: 1.1.13
crm_simulate:
  simulate: 1.1.8
  xml-pipe: 1.1.8
  xml-file: 1.1.8
  save-output: 1.1.8
  output-as: 2.1.0
crm_verify: {xml-pipe: 1.1.8, verbose: 1.1.8}
crmadmin: {dc_lookup: 1.1.8, status: 1.1.8, timeout: 2.0.5}
pacemakerd: {features: 1.1.8}
stonith_admin:
  list: 1.1.8
  list-registered: 1.1.8
  confirm: 1.1.8
  reboot: 1.1.8
  timeout: 1.1.8
  history: 1.1.8
