import type { BackupEntry } from "@quorate/replica/internal";
import { describe, expect, it, vi } from "vitest";
import { createTestClient, job } from "../actors/failures/failures.test-support.ts";
import { findByCondition } from "../actors/repair/condition-index.ts";
import { listInstances } from "../actors/repair/list-instances.ts";
import { inlineMachines } from "../actors/transitions/inline.ts";
import { localIndex, requestDeadline } from "../store/base/context.ts";
import { currentHealth } from "../cluster/health/checks.ts";
import { checkReady } from "../cluster/health/readiness.ts";
import { grantLease } from "../store/leases/lease.ts";
import { silentLog, virtualEpochMs } from "../testing/platform.test-support.ts";
import { VirtualCluster } from "../testing/virtual-cluster.test-support.ts";
import { put } from "../store/writes/write.ts";

const names = ["n1", "n2", "n3"] as const;
const optionsOf = () => ({ machines: inlineMachines([job]) });
const payload = Buffer.from("[]");
const range = (length: number): number[] => Array.from({ length }, (_, index) => index);

const instance = (name: string, tag: object): BackupEntry => ({
  key: `machine/${name}`,
  payload,
  version: 1,
  tag: JSON.stringify(tag),
});
const alarmAt = (ms: number) => ({
  alarms: { wake: { at: virtualEpochMs + ms, transition: "note", input: "1", set: "s", code: "" } },
});

describe("R47: with more pending work than a window holds", () => {
  it.each(names)(
    "an overdue alarm fires within 2 s of readiness without %s, and the store is not scanned",
    async (down) => {
      const restore = range(20).map((id) => instance(`job/${id}`, alarmAt(86_400_000)));
      const cluster = await VirtualCluster.of(names, { optionsOf, restore, windowEntriesMax: 2 });
      const n1 = cluster.node("n1");
      await grantLease(n1, { id: "l", ttlMs: 60_000 }, requestDeadline(n1));
      await createTestClient(n1).run("do", { alarms: { wake: { afterMs: 1_000, transition: "note", input: "woke" } } });
      await cluster.sleep(100);
      for (const name of names) await cluster.stop(name);
      await cluster.sleep(10_000);
      const [running, startMs] = [names.filter((name) => name !== down), cluster.now()];
      for (const name of running) {
        Object.assign(cluster.host(name), { scanMs: 30_000, ageLog: "" });
        await cluster.start(name);
      }
      const node = cluster.node(running.at(0)!);
      const readyMs = await cluster.waitUntil(() => node.health.isServing);
      expect(readyMs - startMs).toBeLessThan(5_000);
      const firedMs = await cluster.waitUntil(() => node.alarms.size === restore.length);
      expect(firedMs - readyMs).toBeLessThan(2_000);
      expect([await createTestClient(node).state(), node.leaseExpiry.leases]).toEqual([["woke"], 1]);
    },
  );

  it("alarms fire on time, and their registers are not read before", async () => {
    const restore = range(12).map((id) => instance(`job/${id}`, alarmAt(10_000 + 500 * id)));
    const cluster = await VirtualCluster.of(names, { optionsOf, restore, windowEntriesMax: 2 });
    const { alarms } = cluster.node("n1");
    await cluster.sleep(1_000);
    const load = vi.spyOn(localIndex(cluster.node("n1")), "load");
    await cluster.sleep(9_900 - cluster.now());
    expect(load).not.toHaveBeenCalled();
    for (const id of range(12)) {
      const lateMs = (await cluster.waitUntil(() => alarms.size < 12 - id)) - (10_000 + 500 * id);
      expect(lateMs).toBeGreaterThanOrEqual(0);
      // The other members received the first window live, and so wait for the node that wrote it.
      expect(lateMs).toBeLessThan(id < 4 ? 1_000 : 150);
    }
  });

  it("alarms of an unknown machine block no others, and fire as soon as it is loaded", async () => {
    const restore = [
      ...range(20).map((id) => instance(`other/${id}`, alarmAt(-9_000))),
      instance("job/a", alarmAt(1_000)),
    ];
    const machines = new Map(inlineMachines([job]));
    const machineSource = { load: async () => inlineMachines([job, { ...job, name: "other" }]) };
    const cluster = await VirtualCluster.of(["n1"], {
      optionsOf: () => ({ machines, machineSource }),
      restore,
      windowEntriesMax: 2,
    });
    const { alarms, code } = cluster.node("n1");
    await cluster.sleep(1_200);
    expect(await createTestClient(cluster.node("n1")).state()).toEqual([1]);
    await code.reload();
    expect(await cluster.waitUntil(() => alarms.size === 0)).toBeLessThan(2_000);
  });

  it("keys and idempotency records expire on time, and only a window of them is in memory", async () => {
    const cluster = await VirtualCluster.of(["n1"], { windowEntriesMax: 2 });
    const [node, startMs] = [cluster.node("n1"), cluster.now()];
    for (const id of range(20)) {
      const request = { key: `k${id}`, value: payload, expiry: { ttlMs: 5_000 }, idempotencyKey: `i${id}` };
      await put(node, request, requestDeadline(node));
    }
    expect([node.ttlExpiry.nextLeftMs().length, node.leaseExpiry.ages.bytes]).toEqual([2, 0]);
    for (const [atMs, size] of [
      [4_990, 40],
      [5_500, 20],
      [599_990, 20],
      [600_500, 0],
    ] as const) {
      await cluster.sleep(startMs + atMs - cluster.now());
      expect(node.ttlExpiry.size).toBe(size);
    }
  });
});

