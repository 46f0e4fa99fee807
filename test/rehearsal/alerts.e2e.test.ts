import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { alerts } from "../../deploy/src/monitoring/alerts.ts";
import { run } from "../../tools/run.ts";
import { root } from "../../tools/workspace.ts";
import { ensureDebianPrograms } from "./support/programs.ts";

// Evaluates the alerts with promtool, on half an hour of samples from healthy and unhealthy clusters.

const folder = mkdtempSync(join(tmpdir(), "quorate-alerts-"));
beforeAll(() => ensureDebianPrograms(["promtool"], ["prometheus"]));
afterAll(() => rmSync(folder, { recursive: true }));

/** One value per minute, in promtool's notation: "1x30" is 1 for half an hour, and "0+60x30" grows by 60 per minute. */
type Samples = string;
type Changes = Readonly<Record<string, Samples>>;

const minutes = 30;
const constantSeries = (value: number): Samples => `${value}x${minutes}`;
const risingSeries = (by: number): Samples => `0+${by}x${minutes}`;
/** A series that has `value` for `during` minutes, and `otherwise` before and after. */
const pulseSeries = (value: number, during: number, otherwise: number): Samples =>
  `${otherwise}x4 ${value}x${during - 1} ${otherwise}x${minutes - 5 - during}`;

const fsync = "quorate_disk_batch_fsync_duration_seconds_bucket";

const [hour, day, gibibyte] = [3_600, 86_400, 2 ** 30];
/** The samples begin at Unix time 0. */
const certificateSeries = (from: number, until: number): Changes => ({
  quorate_tls_certificate_start_timestamp_seconds: constantSeries(from),
  quorate_tls_certificate_expiry_timestamp_seconds: constantSeries(until),
});
/** A target that is scraped for five minutes, and then fails or disappears from service discovery. */
const lostTargetSeries = (labels: string, how: "fails" | "disappears"): object[] => [
  { series: `up{${labels}}`, values: how === "fails" ? `1x4 0x${minutes - 5}` : "1x4 stale" },
  { series: `quorate_build_info{${labels}}`, values: "1x4 stale" },
];

/**
 * The samples of one node with these peers. `changes` overrides series by name, including all labels except `instance`.
 */
function nodeSeries(name: string, peers: Readonly<Record<string, Samples>>, changes: Changes = {}): object[] {
  const series: Changes = {
    ...Object.fromEntries(Object.entries(peers).map(([peer, up]) => [`quorate_network_peer_up{peer="${peer}"}`, up])),
    [`quorate_repair_behind{member="${name}"}`]: constantSeries(0),
    quorate_cluster_members: constantSeries(Object.keys(peers).length + 1),
    up: constantSeries(1),
    quorate_build_info: constantSeries(1),
    quorate_node_ready: constantSeries(1),
    quorate_cluster_suspended_voters: constantSeries(0),
    quorate_cluster_failovers_total: constantSeries(0),
    quorate_cluster_standbys: constantSeries(0),
    quorate_disk_size_bytes: constantSeries(100 * gibibyte),
    quorate_disk_available_bytes: constantSeries(20 * gibibyte),
    ...certificateSeries(-300 * day, 65 * day),
    quorate_cluster_epoch: constantSeries(3),
    quorate_cluster_joint: constantSeries(0),
    quorate_cluster_level: constantSeries(2),
    quorate_store_level: constantSeries(2),
    quorate_store_damaged: constantSeries(0),
    quorate_disk_full: constantSeries(0),
    quorate_absurd_counters_total: constantSeries(0),
    quorate_proposer_outcome_unknown_total: constantSeries(0),
    'quorate_proposer_requests_total{op="read",outcome="applied"}': risingSeries(60),
    [`${fsync}{le="0.01"}`]: risingSeries(600),
    [`${fsync}{le="+Inf"}`]: risingSeries(600),
    ...changes,
  };
  return Object.entries(series).map(([written, values]) => {
    const [, metric = "", labels = ""] = /^(\w+)(?:\{(.*)\})?$/.exec(written) ?? [];
    const all = [`instance="${name}"`, 'job="quorate"', ...(labels === "" ? [] : [labels])];
    return { series: `${metric}{${all.join(",")}}`, values };
  });
}

const [up, down] = [constantSeries(1), constantSeries(0)];
const healthy = { n2: up, n3: up };
/** The two healthy nodes other than n1. */
const others = [...nodeSeries("n2", { n1: up, n3: up }), ...nodeSeries("n3", { n1: up, n2: up })];
const clusterSeries = (changes: Changes): object[] => [...nodeSeries("n1", healthy, changes), ...others];

