/** A time series panel of the dashboard. */
export interface Panel {
  readonly title: string;
  /** The metric whose description in the manual becomes the panel's description. */
  readonly metric: string;
  readonly queries: readonly (readonly [legend: string, expr: string])[];
  /** A Grafana unit id. Default: plain numbers. */
  readonly unit?: string;
}

/** The label selector for the dashboard's job and instance variables. */
const selector = '{job=~"$job",instance=~"$instance"}';
const gaugePanel = (metric: string, title: string, label = ""): Panel => ({
  title,
  metric,
  queries: [[`{{instance}}${label === "" ? "" : ` ${label}`}`, `${metric}${selector}`]],
});
const ratePanel = (metric: string, title: string, label = ""): Panel => ({
  title,
  metric,
  queries: [[`{{instance}}${label === "" ? "" : ` ${label}`}`, `rate(${metric}${selector}[$__rate_interval])`]],
  unit: "cps",
});
const quantilePanel = (metric: string, title: string, by = "instance", unit = "s"): Panel => ({
  title,
  metric,
  queries: [0.5, 0.99].map((quantile) => [
    `{{instance}}${by === "instance" ? "" : " {{op}}"} p${quantile * 100}`,
    `histogram_quantile(${quantile}, sum by (le, ${by}) (rate(${metric}_bucket${selector}[$__rate_interval])))`,
  ]),
  unit,
});

const lastBackup = "quorate_backup_last_success_timestamp_seconds";

const relativeTimePanel = (metric: string, title: string, sign: 1 | -1): Panel => ({
  title,
  metric,
  queries: [
    ["{{instance}} {{subject}}", sign === 1 ? `${metric}${selector} - time()` : `time() - ${metric}${selector}`],
  ],
  unit: "s",
});

type Row = readonly [heading: string, panels: readonly Panel[]];