it("R47: a node is not ready or healthy, and lists no instances, until it has built its index", async () => {
  const keys = range(3_000).map((id) => ({ key: `kv/${id}`, payload, version: 1 }));
  const log = { ...silentLog, info: vi.fn<() => void>(), warn: vi.fn<() => void>() };
  const restore = [...keys, instance("job/a", { pausedAt: 1 })];
  const cluster = await VirtualCluster.of(["n1"], {
    optionsOf: () => ({ ...optionsOf(), log }),
    restore,
    host: { scanMs: 3_000 },
  });
  const node = cluster.node("n1");
  const list = () =>
    listInstances(node, { condition: "paused", machine: "", after: "", limit: 0 }, requestDeadline(node));
  await cluster.sleep(4_000);
  const message: unknown = expect.stringMatching(/^n1 is indexing .*: \d+ of \d+ keys read$/);
  await expect(checkReady(node, node.clock.now() + 100)).rejects.toMatchObject({ reason: "NOT_READY", message });
  await expect(list()).rejects.toMatchObject({ reason: "NOT_READY" });
  expect(currentHealth(node).problems).toMatchObject([{ kind: "indexing", message, unhealthy: true }]);
  expect(node.health.isServing).toBe(false);
  await cluster.waitUntil(() => node.health.isServing);
  expect([(await list()).entries, currentHealth(node).problems]).toMatchObject([[{ id: "a" }], []]);
  expect(log.info).toHaveBeenCalledWith(message);
  expect(log.warn).not.toHaveBeenCalled();
});

it("the index finds the instances with a condition within a user's permissions, from any cursor", async () => {
  const ids = ["a", "b", "b1", "b2", "c", "d", "d1", "f"];
  const cluster = await VirtualCluster.of(["n1"], { restore: ids.map((id) => instance(`job/${id}`, { pausedAt: 1 })) });
  const index = localIndex(cluster.node("n1"));
  await index.whenReady(10_000);
  const spans = ["b", "d", "e", "f"].map((id) => ({ on: `machine/job/${id}`, isPrefix: id === "b" }));
  for (const after of ["", ...ids]) {
    const expected = ["b", "b1", "b2", "d", "f"].filter((id) => id > after).map((id) => `machine/job/${id}`);
    const query = { condition: "paused", spans, after: `machine/job/${after}`, count: 3 } as const;
    expect(await findByCondition(index, query)).toEqual(expected.slice(0, 3));
  }
});