/** A node that proxies requests runs no reads of its own. */
const proxyingNodeSeries = (role: string, changes: Changes = {}): Changes => ({
  [`quorate_node_info{role="${role}"}`]: up,
  'quorate_proposer_requests_total{op="read",outcome="applied"}': constantSeries(0),
  ...changes,
});
/** The voters n1 and n2 and the witness n3, which all report these changes. */
const witnessClusterSeries = (changes: Changes): object[] => [
  ...nodeSeries("n1", healthy, { 'quorate_node_info{role="voter"}': up, ...changes }),
  ...nodeSeries("n2", { n1: up, n3: up }, { 'quorate_node_info{role="voter"}': up, ...changes }),
  ...nodeSeries("n3", { n1: up, n2: up }, proxyingNodeSeries("witness", changes)),
];
/** A standby has no configuration and no peers. */
const standbySeries = (changes: Changes = {}): object[] => {
  const blank = { quorate_cluster_epoch: down, quorate_cluster_level: down, quorate_cluster_members: down };
  return nodeSeries("s1", {}, proxyingNodeSeries("standby", { ...blank, ...changes }));
};
const autopilotSeries = (state: string, reason: string, changes: Changes = {}): object[] =>
  clusterSeries({
    [`quorate_autopilot_state{state="${state}",reason="${reason}"}`]: up,
    quorate_cluster_standbys: up,
    ...changes,
  });
const failedChanges = 'quorate_autopilot_changes_total{cause="dead",outcome="failed"}';
/** Two days of samples are so far apart that the node counts as down between them. */
const backupSeries = (values: Samples): object[] => [
  { series: 'quorate_backup_last_success_timestamp_seconds{job="quorate",instance="n1"}', values },
];
const suspended = { quorate_cluster_suspended_voters: up };

/** `stepMinutes` is the time between two samples, for an alert that waits longer than half an hour. */
type Case = readonly [what: string, series: object[], firing: readonly string[], stepMinutes?: number];

