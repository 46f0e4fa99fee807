import { runbooksUrl } from "./manual.ts";

/** A Prometheus alerting rule. */
export interface Alert {
  /** The alert's name, which is also the heading of its runbook. */
  readonly name: string;
  /** `critical`: clients or data are affected now. `warning`: they will be after another failure or some hours. */
  readonly severity: "critical" | "warning";
  readonly expr: string;
  /** How long the condition must hold, so that a routine restart does not fire the alert. */
  readonly for: string;
  readonly summary: string;
}

/** The number of members that a node can reach, including itself. */
const reachableMembers = "(sum without (peer) (quorate_network_peer_up) + 1)";
/** Each node runs a health-check read every second, so minutes without a successful read mean that it has no quorum. */
const noSuccessfulReads =
  'sum without (op, outcome) (increase(quorate_proposer_requests_total{op="read",outcome="applied"}[3m])) == 0';

/**
 * Nodes that proxy requests. They run no reads of their own, and need a voter rather than a majority of the members.
 */
const proxyingNodes = 'on (job, instance) quorate_node_info{role=~"witness|suspended|standby"}';
/**
 * The labels that tell clusters apart. Each cluster in Kubernetes has its own namespace, but they may share a job. The
 * labels of a node cannot be listed instead, because service discovery adds any number of them.
 */
const clusterLabels = ["cluster", "job", "namespace", "kubernetes_namespace"];
const by = (...labels: readonly string[]): string => `by (${[...clusterLabels, ...labels].join(", ")})`;
/** One alert per cluster and these labels, for a condition that every node reports. */
const perCluster = (...labels: readonly string[]): string => `max ${by(...labels)}`;

/** Targets that are nodes: by the name of their job, or because they exported a node's metrics in the last day. */
const nodes = '(up{job=~".*quorate.*"} or last_over_time(quorate_build_info[1d]))';
const byCluster = `group ${by()}`;

const lastBackup = "quorate_backup_last_success_timestamp_seconds";
const expiry = "quorate_tls_certificate_expiry_timestamp_seconds";
/**
 * The threshold is also capped at a share of the lifetime, so that short-lived certificates that are renewed on time do
 * not fire the alert.
 */
const expiryCondition = (days: number, share: number): string =>
  `${expiry} - time() < clamp_max((${expiry} - quorate_tls_certificate_start_timestamp_seconds) * ${share}, ${days} * 86400)`;
const certificate = "The certificate {{ $labels.subject }} ({{ $labels.source }}) of {{ $labels.instance }}";

