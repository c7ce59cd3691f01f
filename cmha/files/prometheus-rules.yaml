# Alert rules for the metrics of `salt-run cmha.metrics`; see docs/monitoring.md.
# Rules on pairs keep only site, pair and node, so two masters that watch one site raise one alert.
groups:
  - name: cmha
    rules:
      - alert: CmhaNotServing
        expr: >-
          max by (site, pair) (cmha_pair_serving) == 0
          unless on (site, pair) cmha_pair_paused == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.site }} {{ $labels.pair }}: the service is down on both hosts"
          command: salt-run cmha.status site={{ $labels.site }} pair={{ $labels.pair }}

      - alert: CmhaTwoServers
        expr: max by (site, pair) (cmha_pair_servers) > 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.site }} {{ $labels.pair }}: the service runs on both hosts; stop one at once"
          command: salt-run cmha.status site={{ $labels.site }} pair={{ $labels.pair }}

      - alert: CmhaPairUnknown
        expr: min by (site, pair) (cmha_pair_health{health="unknown"}) == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.site }} {{ $labels.pair }}: neither host reports its status; both may be down"
          command: salt-run cmha.status site={{ $labels.site }} pair={{ $labels.pair }}

      # Here and below, a fault is over only after 150 s without it: one lucky status ends no alert.
      - alert: CmhaWouldNotSurvive
        expr: >-
          max by (site, pair) (min_over_time(cmha_pair_would_survive[150s])) == 0
          and on (site, pair) cmha_pair_serving == 1
          unless on (site, pair) cmha_pair_paused == 1
          unless on (site, pair) cmha_pair_awaits_paused_server == 1
          unless on (site, pair) cmha_node_patch_deadline_timestamp_seconds > time()
          unless on (site, pair) cmha_node_left_timestamp_seconds > time() - 8 * 3600
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.site }} {{ $labels.pair }}: the service wouldn't survive the loss of a host"
          command: salt-run cmha.status site={{ $labels.site }} pair={{ $labels.pair }}

      # Only beside a peer that is online: without one, there is no cluster to rejoin.
      - alert: CmhaHostOut
        expr: >-
          max by (site, pair, node) (cmha_node_online) == 0
          and on (site, pair) cmha_node_online == 1
          unless on (site, pair) cmha_pair_paused == 1
          unless on (site, pair, node) cmha_node_patch_deadline_timestamp_seconds > time()
          unless on (site, pair, node) cmha_node_left_timestamp_seconds > time() - 8 * 3600
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.site }} {{ $labels.pair }}: {{ $labels.node }} is out of its cluster"
          command: salt-run cmha.recover site={{ $labels.site }} pair={{ $labels.pair }}

      # Whatever the alerts above leave, such as a dead minion, or faults that take turns. The pair hasn't
      # been good for 30 minutes, was known before, and had no planned work meanwhile. The alert doesn't begin
      # while one of those above fires. It has no `for`, which each change of the cause would start anew.
      - alert: CmhaPoor
        expr: |-
          max by (site, pair) (
            max_over_time(min_over_time(cmha_pair_health{health="good"}[150s])[30m:1m])
          ) == 0
          and on (site, pair) last_over_time(cmha_pair_health{health="good"}[30m] offset 30m)
          unless on (site, pair) count_over_time(count by (site, pair) (
            cmha_pair_paused == 1
            or cmha_pair_awaits_paused_server == 1
            or cmha_node_patch_deadline_timestamp_seconds > time()
            or cmha_node_left_timestamp_seconds > time() - 8 * 3600
          )[31m:1m])
          and on (site, pair) (
            ALERTS{alertstate="firing", alertname="CmhaPoor"}
            or (
              cmha_pair_health{health="good"} == 0
              unless on (site, pair) ALERTS{
                alertstate="firing",
                alertname=~"Cmha(NotServing|TwoServers|PairUnknown|WouldNotSurvive|HostOut)"
              }
            )
          )
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.site }} {{ $labels.pair }}: the pair has been unhealthy for 30 minutes"
          command: salt-run cmha.status site={{ $labels.site }} pair={{ $labels.pair }}

      # A balancer without a server may answer anything.
      - alert: CmhaApiRefuses
        expr: >-
          min by (site, pair) (max_over_time(cmha_pair_api_refuses[150s])) == 1
          unless on (site) cmha_pair_serving == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.site }} {{ $labels.pair }}: Cloudera Manager's API refuses cmha's requests,
            so the roles' health isn't known
          command: salt-run cmha.status site={{ $labels.site }} pair={{ $labels.pair }}

      - alert: CmhaFailedOver
        expr: time() - max by (site, pair) (cmha_pair_last_unplanned_failover_timestamp_seconds) < 3600
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.site }} {{ $labels.pair }}: the service failed over in the last hour"
          command: salt-run cmha.history site={{ $labels.site }} pair={{ $labels.pair }}

      - alert: CmhaServiceDied
        expr: time() - max by (site, pair, node) (cmha_node_last_death_timestamp_seconds) < 3600
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.site }} {{ $labels.pair }}: the service died or hung on {{ $labels.node }}
            in the last hour
          command: salt-run cmha.history site={{ $labels.site }} pair={{ $labels.pair }}

      # All pairs but those with a recent drill, so also a pair that never had one.
      - alert: CmhaNoRecentDrill
        expr: >-
          count by (site, pair) (cmha_pair_health)
          unless on (site, pair) time() - cmha_pair_last_drill_timestamp_seconds < 90 * 86400
        for: 1h
        labels:
          severity: info
        annotations:
          summary: "{{ $labels.site }} {{ $labels.pair }}: no successful failover drill in 90 days"
          command: salt-run cmha.failover {{ $labels.pair }} site={{ $labels.site }} drill=True

      - alert: CmhaStandbyUnproven
        expr: time() - max by (site, pair, node) (cmha_node_unproven_timestamp_seconds) > 90 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.site }} {{ $labels.pair }}: {{ $labels.node }} has been untested for 90 days"
          command: salt-run cmha.failover {{ $labels.pair }} site={{ $labels.site }} drill=True

      - alert: CmhaCertificateExpires
        expr: >-
          min by (site, pair, certificate) (cmha_node_certificate_expiry_timestamp_seconds)
          - time() < 30 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.site }} {{ $labels.pair }}: the certificate of {{ $labels.certificate }}
            expires within 30 days, or has expired
          command: salt-run cmha.status site={{ $labels.site }} pair={{ $labels.pair }}

      - alert: CmhaPausedForLong
        expr: >-
          max by (site, pair) (cmha_pair_paused) == 1
          unless on (site, pair) time() - cmha_pair_paused_timestamp_seconds < 8 * 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.site }} {{ $labels.pair }}: paused for more than 8 hours; nothing fails over"
          command: salt-run cmha.resume {{ $labels.pair }} site={{ $labels.site }}

      # The first list has what a site chooses or can't end, and the second what has an alert of its own. A
      # drill that has failed for a host's fault makes its pair poor; one that has lost Hadoop hosts doesn't.
      # A warning is over only after 10 minutes without it, so its host's reboot doesn't begin the day anew.
      - alert: CmhaLastingWarning
        expr: >-
          max by (site, pair, code) (
            max_over_time(cmha_pair_warnings{
              code!~"no-fencing|resource-agent-blind|kill-on-error-off|self-heal-blind|service-slow",
              code!~"certificate-expires|api-failed|service-died|drill-failed"
            }[10m])
            or (
              max_over_time(cmha_pair_warnings{code="drill-failed"}[10m])
              and on (site, pair) max_over_time(cmha_pair_drill_lost_hosts[10m])
            )
          ) > 0
        for: 1d
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.site }} {{ $labels.pair }}: the warning {{ $labels.code }} has lasted a day"
          command: salt-run cmha.status site={{ $labels.site }} pair={{ $labels.pair }}

      - alert: CmhaSiteProblem
        expr: max by (site, code) (cmha_site_findings) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ or $labels.site "the master" }}: {{ $labels.code }}; pairs may be missing from the metrics
          command: salt-run cmha.status

      # Looks a day back, to miss a master whose figures have vanished beside one that still has them.
      - alert: CmhaMetricsStale
        expr: >-
          time() - last_over_time(cmha_status_timestamp_seconds[1d]) > 600
          or absent_over_time(cmha_status_timestamp_seconds[1d])
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: the metrics are old or missing; check salt-master and node_exporter
          command: salt-run cmha.metrics