const cases: readonly Case[] = [
  ["three healthy nodes", clusterSeries({}), []],
  [
    "one broken link between pods that have labels of their own",
    ["n1", "n2"]
      .map((name) => ({
        series: `quorate_network_peer_up{job="pods",instance="${name}",node="host-${name}",peer="n3"}`,
        values: name === "n1" ? down : up,
      }))
      .concat({ series: 'quorate_build_info{job="pods",instance="n1"}', values: up }),
    [],
  ],
  ["a cluster of one", nodeSeries("n1", {}), []],
  [
    "all nodes down",
    ["n1", "n2", "n3"].flatMap((name) => lostTargetSeries(`job="quorate",instance="${name}"`, "fails")),
    ["QuorateAllTargetsDown", "QuorateTargetDown"],
  ],
  ["no target at all", [], ["QuorateAllTargetsDown"]],
  [
    "a second cluster that has never been scraped",
    [...clusterSeries({}), { series: 'up{job="quorate-b",instance="b1"}', values: down }],
    ["QuorateAllTargetsDown", "QuorateTargetDown"],
  ],
  [
    "all pods of one of two clusters gone from a shared job",
    [
      { series: 'quorate_build_info{job="pods",namespace="a",instance="a1"}', values: up },
      ...lostTargetSeries('job="pods",namespace="b",instance="b1"', "disappears"),
    ],
    ["QuorateAllTargetsDown"],
  ],
  ["one target down", [...others, ...lostTargetSeries('job="quorate",instance="n1"', "fails")], ["QuorateTargetDown"]],
  ["a node that was scaled away", [...others, ...lostTargetSeries('job="quorate",instance="n1"', "disappears")], []],
  ["another program's target down", [...clusterSeries({}), { series: 'up{job="web",instance="w"}', values: down }], []],
  [
    "a large disk with 5% left",
    clusterSeries({ quorate_disk_available_bytes: constantSeries(5 * gibibyte) }),
    ["QuorateDiskFillingUp"],
  ],
  [
    "a small disk with 20% left",
    clusterSeries({
      quorate_disk_size_bytes: constantSeries(3 * gibibyte),
      quorate_disk_available_bytes: constantSeries(gibibyte * 0.625),
    }),
    ["QuorateDiskFillingUp"],
  ],
  [
    "a small disk that is nearly empty",
    clusterSeries({
      quorate_disk_size_bytes: constantSeries(gibibyte),
      quorate_disk_available_bytes: constantSeries(gibibyte * 0.75),
    }),
    [],
  ],
  [
    "a certificate with ten days left",
    clusterSeries(certificateSeries(-355 * day, 10 * day)),
    ["QuorateCertificateExpiresSoon"],
  ],
  ["a one-day certificate with half of it left", clusterSeries(certificateSeries(-12 * hour, 12 * hour)), []],
  [
    "an expired certificate",
    clusterSeries(certificateSeries(-365 * day, -hour)),
    ["QuorateCertificateExpiresSoon", "QuorateCertificateExpiryImminent"],
  ],
  [
    "a member that is down",
    [...nodeSeries("n1", { n2: up, n3: down }), ...nodeSeries("n2", { n1: up, n3: down })],
    ["QuorateMembersDown", "QuorateNoFaultToleranceLeft"],
  ],
  [
    "a member that restarts",
    [
      ...nodeSeries("n1", { n2: up, n3: pulseSeries(0, 3, 1) }),
      ...nodeSeries("n2", { n1: up, n3: pulseSeries(0, 3, 1) }),
    ],
    [],
  ],
  [
    "one of five members down",
    [...nodeSeries("n1", { ...healthy, n4: up, n5: down }), ...nodeSeries("n2", { n1: up, n3: up, n4: up, n5: down })],
    ["QuorateMembersDown"],
  ],
  ["two of three members down", nodeSeries("n1", { n2: down, n3: down }), ["QuorateMembersDown", "QuorateNoQuorum"]],
  [
    "a node that reaches all peers but completes no read",
    clusterSeries({ 'quorate_proposer_requests_total{op="read",outcome="applied"}': constantSeries(7) }),
    ["QuorateNoQuorum"],
  ],
  [
    "a node that waits to be added",
    [
      ...others,
      ...nodeSeries(
        "n4",
        {},
        {
          quorate_cluster_epoch: constantSeries(0),
          'quorate_proposer_requests_total{op="read",outcome="applied"}': constantSeries(0),
        },
      ),
    ],
    [],
  ],
  ["a member that keeps lagging", clusterSeries({ 'quorate_repair_behind{member="n3"}': up }), ["QuorateMemberBehind"]],
  ["a member that catches up", clusterSeries({ 'quorate_repair_behind{member="n3"}': pulseSeries(1, 6, 0) }), []],
  [
    "a write with an unknown outcome",
    clusterSeries({ quorate_proposer_outcome_unknown_total: `0x${minutes - 5} 1x4` }),
    ["QuorateOutcomeUnknown"],
  ],
  [
    "sustained refusals",
    clusterSeries({ 'quorate_lane_refused_total{lane="keys"}': risingSeries(600) }),
    ["QuorateOverloaded"],
  ],
  ["a burst of refusals", clusterSeries({ 'quorate_lane_refused_total{lane="keys"}': `0x${minutes - 5} 9000x4` }), []],
  [
    "a slow disk",
    clusterSeries({ [`${fsync}{le="0.01"}`]: constantSeries(0), [`${fsync}{le="0.5"}`]: risingSeries(600) }),
    ["QuorateHighFsyncDurations"],
  ],
  ["a full disk", clusterSeries({ quorate_disk_full: up }), ["QuorateDiskLowSpace"]],
  ["a damaged store", clusterSeries({ quorate_store_damaged: up }), ["QuorateCorruption"]],
  [
    "an implausibly high ballot counter",
    clusterSeries({ quorate_absurd_counters_total: `0x${minutes - 5} 1x4` }),
    ["QuorateAbsurdCounters"],
  ],
  ["a membership change that finishes", clusterSeries({ quorate_cluster_joint: pulseSeries(1, 8, 0) }), []],
  ["a membership change that is stuck", clusterSeries({ quorate_cluster_joint: up }), ["QuorateReconfigStuck"]],
  ["an interrupted upgrade", clusterSeries({ quorate_cluster_level: constantSeries(1) }), ["QuorateUpgradeIncomplete"]],
  [
    "a failure that is retried",
    clusterSeries({ 'quorate_machine_failures_stored{kind="effect"}': pulseSeries(1, 3, 0) }),
    [],
  ],
  [
    "an unresolved failure",
    clusterSeries({ 'quorate_machine_failures_stored{kind="effect"}': up }),
    ["QuorateUnresolvedFailures"],
  ],
  [
    "a backlog of alarms",
    clusterSeries({ 'quorate_machine_alarm_lateness_seconds{machine="order"}': "0+60x30" }),
    ["QuorateAlarmsLate"],
  ],
  [
    "an effect without a worker",
    clusterSeries({ 'quorate_machine_effect_wait_seconds{waits_for="worker"}': "0+60x30" }),
    ["QuorateEffectsNotStarting"],
  ],
  [
    "a backlog behind a limit",
    clusterSeries({ 'quorate_machine_effect_wait_seconds{waits_for="limit"}': "0+60x30" }),
    [],
  ],
  ["two voters and a witness", witnessClusterSeries({}), []],
  [
    "a rolling restart with a witness",
    witnessClusterSeries({
      quorate_cluster_suspended_voters: pulseSeries(1, 3, 0),
      quorate_cluster_failovers_total: "0x4 1x4 2x20",
    }),
    [],
  ],
  ["a voter that stays suspended", witnessClusterSeries(suspended), ["QuorateVoterSuspended"]],
  [
    "a suspended voter and a witness without the only voter",
    [
      ...nodeSeries(
        "n2",
        { n1: down, n3: up },
        proxyingNodeSeries("suspended", { ...suspended, quorate_node_ready: down }),
      ),
      ...nodeSeries(
        "n3",
        { n1: down, n2: up },
        proxyingNodeSeries("witness", { ...suspended, quorate_node_ready: down }),
      ),
    ],
    ["QuorateNoQuorum", "QuorateMembersDown", "QuorateNoFaultToleranceLeft", "QuorateVoterSuspended"],
  ],
  [
    "a reachable member that cannot write",
    clusterSeries({ quorate_cluster_failures_tolerated: constantSeries(0) }),
    ["QuorateNoFaultToleranceLeft"],
  ],
  [
    "a flapping voter",
    witnessClusterSeries({ quorate_cluster_failovers_total: risingSeries(1) }),
    ["QuorateFrequentFailovers"],
  ],
  ["no backup on a cluster's first day", backupSeries(down), ["QuorateAllTargetsDown"], 50],
  ["no backup in two days", backupSeries(down), ["QuorateAllTargetsDown", "QuorateBackupOverdue"], 100],
  [
    "one backup, and none for a day",
    backupSeries(`0 ${hour}x29`),
    ["QuorateAllTargetsDown", "QuorateBackupOverdue"],
    100,
  ],
  [
    "daily backups from a node that restarts",
    backupSeries(`0x8 ${15 * hour} 0x12 ${38 * hour} 0x5`),
    ["QuorateAllTargetsDown"],
    100,
  ],
  ["a standby", [...clusterSeries({}), ...standbySeries()], []],
  [
    "a standby that reaches no voter",
    [...clusterSeries({}), ...standbySeries({ quorate_node_ready: down })],
    ["QuorateNoQuorum"],
  ],
  ["a hung disk", clusterSeries({ 'quorate_health_problems{kind="disk-stalled"}': up }), ["QuorateMemberDegraded"]],
  [
    "different machine code",
    clusterSeries({ 'quorate_health_problems{kind="code-differs"}': up }),
    ["QuorateMachineCodeDiffers"],
  ],
  ["an idle autopilot", autopilotSeries("idle", "healthy"), []],
  ["a blocked autopilot", autopilotSeries("blocked", "no-standby"), ["QuorateAutopilotBlocked"]],
  ["autopilot paused for half an hour", autopilotSeries("paused", "paused"), []],
  ["autopilot paused for 90 minutes", autopilotSeries("paused", "paused"), ["QuorateAutopilotPaused"], 3],
  [
    "autopilot without a standby",
    autopilotSeries("idle", "healthy", { quorate_cluster_standbys: down }),
    ["QuorateAutopilotNoStandby"],
  ],
  ["one failed change by autopilot", autopilotSeries("idle", "healthy", { [failedChanges]: "0x4 1x25" }), []],
  [
    "three failed changes by autopilot",
    autopilotSeries("waiting", "backoff", { [failedChanges]: "0x4 1 2 3x23" }),
    ["QuorateAutopilotChangesFailing"],
  ],
];

it("every Prometheus alert has a test case in which it fires", () => {
  expect(new Set(cases.flatMap(([, , firing]) => firing))).toEqual(new Set(alerts.map(({ name }) => name)));
});

it.for(cases)("Prometheus fires exactly the expected alerts for %s", async ([, series, firing, stepMinutes = 1]) => {
  const file = join(folder, "test.json");
  const expr = `group by (alertname) (max_over_time(ALERTS{alertstate="firing"}[${minutes * stepMinutes}m]))`;
  const exp_samples = firing.map((name) => ({ labels: `{alertname="${name}"}`, value: 1 }));
  const test = {
    interval: `${stepMinutes}m`,
    input_series: series,
    promql_expr_test: [{ expr, eval_time: `${(minutes - 1) * stepMinutes}m`, exp_samples }],
  };
  const rule_files = [join(root, "deploy/monitoring/alerts.yaml")];
  writeFileSync(file, JSON.stringify({ rule_files, evaluation_interval: "1m", tests: [test] }));
  const { code, output } = await run("promtool", ["test", "rules", file], { deadlineMs: 30_000 });
  expect(code, output).toBe(0);
});