/** The alerts, in the order of their runbooks. */
export const alerts: readonly Alert[] = [
  {
    name: "QuorateAllTargetsDown",
    severity: "critical",
    expr: `(${byCluster} ${nodes} unless ${byCluster} (quorate_build_info)) or on () absent(quorate_build_info)`,
    for: "1m",
    summary: "Prometheus cannot scrape any node of the cluster.",
  },
  {
    name: "QuorateTargetDown",
    severity: "warning",
    expr: `up == 0 and on (job, instance) ${nodes}`,
    for: "5m",
    summary: "Prometheus cannot scrape {{ $labels.instance }}.",
  },
  {
    name: "QuorateNoQuorum",
    severity: "critical",
    expr: `${reachableMembers} <= quorate_cluster_members / 2 or (${noSuccessfulReads} and quorate_cluster_epoch > 0 unless ${proxyingNodes}) or (quorate_node_ready == 0 and ${proxyingNodes})`,
    for: "1m",
    summary: "{{ $labels.instance }} cannot reach a quorum and cannot serve requests.",
  },
  {
    name: "QuorateMembersDown",
    severity: "warning",
    expr: `${perCluster("peer")} (quorate_network_peer_up) == 0`,
    for: "5m",
    summary: "Member {{ $labels.peer }} is unreachable from all other members.",
  },
  {
    name: "QuorateNoFaultToleranceLeft",
    severity: "critical",
    expr: `(${reachableMembers} == floor(quorate_cluster_members / 2) + 1 or (quorate_cluster_failures_tolerated == 0 and ${reachableMembers} > quorate_cluster_members / 2)) and quorate_cluster_members > 2 unless quorate_cluster_joint == 1`,
    for: "5m",
    summary:
      "{{ $labels.instance }} has only a bare majority of members that are reachable and can write: one more failure makes the cluster unavailable.",
  },
  {
    name: "QuorateMemberDegraded",
    severity: "warning",
    expr: `${perCluster("kind")} (quorate_health_problems{kind=~"disk-stalled|disk-slow|sandbox-failed|code-not-loaded|partitioned"}) > 0`,
    for: "2m",
    summary: "A node is running, but cannot do its work: {{ $labels.kind }}.",
  },
  {
    name: "QuorateMachineCodeDiffers",
    severity: "critical",
    expr: `${perCluster("kind")} (quorate_health_problems{kind="code-differs"}) > 0`,
    for: "10m",
    summary: "The members run different state machine code, so the result of a call depends on the node that runs it.",
  },
  {
    name: "QuorateVoterSuspended",
    severity: "critical",
    expr: `${perCluster()} (quorate_cluster_suspended_voters) > 0`,
    for: "5m",
    summary: "A voter is suspended: the data has one current copy, and the cluster tolerates no further failure.",
  },
  {
    name: "QuorateFrequentFailovers",
    severity: "warning",
    // A rolling restart causes two failovers.
    expr: `${perCluster()} (increase(quorate_cluster_failovers_total[1h])) > 5`,
    for: "0m",
    summary: "The cluster failed over more than five times in an hour.",
  },
  {
    name: "QuorateAutopilotBlocked",
    severity: "warning",
    expr: `${perCluster("reason")} (quorate_autopilot_state{state="blocked"})`,
    for: "5m",
    summary: "Autopilot cannot repair the membership: {{ $labels.reason }}.",
  },
  {
    name: "QuorateAutopilotPaused",
    severity: "warning",
    expr: `${perCluster()} (quorate_autopilot_state{state="paused"})`,
    for: "1h",
    summary: "Autopilot has been paused for an hour, and replaces no failed voter.",
  },
  {
    name: "QuorateAutopilotNoStandby",
    severity: "warning",
    expr: `${perCluster()} (quorate_cluster_standbys and on (job, instance) quorate_autopilot_state) == 0`,
    for: "15m",
    summary: "Autopilot has no standby with which to replace a failed voter.",
  },
  {
    name: "QuorateAutopilotChangesFailing",
    severity: "warning",
    expr: `sum ${by()} (increase(quorate_autopilot_changes_total{outcome="failed"}[1h])) > 2.5`,
    for: "0m",
    summary: "At least three membership changes by autopilot failed in the last hour.",
  },
  {
    name: "QuorateMemberBehind",
    severity: "warning",
    expr: `${perCluster("member")} (quorate_repair_behind) == 1`,
    for: "10m",
    summary: "Member {{ $labels.member }} is lagging behind the other members.",
  },
  {
    name: "QuorateOutcomeUnknown",
    severity: "warning",
    expr: "increase(quorate_proposer_outcome_unknown_total[10m]) > 0",
    for: "0m",
    summary:
      "Operations on {{ $labels.instance }} ended with an unknown outcome: they may or may not have been applied.",
  },
  {
    name: "QuorateOverloaded",
    severity: "warning",
    expr: "rate(quorate_lane_refused_total[5m]) > 0",
    for: "15m",
    summary: "{{ $labels.instance }} keeps refusing requests in the lane {{ $labels.lane }}.",
  },
  {
    name: "QuorateHighFsyncDurations",
    severity: "warning",
    expr: "histogram_quantile(0.99, rate(quorate_disk_batch_fsync_duration_seconds_bucket[5m])) > 0.1",
    for: "10m",
    summary: "The p99 fsync latency of {{ $labels.instance }} is {{ $value | humanizeDuration }}.",
  },
  {
    name: "QuorateDiskFillingUp",
    severity: "warning",
    // A node stops accepting writes at about 400 MB, which is more than a tenth of a small disk.
    expr: "quorate_disk_available_bytes < quorate_disk_size_bytes / 10 or quorate_disk_available_bytes < clamp_max(quorate_disk_size_bytes / 2, 2^30)",
    for: "10m",
    summary: "The disk of {{ $labels.instance }} has {{ $value | humanize1024 }}B left.",
  },
  {
    name: "QuorateDiskLowSpace",
    severity: "critical",
    expr: "quorate_disk_full == 1",
    for: "1m",
    summary: "{{ $labels.instance }} is rejecting new data because its disk is full.",
  },
  {
    name: "QuorateCertificateExpiresSoon",
    severity: "warning",
    expr: expiryCondition(14, 0.2),
    for: "5m",
    summary: `${certificate} is due for renewal.`,
  },
  {
    name: "QuorateCertificateExpiryImminent",
    severity: "critical",
    expr: expiryCondition(1, 0.1),
    for: "0m",
    summary: `${certificate} is about to expire, or has expired.`,
  },
  {
    name: "QuorateCorruption",
    severity: "warning",
    expr: "quorate_store_damaged > 0",
    for: "0m",
    summary: "{{ $labels.instance }} detected corruption in its store and replaced the store.",
  },
  {
    name: "QuorateAbsurdCounters",
    severity: "critical",
    expr: "increase(quorate_absurd_counters_total[10m]) > 0",
    for: "0m",
    summary:
      "{{ $labels.instance }} rejected an implausibly high ballot counter, which indicates a faulty or malicious peer.",
  },
  {
    name: "QuorateReconfigStuck",
    severity: "warning",
    expr: "quorate_cluster_joint == 1",
    for: "15m",
    summary: "{{ $labels.instance }} reports a membership change that has not finished in 15 minutes.",
  },
  {
    name: "QuorateUpgradeIncomplete",
    severity: "warning",
    expr: "quorate_store_level > quorate_cluster_level and quorate_cluster_level > 0",
    for: "10m",
    summary:
      "An upgrade did not finish: the store of {{ $labels.instance }} has a higher format level than the cluster.",
  },
  {
    name: "QuorateBackupOverdue",
    severity: "warning",
    // A node forgets its backups when it restarts, so the rule reads the history. A new cluster has a day for its first.
    expr: `${perCluster()} (max_over_time(${lastBackup}[26h])) < time() - 26 * 3600 and ${byCluster} (last_over_time(${lastBackup}[1d] offset 26h))`,
    for: "0m",
    summary: "No backup of the cluster has completed in 26 hours.",
  },
  {
    name: "QuorateUnresolvedFailures",
    severity: "warning",
    expr: `${perCluster("kind")} (quorate_machine_failures_stored) > 0`,
    for: "5m",
    summary: "{{ $value }} failures of kind {{ $labels.kind }} have been neither retried nor discarded.",
  },
  {
    name: "QuorateAlarmsLate",
    severity: "warning",
    expr: `${perCluster("machine")} (quorate_machine_alarm_lateness_seconds) > 60`,
    for: "5m",
    summary: "An alarm of {{ $labels.machine }} has been due for {{ $value | humanizeDuration }}.",
  },
  {
    name: "QuorateEffectsNotStarting",
    severity: "warning",
    expr: `${perCluster("machine", "type")} (quorate_machine_effect_wait_seconds{waits_for="worker"}) > 300`,
    for: "5m",
    summary:
      "An effect of type {{ $labels.type }} of {{ $labels.machine }} has waited {{ $value | humanizeDuration }} for a worker.",
  },
];

/** Returns the content of the Prometheus rule file. */
export function buildRuleFile(): object {
  const rules = alerts.map(({ name, severity, expr, for: during, summary }) => ({
    alert: name,
    expr,
    for: during,
    labels: { severity },
    annotations: { summary, runbook_url: `${runbooksUrl}#${name.toLowerCase()}` },
  }));
  return { groups: [{ name: "quorate", rules }] };
}
