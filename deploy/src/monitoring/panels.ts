/** A curve of the dashboard, or several with the labels named in `legend`. */
export interface Panel {
  readonly title: string;
  /** The metric whose words in the manual explain it. */
  readonly metric: string;
  readonly queries: readonly (readonly [legend: string, expr: string])[];
  /** As Grafana calls it; plain numbers unless given. */
  readonly unit?: string;
}

/** Stands for the choice of what is shown. */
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
      quantiles("quorate_proposer_request_duration_seconds", "Time to the answer", "instance, op"),
      perSecond("quorate_proposer_outcome_unknown_total", "Outcome unknown"),
      plain("quorate_proposer_pending", "Waiting"),
      plain("quorate_requests_in_flight", "Requests in flight"),
      quantiles("quorate_proposer_rounds_per_request", "Rounds for an operation", "instance, op", "short"),
      perSecond("quorate_proposer_conflicts_total", "Conflicts", "{{phase}}"),
      perSecond("quorate_proposer_forwarded_total", "Applied by another node", "{{end}}"),
      perSecond("quorate_proposer_probes_total", "The node's own reads"),
    ],
  ],
  [
    "Members",
    [
      plain("quorate_network_peer_up", "Peers that are heard", "{{peer}}"),
      plain("quorate_repair_behind", "Members that are behind", "{{member}}"),
      plain("quorate_repair_missing", "Registers that members lack", "{{member}}"),
      plain("quorate_cluster_members", "Members in force"),
      plain("quorate_cluster_epoch", "Epoch"),
      plain("quorate_cluster_joint", "Change of members under way"),
      perSecond("quorate_reconfig_adoptions_total", "Configurations adopted"),
      plain("quorate_cluster_level", "Formats of the cluster"),
      plain("quorate_store_level", "Formats of the store"),
      plain("quorate_build_info", "Versions", "{{version}}, Node {{node_version}}"),
    ],
  ],
  [
    "Disk and network",
    [
      quantiles("quorate_disk_batch_fsync_duration_seconds", "Time to make a batch durable"),
      quantiles("quorate_disk_batch_operations", "Answers in a batch", "instance", "short"),
      quantiles("quorate_network_frame_messages", "Messages in a frame", "instance", "short"),
      plain("quorate_disk_full", "Disk full"),
      { ...plain("quorate_disk_available_bytes", "Free disk space"), unit: "bytes" },
      { ...plain("quorate_disk_size_bytes", "Disk size"), unit: "bytes" },
      fromNow("quorate_tls_certificate_expiry_timestamp_seconds", "Time until certificates expire", 1),
      fromNow("quorate_tls_certificate_start_timestamp_seconds", "Age of certificates", -1),
      plain("quorate_store_damaged", "Damaged stores that are kept"),
      plain("quorate_store_keys", "Registers in the store"),
      perSecond("quorate_store_batch_sequence", "Batches"),
      plain("quorate_backup_snapshots", "Open backup snapshots"),
      plain("quorate_backup_waiting", "Queued backups"),
      perSecond("quorate_absurd_counters_total", "Absurd counters"),
    ],
  ],
  [
    "Deleted keys and watches",
    [
      plain("quorate_store_tombstones", "Deleted keys that wait"),
      perSecond("quorate_gc_removed_total", "Deleted keys that left"),
      plain("quorate_gc_blocked", "Members they wait for", "{{peer}}"),
      plain("quorate_watch_streams", "Streams of watchers"),
      plain("quorate_watch_watchers", "Watches"),
      perSecond("quorate_watch_events_total", "Changes told"),
      perSecond("quorate_watch_resyncs_total", "Watches that began anew"),
    ],
  ],
  [
    "Process",
    [
      { ...perSecond("process_cpu_seconds_total", "Processor time"), unit: "percentunit" },
      { ...plain("process_resident_memory_bytes", "Memory"), unit: "bytes" },
      { ...plain("nodejs_eventloop_lag_p99_seconds", "Event loop, 99 of 100 turns within"), unit: "s" },
      plain("process_open_fds", "Open files"),
    ],
  ],
];

/** The panels of the dashboard, below their headings; a metric that has no place of its own yet is among the last ones. */
export function rowsFor(metrics: Iterable<string>): readonly Row[] {
  const shown = new Set(chosen.flatMap(([, panels]) => panels.map(({ metric }) => metric)));
  const others = [...metrics]
    .filter((metric) => !shown.has(metric))
    .map((metric) => (metric.endsWith("_total") ? perSecond : plain)(metric, metric));
  return others.length === 0 ? chosen : [...chosen, ["Others", others]];
}
