import { formatElapsed, formatQuantity, formatTimeOfDay } from "./format.ts";
import type { Instance, WorkFailure } from "./machine-api.ts";
import type { MemberInSets } from "./state.ts";

/** The UI strings of the console. */
export const labels = {
  documentTitle: (page: string): string => `${page} · quorate`,
  waiting: "Connecting to the node…",
  viewpoint: (node: string): string => `This page shows the cluster as seen by ${node}.`,
  otherNodes: "Every node serves this page at /ui/ on its --listen-http-url.",
  silent: (sinceMs: number, nowMs: number): string =>
    `No response from this node since ${formatTimeOfDay(sinceMs)} (${formatElapsed(nowMs - sinceMs)}).`,
  outdated: (atMs: number): string => `The data below is from ${formatTimeOfDay(atMs)}.`,
  outdatedMembers: "These are the last known members.",
  stranger: "This page is not served by a quorate node.",
  strangerHelp: "Start a node and open the page that it serves: http://127.0.0.1:4280/ui/",
  refused: (detail: string): string => `The node returned an error: ${detail}.`,
  noResponse: "The node did not respond.",
  verdicts: {
    good: (node: string): string => `${node} is healthy.`,
    warn: (node: string): string => `${node} is healthy, but the cluster needs attention.`,
    bad: (node: string): string => `${node} is not healthy.`,
  },
  /** By the stage of a node that is neither a member nor a standby. */
  outsideVerdicts: {
    blank: (node) => `${node} is waiting to join a cluster.`,
    forming: (node) => `${node} is forming a cluster.`,
    joining: (node) => `${node} is joining the cluster.`,
    retired: (node) => `${node} was removed from the cluster.`,
  } as Readonly<Record<string, (node: string) => string>>,
  notReady: (node: string): string =>
    `${node} does not reach a quorum, so its reads and writes fail; run \`quorate doctor\` for the cause`,
  noMajority: (reached: number, count: number, needed: number, set: string): string =>
    `No majority${set === "" ? "" : ` of the ${set} set`}: ${reached} of ${count} reachable, ${needed} needed. Reads and writes are unavailable.`,
  behind: (names: string): string =>
    `Lagging members: ${names}. One more failure may make reads and writes unavailable.`,
  suspended: (name: string, survivor: string): string =>
    `${name} is suspended, and ${survivor} has the only current copy of the data. Do not stop ${survivor}.`,
  insecure:
    "This node listens on a non-loopback address without TLS, so its traffic can be read and changed on the network.",
  unprotected: "Authentication is disabled: any client that can reach its ports can read and write all data.",

  facts: {
    title: "This node",
    answered: "Last response",
    epochOf: (epoch: number, joint: boolean): string => `${epoch}, ${joint ? "joint" : "stable"}`,
    node: "Node",
    stage: "State",
    role: "Role",
    zone: "Zone",
    tolerated: "Failures tolerated",
    unknown: "unknown",
    standby: "standby: relays requests to a voter",
    cluster: "Cluster",
    store: "Store",
    epoch: "Epoch",
    version: "Version",
    machines: "Machines",
    registers: "Registers, including internal",
    pending: "Pending operations",
    held: "Keys in unfinished transactions",
    alarms: "Machines with a pending alarm",
    batch: "Last durable batch",
    deleted: "Tombstones awaiting collection",
    collected: "Tombstones collected since start",
    none: "none",
  },
  blockedBy: (names: string): string =>
    `Tombstone collection is blocked by unreachable or suspended members: ${names}.`,
  stages: {
    blank: "blank: not part of a cluster yet",
    forming: "forming: the initial cluster is not committed yet",
    joining: "joining: the change that adds it is not committed yet",
    member: "member",
    retired: "retired: removed from the cluster",
  } as Readonly<Record<string, string>>,

  members: {
    title: "Members",
    none: "This node is not part of a cluster yet.",
    unavailable: (why: string): string => `Cannot list the members: ${why}.`,
    node: "Node",
    part: "Role",
    zone: "Zone",
    noZone: "–",
    reach: "Reachable",
    data: "Data",
    states: { whole: "up to date", "catching up": "catching up", unheard: "unknown" } as Readonly<
      Record<string, string>
    >,
    dataOfRoles: { suspended: "stale", witness: "none", standby: "none" } as Readonly<Record<string, string>>,
    faults: { "disk-stalled": "disk hung", "disk-slow": "disk slow", "disk-full": "disk full" } as Readonly<
      Record<string, string>
    >,
    missing: (count: number): string => `${count} ${count === 1 ? "register" : "registers"} missing`,
    url: "Peer URL",
    store: "Store",
    stable: (epoch: number, count: number, majority: number): string =>
      `Epoch ${epoch}, stable: quorum is ${majority} of ${count}.`,
    failover: "Either voter can fail over with the witness.",
    joint: (epoch: number): string =>
      `Epoch ${epoch}, joint: quorum is a majority of the old set and a majority of the new set.`,
    epoch: (epoch: number, joint: boolean): string => `Epoch ${epoch}${joint ? ", joint" : ""}`,
    old: "old",
    new: "new",
    majority: (needed: number, count: number): string => `${needed} of ${count}`,
    parts: { member: "member", leaving: "leaving", staying: "staying", joining: "joining" } satisfies Record<
      MemberInSets["part"],
      string
    >,
    reaches: { self: "this node", up: "yes", down: "no", unknown: "unknown" },
    drawing: "Diagram of the members, with an outline around each set of voters.",
  },

  autopilot: {
    title: "Autopilot",
    states: {
      off: "Off",
      paused: "Paused",
      idle: "Idle",
      waiting: "Waiting",
      blocked: "Blocked",
      changing: "Changing",
    } as Readonly<Record<string, string>>,
    settings: (voters: number, after: string): string =>
      `Target: ${voters} ${voters === 1 ? "voter" : "voters"}. An unreachable voter is replaced after ${after}.`,
    history: "Recent changes",
    action: (add: string | undefined, remove: string | undefined): string =>
      add === undefined
        ? `remove ${remove}`
        : remove === undefined
          ? `promote ${add}`
          : `replace ${remove} with ${add}`,
    unavailable: (why: string): string => `The status of autopilot is unavailable: ${why}.`,
    noResponse: "the node did not respond",
  },

  change: {
    title: "Membership change",
    none: "No change is in progress.",
    unheard: "A change is in progress. This node has not received a progress report.",
    aborting: (names: string): string => `Aborting the change to ${names}. The cluster keeps its previous members.`,
    abortedTo: (names: string): string => `${names} (change aborted)`,
    recorded: "Last changes of the cluster",
    states: { RUNNING: "Running", COMMITTED: "Committed", DONE: "Done", ABORTED: "Aborted" } as Record<string, string>,
    steps: { added: "add", removed: "remove", moved: "move" },
    last: "Last change that this node coordinated",
    target: (names: string): string => `Target members: ${names}`,
    keys: (done: number, all: number): string => `${done} of about ${all} keys copied`,
    bytes: (size: string): string => `${size} copied`,
    rate: (size: string): string => `${size}/s`,
    remaining: (time: string): string => `about ${time} left`,
    keysLabel: "Keys copied",
    done: "done",
    now: "now",
    seen: "Configurations seen since the page loaded",
    jointOf: (old: string, next: string): string => `${old} and ${next}`,
  },

  plots: {
    title: "Rates and latencies",
    subtitle: "Operations handled by this node in the last ten minutes.",
    now: "now",
    noData: "–",
    operations: "Operations per second",
    latency: "Request latency, last 10 s",
    work: "Replication activity per second",
    sync: "Disk sync latency, last 10 s",
    changes: "writes",
    reads: "reads",
    refused: "not applied",
    unknown: "unknown",
    changeP50: "write p50",
    changeP99: "write p99",
    readP50: "read p50",
    readP99: "read p99",
    syncs: "syncs",
    frames: "frames",
    messages: "messages",
    conflicts: "conflicts",
    p50: "p50",
    p99: "p99",
    summary: (title: string, parts: readonly string[]): string => `${title}. ${parts.join("; ")}.`,
    nothingYet: "no data yet",
    summaryOf: (name: string, now: string, lowest: string, highest: string): string =>
      `${name} ${now}, min ${lowest}, max ${highest}`,
  },

  pages: {
    limit: "Rows",
    all: "all",
    first: "First page",
    previous: "Previous page",
    next: "Next page",
    isFirst: "This is the first page",
    isLast: "This is the last page",
    number: (page: number): string => `Page ${page}`,
    loading: "Loading…",
    empty: "This page is empty.",
  },

  instances: {
    title: "State machine instances",
    machine: "Machine",
    prefix: "ID prefix",
    id: "ID",
    state: "State",
    open: "Open this ID",
    paused: "paused",
    unreadable: (user: string): string =>
      `${user} may not read any instances. An administrator can allow it with quorate role grant.`,
    pending: "Pending",
    version: "Writes",
    counts: (pending: Instance["pending"]): string =>
      Object.entries(pending)
        .flatMap(([kinds, count]) => (count === 0 ? [] : [`${count} ${count === 1 ? kinds.slice(0, -1) : kinds}`]))
        .join(", ") || "–",
    none: (machine: string, prefix: string): string =>
      `No instances of ${machine}${prefix === "" ? "" : ` with the prefix ${prefix}`}.`,
  },

  attention: {
    title: "Needs attention",
    instances: (count: number, hasMore: boolean, condition: string): string =>
      `${count}${hasMore ? "+" : ""} ${condition} ${count === 1 && !hasMore ? "instance" : "instances"}`,
    noWorker: (machine: string, type: string, ms: number): string =>
      `${type} of ${machine} has waited ${formatElapsed(ms)} for a worker`,
    unknown: (problem: string): string => `Cannot check for stuck instances. ${problem}`,
  },

  code: {
    title: "Code",
    machine: "Machine",
    version: "Version",
    fingerprint: "Fingerprint",
    none: "This node has not loaded any machines.",
    fromVoter: "This node has no code of its own. It relays requests to a voter, which runs these machines.",
    fromFiles: "Loaded from the node's own files.",
    running: "Running deployment",
    deployments: "Deployments",
    hash: "Hash",
    status: "Status",
    deployed: "Deployed",
    size: "Size",
    statuses: ["selected", "rollback target"],
    earlier: "earlier",
    outdated: "This node is not running the selected deployment.",
  },

  backlog: {
    title: "Backlogs and limits",
    subtitle: "Effects that are due and have not started, longest wait first.",
    none: "No effect is waiting to start.",
    effect: "Effect",
    waiting: "Instances",
    longest: "Longest wait",
    limit: "Limit",
    waitsFor: (isLimited: boolean): string => (isLimited ? "for its limit" : "for a worker"),
    noLimit: "none",
  },

  conditions: {
    retrying: { title: "Retrying", none: "No effect is retrying.", time: "Next attempt" },
    paused: { title: "Paused", none: "No instance is paused.", time: "Paused" },
    finished: { title: "Finished", none: "No final results are kept.", time: undefined },
    retryAll: {
      label: "End all backoffs",
      request: "retry the effects",
      done: (count: number): string => `Queued ${count} ${count === 1 ? "effect" : "effects"} for a retry.`,
    },
    effect: "Effect",
    error: "Last error",
    running: "running",
    due: "due",
  },

  cut: (shown: number, all: number): string =>
    `Showing the first ${formatQuantity(shown)} of ${formatQuantity(all)} characters.`,
  showAll: "Show all",
  stack: "Stack trace",
  causedBy: (cause: string): string => `Caused by: ${cause}`,
  busy: "The request is in progress",
  unknownOutcome: (request: string): string =>
    `The request to ${request} may have been applied, or may be applied later. Repeat it only if applying it twice is harmless.`,

  failures: {
    title: "Failures",
    subtitle: "Failed alarms, messages and effects are kept until they are retried or discarded.",
    kind: "Kind",
    instance: "Instance",
    work: "Work",
    cause: "Cause",
    failed: "Failed",
    actions: "Actions",
    times: (count: number): string => `${count} times`,
    none: "No failures.",
    buttons: { retry: "Retry", remove: "Discard", confirm: "Confirm discard", keep: "Cancel" },
    subject: ({ kind, name, transition, machine, id }: WorkFailure): string =>
      `${kind} ${name ?? transition ?? ""} of ${machine}/${id}`,
    done: {
      retry: (subject: string): string => `Queued the ${subject} for a retry.`,
      discard: (subject: string): string => `Discarded the ${subject}.`,
    },
  },

  registers: {
    title: "Registers in this node's store",
    subtitle: "The local state of this node. An accepted value is not necessarily chosen.",
    namespace: "Show",
    namespaces: { "kv/": "keys", "machine/": "instances", "": "all registers" },
    prefix: "Prefix",
    key: "Name",
    kind: "State",
    promised: "Promised",
    accepted: "Accepted",
    version: "Version",
    size: "Size",
    none: "No registers.",
    noneWith: (prefix: string): string => `No registers with the prefix ${prefix}.`,
    kinds: { value: "value", deleted: "deleted", promise: "promise only" } as Readonly<Record<string, string>>,
    collections: {
      unseen: "not yet queued for collection",
      waiting: "queued for collection",
      trying: "being collected",
    } as Readonly<Record<string, string>>,
    waitsFor: (names: string): string => `waiting for ${names}`,
    nothing: "–",
  },
} as const;
