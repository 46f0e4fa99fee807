/** A state of a cluster that somebody has to look at. */
export interface Alert {
  /** Also the heading in the manual that says what to do. */
  readonly name: string;
  /** `critical`: clients or data suffer now. `warning`: one more failure, or some hours, and they do. */
  readonly severity: "critical" | "warning";
  readonly expr: string;
  /** How long it must hold: a restart is none. */
  readonly for: string;
  readonly summary: string;
}

/** Members that a node hears, itself included. */
const heard = "(sum without (peer) (quorate_network_peer_up) + 1)";
/** A node reads once a second to see whether it can; where nothing was read for minutes it cannot. */
const readsNothing =
  'sum without (op, outcome) (increase(quorate_proposer_requests_total{op="read",outcome="applied"}[3m])) == 0';

/** Targets that are nodes: by the name of their job, or because they exported a node's metrics in the last day. */
const nodes = '(up{job=~".*quorate.*"} or last_over_time(quorate_build_info[1d]))';
/** Each cluster in Kubernetes has its own namespace, but they may share a job. */
const byCluster = "group by (job, namespace)";

const expiry = "quorate_tls_certificate_expiry_timestamp_seconds";
/** The share of the lifetime keeps short-lived certificates that are renewed on time from alerting. */
const expiresWithin = (days: number, share: number): string =>
  `${expiry} - time() < clamp_max((${expiry} - quorate_tls_certificate_start_timestamp_seconds) * ${share}, ${days} * 86400)`;
const certificate = "The certificate {{ $labels.subject }} ({{ $labels.source }}) of {{ $labels.instance }}";

/** In the order of the manual. */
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
    expr: `${heard} <= quorate_cluster_members / 2 or ${readsNothing} and quorate_cluster_epoch > 0`,
    for: "1m",
    summary: "{{ $labels.instance }} reaches no quorum and answers nothing.",
  },
  {
    name: "QuorateMembersDown",
    severity: "warning",
    expr: "max without (instance, pod) (quorate_network_peer_up) == 0",
    for: "5m",
    summary: "No other member hears {{ $labels.peer }}.",
  },
  {
    name: "QuorateNoFaultToleranceLeft",
    severity: "critical",
    expr: `${heard} == floor(quorate_cluster_members / 2) + 1 and quorate_cluster_members > 2 unless quorate_cluster_joint == 1`,
    for: "5m",
    summary: "{{ $labels.instance }} hears just a majority: one more failure stops the cluster.",
  },
  {
    name: "QuorateMemberBehind",
    severity: "warning",
    expr: "max without (instance, pod) (quorate_repair_behind) == 1",
    for: "10m",
    summary: "{{ $labels.member }} still lacks what the others hold.",
  },
  {
    name: "QuorateOutcomeUnknown",
    severity: "warning",
    expr: "increase(quorate_proposer_outcome_unknown_total[10m]) > 0",
    for: "0m",
    summary: "Clients of {{ $labels.instance }} were told that nobody can say whether their operation counts.",
  },
  {
    name: "QuorateHighFsyncDurations",
    severity: "warning",
    expr: "histogram_quantile(0.99, rate(quorate_disk_batch_fsync_duration_seconds_bucket[5m])) > 0.1",
    for: "10m",
    summary: "The disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }} to make a write durable.",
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
    summary: "{{ $labels.instance }} takes no more data: its disk is full.",
  },
  {
    name: "QuorateCertificateExpiresSoon",
    severity: "warning",
    expr: expiresWithin(14, 0.2),
    for: "5m",
    summary: `${certificate} is due for renewal.`,
  },
  {
    name: "QuorateCertificateExpiryImminent",
    severity: "critical",
    expr: expiresWithin(1, 0.1),
    for: "0m",
    summary: `${certificate} is about to expire, or has expired.`,
  },
  {
    name: "QuorateCorruption",
    severity: "warning",
    expr: "quorate_store_damaged > 0",
    for: "0m",
    summary: "{{ $labels.instance }} found its store damaged and had it replaced.",
  },
  {
    name: "QuorateAbsurdCounters",
    severity: "critical",
    expr: "increase(quorate_absurd_counters_total[10m]) > 0",
    for: "0m",
    summary: "{{ $labels.instance }} was sent what no node of this project sends.",
  },
  {
    name: "QuorateReconfigStuck",
    severity: "warning",
    expr: "quorate_cluster_joint == 1",
    for: "15m",
    summary: "A change of the members has not ended, says {{ $labels.instance }}.",
  },
  {
    name: "QuorateUpgradeIncomplete",
    severity: "warning",
    expr: "quorate_store_level > quorate_cluster_level and quorate_cluster_level > 0",
    for: "10m",
    summary: "The store of {{ $labels.instance }} has noted formats that the cluster does not use.",
  },
];

const manual = "https://github.com/quorate/quorate/blob/main/docs/operations/alerts.md";

/** The file that Prometheus reads. */
export function ruleFile(): object {
  const rules = alerts.map(({ name, severity, expr, for: during, summary }) => ({
    alert: name,
    expr,
    for: during,
    labels: { severity },
    annotations: { summary, runbook_url: `${manual}#${name.toLowerCase()}` },
  }));
  return { groups: [{ name: "quorate", rules }] };
}
