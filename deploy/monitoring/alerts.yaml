# Generated from deploy/src: pnpm --filter @quorate/deploy run generate
groups:
  - name: quorate
    rules:
      - alert: QuorateAllTargetsDown
        expr: (group by (cluster, job, namespace, kubernetes_namespace) (up{job=~".*quorate.*"} or last_over_time(quorate_build_info[1d])) unless group by (cluster, job, namespace, kubernetes_namespace) (quorate_build_info)) or on () absent(quorate_build_info)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Prometheus cannot scrape any node of the cluster.
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quoratealltargetsdown
      - alert: QuorateTargetDown
        expr: up == 0 and on (job, instance) (up{job=~".*quorate.*"} or last_over_time(quorate_build_info[1d]))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Prometheus cannot scrape {{ $labels.instance }}.
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quoratetargetdown
      - alert: QuorateNoQuorum
        expr: (sum without (peer) (quorate_network_peer_up) + 1) <= quorate_cluster_members / 2 or (sum without (op, outcome) (increase(quorate_proposer_requests_total{op="read",outcome="applied"}[3m])) == 0 and quorate_cluster_epoch > 0 unless on (job, instance) quorate_node_info{role=~"witness|suspended|standby"}) or (quorate_node_ready == 0 and on (job, instance) quorate_node_info{role=~"witness|suspended|standby"})
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot reach a quorum and cannot serve requests."
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quoratenoquorum
      - alert: QuorateMembersDown
        expr: max by (cluster, job, namespace, kubernetes_namespace, peer) (quorate_network_peer_up) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Member {{ $labels.peer }} is unreachable from all other members.
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quoratemembersdown
      - alert: QuorateNoFaultToleranceLeft
        expr: ((sum without (peer) (quorate_network_peer_up) + 1) == floor(quorate_cluster_members / 2) + 1 or (quorate_cluster_failures_tolerated == 0 and (sum without (peer) (quorate_network_peer_up) + 1) > quorate_cluster_members / 2)) and quorate_cluster_members > 2 unless quorate_cluster_joint == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has only a bare majority of members that are reachable and can write: one more failure makes the cluster unavailable."
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quoratenofaulttoleranceleft
      - alert: QuorateMemberDegraded
        expr: max by (cluster, job, namespace, kubernetes_namespace, kind) (quorate_health_problems{kind=~"disk-stalled|disk-slow|sandbox-failed|code-not-loaded|partitioned"}) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "A node is running, but cannot do its work: {{ $labels.kind }}."
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quoratememberdegraded
      - alert: QuorateMachineCodeDiffers
        expr: max by (cluster, job, namespace, kubernetes_namespace, kind) (quorate_health_problems{kind="code-differs"}) > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: The members run different state machine code, so the result of a call depends on the node that runs it.
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quoratemachinecodediffers
      - alert: QuorateVoterSuspended
        expr: max by (cluster, job, namespace, kubernetes_namespace) (quorate_cluster_suspended_voters) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "A voter is suspended: the data has one current copy, and the cluster tolerates no further failure."
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quoratevotersuspended
      - alert: QuorateFrequentFailovers
        expr: max by (cluster, job, namespace, kubernetes_namespace) (increase(quorate_cluster_failovers_total[1h])) > 5
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: The cluster failed over more than five times in an hour.
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quoratefrequentfailovers
      - alert: QuorateAutopilotBlocked
        expr: max by (cluster, job, namespace, kubernetes_namespace, reason) (quorate_autopilot_state{state="blocked"})
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Autopilot cannot repair the membership: {{ $labels.reason }}."
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quorateautopilotblocked
      - alert: QuorateAutopilotPaused
        expr: max by (cluster, job, namespace, kubernetes_namespace) (quorate_autopilot_state{state="paused"})
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: Autopilot has been paused for an hour, and replaces no failed voter.
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quorateautopilotpaused
      - alert: QuorateAutopilotNoStandby
        expr: max by (cluster, job, namespace, kubernetes_namespace) (quorate_cluster_standbys and on (job, instance) quorate_autopilot_state) == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Autopilot has no standby with which to replace a failed voter.
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quorateautopilotnostandby
      - alert: QuorateAutopilotChangesFailing
        expr: sum by (cluster, job, namespace, kubernetes_namespace) (increase(quorate_autopilot_changes_total{outcome="failed"}[1h])) > 2.5
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: At least three membership changes by autopilot failed in the last hour.
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quorateautopilotchangesfailing
      - alert: QuorateMemberBehind
        expr: max by (cluster, job, namespace, kubernetes_namespace, member) (quorate_repair_behind) == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Member {{ $labels.member }} is lagging behind the other members.
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quoratememberbehind
      - alert: QuorateOutcomeUnknown
        expr: increase(quorate_proposer_outcome_unknown_total[10m]) > 0
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "Operations on {{ $labels.instance }} ended with an unknown outcome: they may or may not have been applied."
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quorateoutcomeunknown
      - alert: QuorateOverloaded
        expr: rate(quorate_lane_refused_total[5m]) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} keeps refusing requests in the lane {{ $labels.lane }}."
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quorateoverloaded
      - alert: QuorateHighFsyncDurations
        expr: histogram_quantile(0.99, rate(quorate_disk_batch_fsync_duration_seconds_bucket[5m])) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The p99 fsync latency of {{ $labels.instance }} is {{ $value | humanizeDuration }}.
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quoratehighfsyncdurations
      - alert: QuorateDiskFillingUp
        expr: quorate_disk_available_bytes < quorate_disk_size_bytes / 10 or quorate_disk_available_bytes < clamp_max(quorate_disk_size_bytes / 2, 2^30)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The disk of {{ $labels.instance }} has {{ $value | humanize1024 }}B left.
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quoratediskfillingup
      - alert: QuorateDiskLowSpace
        expr: quorate_disk_full == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is rejecting new data because its disk is full."
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quoratedisklowspace
      - alert: QuorateCertificateExpiresSoon
        expr: quorate_tls_certificate_expiry_timestamp_seconds - time() < clamp_max((quorate_tls_certificate_expiry_timestamp_seconds - quorate_tls_certificate_start_timestamp_seconds) * 0.2, 14 * 86400)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The certificate {{ $labels.subject }} ({{ $labels.source }}) of {{ $labels.instance }} is due for renewal.
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quoratecertificateexpiressoon
      - alert: QuorateCertificateExpiryImminent
        expr: quorate_tls_certificate_expiry_timestamp_seconds - time() < clamp_max((quorate_tls_certificate_expiry_timestamp_seconds - quorate_tls_certificate_start_timestamp_seconds) * 0.1, 1 * 86400)
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: The certificate {{ $labels.subject }} ({{ $labels.source }}) of {{ $labels.instance }} is about to expire, or has expired.
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quoratecertificateexpiryimminent
      - alert: QuorateCorruption
        expr: quorate_store_damaged > 0
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} detected corruption in its store and replaced the store."
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quoratecorruption
      - alert: QuorateAbsurdCounters
        expr: increase(quorate_absurd_counters_total[10m]) > 0
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} rejected an implausibly high ballot counter, which indicates a faulty or malicious peer."
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quorateabsurdcounters
      - alert: QuorateReconfigStuck
        expr: quorate_cluster_joint == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} reports a membership change that has not finished in 15 minutes."
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quoratereconfigstuck
      - alert: QuorateUpgradeIncomplete
        expr: quorate_store_level > quorate_cluster_level and quorate_cluster_level > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "An upgrade did not finish: the store of {{ $labels.instance }} has a higher format level than the cluster."
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quorateupgradeincomplete
      - alert: QuorateBackupOverdue
        expr: max by (cluster, job, namespace, kubernetes_namespace) (max_over_time(quorate_backup_last_success_timestamp_seconds[26h])) < time() - 26 * 3600 and group by (cluster, job, namespace, kubernetes_namespace) (last_over_time(quorate_backup_last_success_timestamp_seconds[1d] offset 26h))
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: No backup of the cluster has completed in 26 hours.
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quoratebackupoverdue
      - alert: QuorateUnresolvedFailures
        expr: max by (cluster, job, namespace, kubernetes_namespace, kind) (quorate_machine_failures_stored) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} failures of kind {{ $labels.kind }} have been neither retried nor discarded."
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quorateunresolvedfailures
      - alert: QuorateAlarmsLate
        expr: max by (cluster, job, namespace, kubernetes_namespace, machine) (quorate_machine_alarm_lateness_seconds) > 60
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: An alarm of {{ $labels.machine }} has been due for {{ $value | humanizeDuration }}.
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quoratealarmslate
      - alert: QuorateEffectsNotStarting
        expr: max by (cluster, job, namespace, kubernetes_namespace, machine, type) (quorate_machine_effect_wait_seconds{waits_for="worker"}) > 300
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: An effect of type {{ $labels.type }} of {{ $labels.machine }} has waited {{ $value | humanizeDuration }} for a worker.
          runbook_url: https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md#quorateeffectsnotstarting
