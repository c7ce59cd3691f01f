# An orchestration of one step that does nothing, on the hosts of two pairs: what Salt itself takes.
look:
  salt.state:
    - tgt: [cms1, cms2, mgmt1, mgmt2]
    - tgt_type: list
    - sls: bench.empty