const dedicatedRows: readonly Row[] = [
  [
    "Operations",
    [
      ratePanel("quorate_proposer_requests_total", "Operations", "{{op}} {{outcome}}"),
      quantilePanel("quorate_proposer_request_duration_seconds", "Request latency", "instance, op"),
      quantilePanel("quorate_list_write_pause_duration_seconds", "Writes paused by lists"),
      ratePanel("quorate_proposer_outcome_unknown_total", "Outcome unknown"),
      gaugePanel("quorate_proposer_pending", "Pending operations"),
      gaugePanel("quorate_requests_in_flight", "Requests in flight"),
      quantilePanel("quorate_proposer_rounds_per_request", "Rounds per operation", "instance, op", "short"),
      ratePanel("quorate_proposer_conflicts_total", "Conflicts", "{{phase}}"),
      ratePanel("quorate_proposer_forwarded_total", "Forwarded operations", "{{end}}"),
      ratePanel("quorate_transactions_forwarded_total", "Forwarded transactions"),
      ratePanel("quorate_proposer_probes_total", "Health-check reads"),
    ],
  ],
  [
    "Admission",
    [
      ratePanel("quorate_lane_refused_total", "Refused requests", "{{lane}}"),
      gaugePanel("quorate_lane_waiting", "Waiting requests", "{{lane}}"),
      { ...ratePanel("quorate_lane_wait_seconds_total", "Average queue length", "{{lane}}"), unit: "short" },
      { ...gaugePanel("quorate_lane_used_bytes", "Memory of lanes", "{{lane}}"), unit: "bytes" },
      { ...gaugePanel("quorate_lane_limit_bytes", "Limits of lanes", "{{lane}}"), unit: "bytes" },
      { ...gaugePanel("quorate_memory_plan_bytes", "Memory plan", "{{part}}"), unit: "bytes" },
    ],
  ],
  [
    "Members",
    [
      gaugePanel("quorate_network_peer_up", "Reachable peers", "{{peer}}"),
      gaugePanel("quorate_repair_behind", "Lagging members", "{{member}}"),
      gaugePanel("quorate_repair_missing", "Missing registers per member", "{{member}}"),
      gaugePanel("quorate_cluster_members", "Cluster size"),
      gaugePanel("quorate_cluster_epoch", "Epoch"),
      gaugePanel("quorate_cluster_joint", "Membership change in progress"),
      ratePanel("quorate_reconfig_adoptions_total", "Configurations adopted"),
      gaugePanel("quorate_cluster_level", "Cluster format level"),
      gaugePanel("quorate_store_level", "Store format level"),
      gaugePanel("quorate_build_info", "Versions", "{{version}}, Node {{node_version}}"),
    ],
  ],
  [
    "Roles and autopilot",
    [
      gaugePanel("quorate_cluster_failures_tolerated", "Failures tolerated"),
      gaugePanel("quorate_health_problems", "Health problems", "{{kind}}"),
      gaugePanel("quorate_node_info", "Roles and zones", "{{role}} {{zone}}"),
      gaugePanel("quorate_node_ready", "Ready"),
      gaugePanel("quorate_cluster_voters", "Voters"),
      gaugePanel("quorate_cluster_suspended_voters", "Suspended voters"),
      gaugePanel("quorate_cluster_failovers_total", "Failovers since start"),
      gaugePanel("quorate_cluster_standbys", "Standbys"),
      ratePanel("quorate_relay_requests_total", "Relayed calls"),
      gaugePanel("quorate_autopilot_state", "Autopilot state", "{{state}}: {{reason}}"),
      {
        title: "Autopilot changes since start",
        metric: "quorate_autopilot_changes_total",
        queries: [["{{instance}} {{cause}} {{outcome}}", `quorate_autopilot_changes_total${selector} > 0`]],
      },
    ],
  ],
  [
    "Messages, effects and failures",
    [
      ratePanel("quorate_machine_messages_delivered_total", "Messages delivered"),
      gaugePanel("quorate_machine_alarm_lateness_seconds", "Lateness of alarms", "{{machine}}"),
      gaugePanel("quorate_machine_messages_pending", "Undelivered messages"),
      ratePanel("quorate_machine_effect_attempts_total", "Effect attempts", "{{outcome}}"),
      gaugePanel("quorate_machine_effects_pending", "Pending effects"),
      gaugePanel(
        "quorate_machine_effect_wait_seconds",
        "Longest wait of an effect",
        "{{machine}} {{type}} {{waits_for}}",
      ),
      gaugePanel("quorate_machine_effect_replacements", "Replacements of an effect", "{{machine}} {{type}}"),
      ratePanel("quorate_machine_failures_total", "New failures", "{{kind}}"),
      gaugePanel("quorate_machine_failures_stored", "Unresolved failures", "{{kind}}"),
      gaugePanel("quorate_machine_failures_expiring", "Rejected alarms"),
    ],
  ],
  [
    "Disk and network",
    [
      quantilePanel("quorate_disk_batch_fsync_duration_seconds", "Fsync latency"),
      quantilePanel("quorate_disk_batch_operations", "Operations per write batch", "instance", "short"),
      quantilePanel("quorate_network_frame_messages", "Messages per frame", "instance", "short"),
      gaugePanel("quorate_disk_full", "Disk full"),
      { ...gaugePanel("quorate_disk_available_bytes", "Free disk space"), unit: "bytes" },
      { ...gaugePanel("quorate_disk_size_bytes", "Disk size"), unit: "bytes" },
      relativeTimePanel("quorate_tls_certificate_expiry_timestamp_seconds", "Time until certificates expire", 1),
      relativeTimePanel("quorate_tls_certificate_start_timestamp_seconds", "Age of certificates", -1),
      gaugePanel("quorate_store_damaged", "Corrupt stores kept on disk"),
      gaugePanel("quorate_store_keys", "Registers in the store"),
      ratePanel("quorate_store_batch_sequence", "Write batches"),
      {
        title: "Age of the last backup",
        metric: lastBackup,
        queries: [["{{instance}}", `time() - (${lastBackup}${selector} > 0)`]],
        unit: "s",
      },
      gaugePanel("quorate_backup_snapshots", "Open backup snapshots"),
      gaugePanel("quorate_backup_waiting", "Queued backups"),
      ratePanel("quorate_absurd_counters_total", "Rejected ballot counters"),
    ],
  ],
  [
    "Garbage collection and watches",
    [
      gaugePanel("quorate_store_tombstones", "Tombstones awaiting collection"),
      ratePanel("quorate_gc_removed_total", "Tombstones collected"),
      gaugePanel("quorate_gc_blocked", "Members blocking collection", "{{peer}}"),
      gaugePanel("quorate_watch_streams", "Watch streams"),
      gaugePanel("quorate_watch_watchers", "Watches"),
      ratePanel("quorate_watch_events_total", "Watch events"),
      ratePanel("quorate_watch_resyncs_total", "Watch resyncs"),
    ],
  ],
  [
    "Process",
    [
      { ...ratePanel("process_cpu_seconds_total", "CPU usage"), unit: "percentunit" },
      { ...gaugePanel("process_resident_memory_bytes", "Memory"), unit: "bytes" },
      { ...gaugePanel("nodejs_eventloop_lag_p99_seconds", "Event loop lag (p99)"), unit: "s" },
      gaugePanel("process_open_fds", "Open files"),
    ],
  ],
];

/** Returns the dashboard's rows. Metrics without a dedicated panel get a default one in a final row. */
export function buildRows(metrics: Iterable<string>): readonly Row[] {
  const shown = new Set(dedicatedRows.flatMap(([, panels]) => panels.map(({ metric }) => metric)));
  const others = [...metrics]
    .filter((metric) => !shown.has(metric))
    .map((metric) => (metric.endsWith("_total") ? ratePanel : gaugePanel)(metric, metric));
  return others.length === 0 ? dedicatedRows : [...dedicatedRows, ["Others", others]];
}
