import { withPrefix } from "@quorate/replica/internal";
import { describe, expect, it, vi } from "vitest";
import { VirtualCluster } from "../../testing/virtual-cluster.test-support.ts";
import { inlineMachines } from "../transitions/inline.ts";
import { createTestClient, dueAlarm, job } from "./failures.test-support.ts";

const names = ["n1", "n2", "n3"] as const;
const optionsOf = () => ({ machines: inlineMachines([job]) });

it("R35: a failed alarm is applied exactly once when all nodes retry it concurrently after restarts", async () => {
  const cluster = await VirtualCluster.of(names, { optionsOf });
  const clientOf = (name: string) => createTestClient(cluster.node(name));
  const waitForFailureCount = (count: number) =>
    cluster.waitUntil(() => names.every((name) => cluster.node(name).failureIndex.counts.alarm === count));
  const ids = Array.from({ length: 20 }, (_, index) => `order-${index}`);
  const alarms = { wake: { afterMs: 200, transition: "gated", input: "woke" } };
  await Promise.all(ids.map((id) => clientOf("n1").run("do", { alarms }, id)));
  await cluster.sleep(210);
  await cluster.stop("n1");
  await cluster.start("n1");
  await waitForFailureCount(ids.length);
  // The failure count must also be rebuilt from the store after a restart.
  await cluster.stop("n2");
  await cluster.start("n2");
  await waitForFailureCount(ids.length);
  const failures = await clientOf("n3").list();
  expect(failures.map(({ count }) => count)).toEqual(ids.map(() => 1));
  await Promise.all(ids.map((id) => clientOf("n2").run("note", "open", id)));
  const retries = await Promise.all(
    failures.flatMap(({ failureId }) => names.map((name) => clientOf(name).retry(failureId))),
  );
  expect(retries.filter(Boolean)).toHaveLength(ids.length);
  await waitForFailureCount(0);
  await cluster.waitUntil(() => names.every((name) => cluster.node(name).alarms.size === 0));
  expect(await Promise.all(ids.map((id) => clientOf("n1").state(id)))).toEqual(ids.map(() => ["open", "woke"]));
});

it("an instance whose alarms keep failing under new names has a bounded number of failures", async () => {
  const cluster = await VirtualCluster.of(["n1"], { optionsOf });
  const { run, list } = createTestClient(cluster.node("n1"));
  for (let index = 0; index < 130; index++)
    await run("do", { alarms: { [`alarm-${index}`]: dueAlarm("gated", index) } });
  await run("note", "end");
  const failures = await list();
  expect(failures.length).toBeLessThanOrEqual(102);
  expect(failures.reduce((sum, { count }) => sum + count, 0)).toBe(130);
});

it("a failure can be retried in a cluster that was restored from its registers", async () => {
  const cluster = await VirtualCluster.of(["n1"], { optionsOf });
  const { run, firstId, soon } = createTestClient(cluster.node("n1"));
  await run("do", { alarms: { wake: dueAlarm("gated", "woke") } });
  await run("note", "open");
  const all = { ...withPrefix("failure/"), end: "n", entriesMax: 10, bytesMax: 10_000 };
  const { entries } = await cluster.node("n1").replica().list(all, soon());
  const restore = entries.map(({ key, current: { payload, version, tag } }) => ({ key, payload, version, tag }));
  const restored = await VirtualCluster.of(["r1"], { optionsOf, restore });
  await restored.waitUntil(() => restored.node("r1").failureIndex.counts.alarm === 1);
  const { retry, state } = createTestClient(restored.node("r1"));
  expect(await retry(await firstId())).toBe(true);
  await restored.waitUntil(async () => JSON.stringify(await state()) === '["open","woke"]');
});

describe("R35: a failure is stored in one transaction", () => {
  async function start(valueBytesMax: number) {
    const cluster = await VirtualCluster.of(["n1"], { optionsOf: () => ({ ...optionsOf(), valueBytesMax }) });
    const node = cluster.node("n1");
    const calls = createTestClient(node);
    const transact = vi.spyOn(node.replica(), "transact");
    const hasCommitted = (): boolean => transact.mock.settledResults.at(-1)?.type === "fulfilled";
    const waitForFailures = (count: number) =>
      cluster.waitUntil(async () => (await calls.list()).length === count && hasCommitted());
    return { ...calls, failed: waitForFailures };
  }

  it("stores, retries and discards a failure that is larger than the value limit", async () => {
    const { run, failed: waitForFailures, list, pending, retry, discard, firstId } = await start(1_024);
    const input = "€".repeat(60_000);
    const send = [1, 2].map(() => ({ machine: "job", id: "b", transition: "crash" }));
    await run("do", { send }, "sender");
    await run("do", { alarms: { wake: dueAlarm("gated", input) } });
    await waitForFailures(3);
    expect(await list({ kind: "alarm" })).toMatchObject([{ work: { alarm: { input: JSON.stringify(input) } } }]);
    expect([await pending(), await pending("sender")]).toMatchObject([{ alarms: [] }, { messages: [] }]);
    expect(await retry(await firstId())).toBe(true);
    await waitForFailures(3);
    expect(await discard(await firstId())).toBe(true);
  });

  it("stores and retries a failure of an instance whose state has the maximum size", async () => {
    const valueBytesMax = 2 * 1024 * 1024;
    const { run, failed: waitForFailures, pending, retry, firstId } = await start(valueBytesMax);
    await run("do", {
      state: ["x".repeat(valueBytesMax - 4)],
      alarms: { wake: dueAlarm("gated", "€".repeat(60_000)) },
    });
    await waitForFailures(1);
    expect((await pending()).alarms).toEqual([]);
    expect(await retry(await firstId())).toBe(true);
  });
});
