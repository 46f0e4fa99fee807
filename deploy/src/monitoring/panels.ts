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
const shown = '{job=~"$job",instance=~"$instance"}';
const plain = (metric: string, title: string, label = ""): Panel => ({
  title,
  metric,
  queries: [[`{{instance}}${label === "" ? "" : ` ${label}`}`, `${metric}${shown}`]],
});
const perSecond = (metric: string, title: string, label = ""): Panel => ({
  title,
  metric,
  queries: [[`{{instance}}${label === "" ? "" : ` ${label}`}`, `rate(${metric}${shown}[$__rate_interval])`]],
  unit: "cps",
});
const quantiles = (metric: string, title: string, by = "instance", unit = "s"): Panel => ({
  title,
  metric,
  queries: [0.5, 0.99].map((quantile) => [
    `{{instance}}${by === "instance" ? "" : " {{op}}"} p${quantile * 100}`,
    `histogram_quantile(${quantile}, sum by (le, ${by}) (rate(${metric}_bucket${shown}[$__rate_interval])))`,
  ]),
  unit,
});

const fromNow = (metric: string, title: string, sign: 1 | -1): Panel => ({
  title,
  metric,
  queries: [["{{instance}} {{subject}}", sign === 1 ? `${metric}${shown} - time()` : `time() - ${metric}${shown}`]],
  unit: "s",
});

type Row = readonly [heading: string, panels: readonly Panel[]];

const chosen: readonly Row[] = [
  [
    "Operations",
    [
      perSecond("quorate_proposer_requests_total", "Operations", "{{op}} {{outcome}}"),
      quantiles("quorate_proposer_request_duration_seconds", "Request latency", "instance, op"),
      perSecond("quorate_proposer_outcome_unknown_total", "Outcome unknown"),
      plain("quorate_proposer_pending", "Pending operations"),
      plain("quorate_requests_in_flight", "Requests in flight"),
      quantiles("quorate_proposer_rounds_per_request", "Rounds per operation", "instance, op", "short"),
      perSecond("quorate_proposer_conflicts_total", "Conflicts", "{{phase}}"),
      perSecond("quorate_proposer_forwarded_total", "Forwarded operations", "{{end}}"),
      perSecond("quorate_transactions_forwarded_total", "Forwarded transactions"),
      perSecond("quorate_proposer_probes_total", "Health-check reads"),
    ],
  ],
  [
    "Members",
    [
      plain("quorate_network_peer_up", "Reachable peers", "{{peer}}"),
      plain("quorate_repair_behind", "Lagging members", "{{member}}"),
      plain("quorate_repair_missing", "Missing registers per member", "{{member}}"),
      plain("quorate_cluster_members", "Cluster size"),
      plain("quorate_cluster_epoch", "Epoch"),
      plain("quorate_cluster_joint", "Membership change in progress"),
      perSecond("quorate_reconfig_adoptions_total", "Configurations adopted"),
      plain("quorate_cluster_level", "Cluster format level"),
      plain("quorate_store_level", "Store format level"),
      plain("quorate_build_info", "Versions", "{{version}}, Node {{node_version}}"),
    ],
  ],
  [
    "Roles and autopilot",
    [
      plain("quorate_cluster_failures_tolerated", "Failures tolerated"),
      plain("quorate_node_info", "Roles and zones", "{{role}} {{zone}}"),
      plain("quorate_node_ready", "Ready"),
      plain("quorate_cluster_voters", "Voters"),
      plain("quorate_cluster_suspended_voters", "Suspended voters"),
      plain("quorate_cluster_failovers_total", "Failovers since start"),
      plain("quorate_cluster_standbys", "Standbys"),
      perSecond("quorate_relay_requests_total", "Relayed calls"),
      plain("quorate_autopilot_state", "Autopilot state", "{{state}}: {{reason}}"),
      {
        title: "Autopilot changes since start",
        metric: "quorate_autopilot_changes_total",
        queries: [["{{instance}} {{cause}} {{outcome}}", `quorate_autopilot_changes_total${shown} > 0`]],
      },
    ],
  ],
  [
    "Messages, effects and failures",
    [
      perSecond("quorate_machine_messages_delivered_total", "Messages delivered"),
      plain("quorate_machine_messages_pending", "Undelivered messages"),
      perSecond("quorate_machine_effect_attempts_total", "Effect attempts", "{{outcome}}"),
      plain("quorate_machine_effects_pending", "Pending effects"),
      perSecond("quorate_machine_failures_total", "New failures", "{{kind}}"),
      plain("quorate_machine_failures_stored", "Unresolved failures", "{{kind}}"),
      plain("quorate_machine_failures_expiring", "Rejected alarms"),
    ],
  ],
  [
    "Disk and network",
    [
      quantiles("quorate_disk_batch_fsync_duration_seconds", "Fsync latency"),
      quantiles("quorate_disk_batch_operations", "Operations per write batch", "instance", "short"),
      quantiles("quorate_network_frame_messages", "Messages per frame", "instance", "short"),
      plain("quorate_disk_full", "Disk full"),
      { ...plain("quorate_disk_available_bytes", "Free disk space"), unit: "bytes" },
      { ...plain("quorate_disk_size_bytes", "Disk size"), unit: "bytes" },
      fromNow("quorate_tls_certificate_expiry_timestamp_seconds", "Time until certificates expire", 1),
      fromNow("quorate_tls_certificate_start_timestamp_seconds", "Age of certificates", -1),
      plain("quorate_store_damaged", "Corrupt stores kept on disk"),
      plain("quorate_store_keys", "Registers in the store"),
      perSecond("quorate_store_batch_sequence", "Write batches"),
      plain("quorate_backup_snapshots", "Open backup snapshots"),
      plain("quorate_backup_waiting", "Queued backups"),
      perSecond("quorate_absurd_counters_total", "Rejected ballot counters"),
    ],
  ],
  [
    "Garbage collection and watches",
    [
      plain("quorate_store_tombstones", "Tombstones awaiting collection"),
      perSecond("quorate_gc_removed_total", "Tombstones collected"),
      plain("quorate_gc_blocked", "Members blocking collection", "{{peer}}"),
      plain("quorate_watch_streams", "Watch streams"),
      plain("quorate_watch_watchers", "Watches"),
      perSecond("quorate_watch_events_total", "Watch events"),
      perSecond("quorate_watch_resyncs_total", "Watch resyncs"),
    ],
  ],
  [
    "Process",
    [
      { ...perSecond("process_cpu_seconds_total", "CPU usage"), unit: "percentunit" },
      { ...plain("process_resident_memory_bytes", "Memory"), unit: "bytes" },
      { ...plain("nodejs_eventloop_lag_p99_seconds", "Event loop lag (p99)"), unit: "s" },
      plain("process_open_fds", "Open files"),
    ],
  ],
];

/** Returns the dashboard's rows. Metrics without a dedicated panel get a default one in a final row. */
export function rowsFor(metrics: Iterable<string>): readonly Row[] {
  const shown = new Set(chosen.flatMap(([, panels]) => panels.map(({ metric }) => metric)));
  const others = [...metrics]
    .filter((metric) => !shown.has(metric))
    .map((metric) => (metric.endsWith("_total") ? perSecond : plain)(metric, metric));
  return others.length === 0 ? chosen : [...chosen, ["Others", others]];
}
