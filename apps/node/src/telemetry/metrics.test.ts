// @isolated: measures memory
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { eventually } from "@quorate/harness/wait";
import type { NodeId } from "@quorate/membership";
import type { Health } from "@quorate/services/internal";
import type { StoreId } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { MemoryReplica, stableConfigurationOf } from "@quorate/services/testing/memory-node.test-support";
import { createIdleMetrics } from "./metrics.test-support.ts";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

/** Creates and drops a node's metrics, and returns a function that only they reference. */
function createAndDropMetrics(): () => undefined {
  const status = (): undefined => undefined;
  createIdleMetrics({ status });
  return status;
}

describe("node metrics", () => {
  it("count the replica's events", async () => {
    const metrics = createIdleMetrics({}, { version: "1.2.3" });
    metrics.observe({ kind: "frame-sent", messages: 7 });
    metrics.observe({ kind: "batch-synced", operations: 64, durationMs: 2 });
    metrics.observe({ kind: "operation", operation: "change", outcome: "applied", rounds: 1, durationMs: 3 });
    metrics.observe({ kind: "operation", operation: "change", outcome: "unknown", rounds: 4, durationMs: 500 });
    metrics.observe({ kind: "conflict", phase: "accept", highest: { epoch: 1, counter: 1, proposer: "p" as never } });
    const text = await metrics.text();
    for (const line of [
      'quorate_build_info{version="1.2.3",node_version="' + process.versions.node + '"} 1',
      "quorate_network_frame_messages_sum 7",
      'quorate_network_frame_messages_bucket{le="4"} 0',
      'quorate_network_frame_messages_bucket{le="8"} 1',
      "quorate_disk_batch_operations_sum 64",
      "quorate_disk_batch_fsync_duration_seconds_sum 0.002",
      'quorate_proposer_requests_total{op="change",outcome="applied"} 1',
      'quorate_proposer_requests_total{op="change",outcome="unknown"} 1',
      "quorate_proposer_outcome_unknown_total 1",
      'quorate_proposer_rounds_per_request_sum{op="change"} 5',
      'quorate_proposer_request_duration_seconds_count{op="change"} 2',
      'quorate_proposer_conflicts_total{phase="accept"} 1',
    ]) {
      expect(text.split("\n")).toContain(line);
    }
    expect(text).toContain("nodejs_eventloop_lag_seconds");
  });

  it("are garbage-collected with their node, although process metrics are shared", async () => {
    const node = new WeakRef(createAndDropMetrics());
    await eventually(() =>
      expect(
        (() => {
          collectGarbage();
          return node.deref() === undefined;
        })(),
      ).toBe(true),
    );
  });

  it("report the role, the fault tolerance and autopilot", async () => {
    const replica = new MemoryReplica();
    const configuration = stableConfigurationOf(["n1", "n2", "n3"], 5);
    replica.overrides.configuration = configuration;
    const problems: Health["problems"][number][] = [];
    const latest = {
      state: "blocked",
      reason: "no-standby",
      explanation: "",
      voters: 3,
      replaceAfterMs: 1_000,
      nodes: [],
      history: [],
    } as const;
    const roles = {
      role: { current: "voter", zone: "east", view: undefined },
      directory: { standbys: () => [] },
      autopilot: { latest, changes: new Map([["dead done", 2]]) },
      relay: { calls: 7 },
      health: { isServing: true },
    };
    const currentHealth = (): Health => ({ problems, failuresTolerated: 1 - problems.length, unreachable: [] });
    const metrics = createIdleMetrics({ status: () => replica.status(), failovers: () => 1, currentHealth }, roles);
    expect((await metrics.text()).split("\n")).toEqual(
      expect.arrayContaining([
        'quorate_node_info{role="voter",zone="east"} 1',
        "quorate_node_ready 1",
        "quorate_cluster_voters 3",
        "quorate_cluster_suspended_voters 0",
        "quorate_cluster_failures_tolerated 1",
        "quorate_cluster_failovers_total 1",
        "quorate_relay_requests_total 7",
        'quorate_autopilot_state{state="blocked",reason="no-standby"} 1',
        'quorate_autopilot_changes_total{cause="dead",outcome="done"} 2',
        'quorate_autopilot_changes_total{cause="dead",outcome="failed"} 0',
      ]),
    );
    problems.push({ kind: "disk-slow", member: "n3", message: "", advice: "", unhealthy: true });
    expect(await metrics.text()).toContain('quorate_health_problems{kind="disk-slow"} 1\n');
    expect(await metrics.text()).toContain("quorate_cluster_failures_tolerated 0\n");
  });

  it("read the state of the replica at every scrape", async () => {
    const replica = new MemoryReplica();
    let open = false;
    const metrics = createIdleMetrics({
      status: () => (open ? replica.status() : undefined),
      peers: () => [
        ["http://n2:1", true],
        ["http://n3:1", false],
      ],
    });
    expect(await metrics.text()).toContain("quorate_cluster_epoch 0");
    open = true;
    replica.overrides.configuration = stableConfigurationOf(["n1", "n2", "n3"], 5);
    replica.overrides.collection = { waiting: 7, blockedBy: ["n3" as NodeId], collected: 12 };
    const standing = { store: "s" as StoreId, comparedMs: undefined, answers: true };
    replica.overrides.standings = [
      { ...standing, node: "n1" as NodeId, isBehind: false, missing: 0 },
      { ...standing, node: "n2" as NodeId, isBehind: true, missing: 41 },
    ];
    const lines = (await metrics.text()).split("\n");
    expect(lines).toContain('quorate_repair_behind{member="n1"} 0');
    expect(lines).toContain('quorate_repair_behind{member="n2"} 1');
    expect(lines).toContain('quorate_repair_missing{member="n2"} 41');
    expect(lines).toContain("quorate_cluster_epoch 5");
    expect(lines).toContain("quorate_cluster_joint 0");
    expect(lines).toContain("quorate_cluster_members 3");
    expect(lines).toContain("quorate_store_tombstones 7");
    expect(lines).toContain("quorate_gc_removed_total 12");
    expect(lines).toContain('quorate_gc_blocked{peer="n3"} 1');
    replica.overrides.collection = { waiting: 0, blockedBy: [], collected: 19 };
    const later = (await metrics.text()).split("\n");
    expect(later).toContain("quorate_gc_removed_total 19");
    expect(later.filter((line) => line.startsWith("quorate_gc_blocked{"))).toEqual([]);
    expect(lines).toContain('quorate_network_peer_up{peer="http://n2:1"} 1');
    expect(lines).toContain('quorate_network_peer_up{peer="http://n3:1"} 0');
  });
});
