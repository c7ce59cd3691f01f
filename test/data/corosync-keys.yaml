# The names of the keys that Corosync's older major versions know, and where that is known from. The manual
# pages of 3.1 come with Debian's package, and are read themselves.
"1.4":
  # exec/totemconfig.c of the branch flatiron (1.4.x); for logging, conf/lenses/corosync.aug, which follows
  # its manual page
  totem: >-
    version secauth crypto_type crypto_accept rrp_mode nodeid clear_node_high_bit threads netmtu
    transport keyfile key token token_retransmit hold token_retransmits_before_loss_const join
    send_join consensus merge downcheck fail_recv_const seqno_unchanged_const
    rrp_token_expired_timeout rrp_problem_count_timeout rrp_problem_count_threshold
    rrp_problem_count_mcast_threshold rrp_autorecovery_check_timeout heartbeat_failures_allowed
    max_network_delay window_size vsftype max_messages miss_count_const interface
  interface: ringnumber mcastaddr broadcast mcastport bindnetaddr ttl member
  logging: >-
    to_syslog to_stderr to_logfile debug logfile_priority syslog_priority syslog_facility logfile
    fileline function_name timestamp logger_subsys
"2.4":
  # man/corosync.conf.5 of 2.3, and what exec/totemconfig.c of 2.4.5 and 2.4.6 reads beyond it: keyfile, key,
  # token_coefficient, block_unlisted_ips, cancel_token_hold_on_retransmit
  totem: >-
    version clear_node_high_bit crypto_hash crypto_cipher secauth rrp_mode netmtu
    transport cluster_name config_version ip_version token token_retransmit hold
    token_retransmits_before_loss_const join send_join consensus merge downcheck fail_recv_const
    seqno_unchanged_const heartbeat_failures_allowed max_network_delay window_size max_messages
    miss_count_const rrp_problem_count_timeout rrp_problem_count_threshold
    rrp_problem_count_mcast_threshold rrp_token_expired_timeout rrp_autorecovery_check_timeout
    keyfile key token_coefficient block_unlisted_ips cancel_token_hold_on_retransmit interface
  interface: ringnumber bindnetaddr broadcast mcastaddr mcastport ttl
  logging: >-
    timestamp fileline function_name to_stderr to_logfile to_syslog logfile logfile_priority
    syslog_facility syslog_priority debug blackbox logger_subsys
  # exec/coroparse.c and man/votequorum.5
  quorum: >-
    provider two_node wait_for_all last_man_standing last_man_standing_window auto_tie_breaker
    auto_tie_breaker_node allow_downscale expected_votes_tracking expected_votes votes device
# man/corosync-qdevice.8 of corosync-qdevice 3.0
qdevice:
  "quorum:device": model timeout sync_timeout votes net heuristics
  "quorum:device:net": >-
    tls host port algorithm tie_breaker connect_timeout force_ip_version
    keep_active_partition_tie_breaker
  "quorum:device:heuristics": timeout sync_timeout interval mode exec_NAME
