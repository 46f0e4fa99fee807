import { defineMachine } from "@quorate/machine";
import { services } from "@quorate/protos/codecs";
import { describe, expect, it, vi } from "vitest";
import { z } from "zod";
import { planWith } from "../../store/admission/gate.test-support.ts";
import { execute, readState } from "./execute.ts";
import { inlineMachines } from "../transitions/inline.ts";
import { deleteState } from "../../api/operations/machines.ts";
import { Pipeline } from "../../api/pipeline.ts";
import { callUnary } from "../../cluster/standby/unary.ts";
import { StandbyCluster } from "../../testing/standby-cluster.test-support.ts";

const stateBytes = 100_000;
/** Enough for the copies of two large registers. */
const laneBytes = 18 * stateBytes;
const memory = planWith({ largeKeys: laneBytes, largeMachines: laneBytes, unmeasured: 20 * stateBytes });
const ids = Array.from({ length: 24 }, (_, index) => `d${index}`);

const callBy = (deadline: number) => ({ name: "test", deadline, isClosed: () => false });

const doc = defineMachine({
  name: "doc",
  initial: { text: "", ticks: 0 },
  transitions: {
    create: { input: z.any(), apply: (_, work) => ({ ...work, state: { text: "x".repeat(stateBytes), ticks: 0 } }) },
    notify: {
      input: z.array(z.string()),
      apply: (state, to) => ({ state, send: to.map((id) => ({ machine: "doc", id, transition: "tick" })) }),
    },
    tick: { apply: (state) => ({ state: { ...state, ticks: state.ticks + 1 } }) },
  },
});

/** Starts a voter whose rounds on the large registers take 50 ms, and records how many are in use at once. */
async function start(isCached: boolean, work: object = {}) {
  const optionsOf = () => ({
    machines: inlineMachines([doc]),
    valueBytesMax: 2.4 * stateBytes,
    memory,
  });
  const nodes = await StandbyCluster.of(["a"], { optionsOf });
  const [{ cluster }, node] = [nodes, nodes.node("a")];
  const run = (id: string, transition: string, input?: object) =>
    execute(node, { machine: "doc", id, transition, input }, node.clock.now() + 5_000);
  for (const id of ids) await run(id, "create", work);
  const [replica, inUse, peak] = [node.replica(), new Set<string>(), { count: 0 }];
  const track = async <Result>(keys: readonly string[], task: () => Promise<Result>): Promise<Result> => {
    const large = keys.filter((key) => /\/d\d+$/.test(key));
    for (const key of large) inUse.add(key);
    peak.count = Math.max(peak.count, inUse.size);
    if (large.length > 0) await cluster.sleep(50);
    return await task().finally(() => large.map((key) => inUse.delete(key)));
  };
  const [change, transact] = [replica.change.bind(replica), replica.transact.bind(replica)];
  vi.spyOn(replica, "change").mockImplementation((key, ...rest) => track([key], () => change(key, ...rest)));
  vi.spyOn(replica, "transact").mockImplementation((keys, ...rest) => track(keys, () => transact(keys, ...rest)));
  if (!isCached) vi.spyOn(replica.internal, "sizeAtHand").mockReturnValue(undefined);
  const call = <Request, Response>(method: Parameters<typeof callUnary<Request, Response>>[1], request: object) =>
    callUnary(nodes.connectionTo("a"), method, request as Request, 60_000, {}).response;
  const ticksOf = async (id: string) => ((await readState(node, "doc", id, Infinity)).state as { ticks: number }).ticks;
  const waitForTicks = () => cluster.waitUntil(async () => (await Promise.all(ids.map(ticksOf))).every((n) => n === 1));
  return { cluster, node, run, call, peak, waitForTicks };
}

describe.each([true, false])("R47: work on large registers (cached: %s) stays within its lane", (isCached) => {
  /** The lane for registers of unknown size has room for one more. */
  const requestsMax = isCached ? 2 : 3;

  it("when their alarms are due together", async () => {
    const { peak, waitForTicks } = await start(isCached, { alarms: { next: { afterMs: 2_000, transition: "tick" } } });
    await waitForTicks();
    expect(peak.count).toBe(2);
  });

  it.each(["one sender", "separate senders"])("when each receives a message from %s", async (from) => {
    const { run, peak, waitForTicks } = await start(isCached);
    if (from === "one sender") await run("sender", "notify", ids);
    else await Promise.all(ids.map((id) => run(`sender of ${id}`, "notify", [id])));
    await waitForTicks();
    expect(peak.count).toBeLessThanOrEqual(2);
  });

  it("when clients call all of them, and a small one does not wait", async () => {
    const { cluster, call, peak, waitForTicks } = await start(isCached);
    const tick = (id: string) => call(services.Machine.Execute, { machine: "doc", id, transition: "tick" });
    const ticks = Promise.all(ids.map(tick));
    const beganAt = cluster.now();
    await tick("small");
    expect(cluster.now() - beganAt).toBeLessThan(50);
    await ticks;
    await waitForTicks();
    expect(peak.count).toBe(requestsMax);
  });

  it("when a worker claims and completes their effects", async () => {
    const { call, peak, waitForTicks } = await start(isCached, { effects: { one: { type: "mail", onDone: "tick" } } });
    const { effects } = await call(services.Effect.Poll, {
      machine: "doc",
      types: ["mail"],
      limit: 100,
      waitMs: 5_000,
    });
    await Promise.all(effects.map((effect) => call(services.Effect.Complete, { ...effect, machine: "doc" })));
    await waitForTicks();
    expect(peak.count).toBe(requestsMax);
  });

  it("when small values replace them", async () => {
    const { call, peak } = await start(isCached);
    await Promise.all(ids.map((key) => call(services.KV.Put, { key, value: Buffer.alloc(stateBytes) })));
    peak.count = 0;
    await Promise.all(ids.map((key) => call(services.KV.Put, { key, value: Buffer.alloc(1) })));
    expect(peak.count).toBe(requestsMax);
  });

  it.each(["expire", "are deleted"])("when keys %s", async (how) => {
    const { cluster, node, call, peak } = await start(isCached);
    const value = Buffer.alloc(stateBytes);
    const ttl = how === "expire" ? { ttlMs: 5_000 } : {};
    await Promise.all(ids.map((key) => call(services.KV.Write, { key, value, ...ttl })));
    peak.count = 0;
    if (how === "are deleted") await Promise.all(ids.map((key) => call(services.KV.Delete, { key })));
    const read = (key: string) => node.replica().read(`kv/${key}`, Infinity);
    await cluster.waitUntil(async () => (await Promise.all(ids.map(read))).every((each) => each === undefined));
    expect(peak.count).toBe(how === "expire" ? 2 : requestsMax);
  });
});

it("requests on one large register share its memory, but yield it when another waits", async () => {
  const { cluster, node } = await start(true);
  const [pipeline, started] = [new Pipeline(node), [] as string[]];
  const use = (id: string, ms: number) => {
    const run = () => (started.push(id), cluster.sleep(ms));
    return pipeline.invoke(node, { ...deleteState, run }, { machine: "doc", id }, callBy(Infinity));
  };
  const first = [use("d0", 100), use("d0", 100), use("d0", 100), use("d1", 1_000), use("d2", 100)];
  await cluster.sleep(50);
  expect(started).toEqual(["d0", "d0", "d0", "d1"]);
  await Promise.all([...first, use("d0", 100)]);
  expect(started.slice(4)).toEqual(["d2", "d0"]);
});

it("deletions and expiries do not wait for slow transitions", async () => {
  const { cluster, node, call } = await start(true);
  const value = Buffer.alloc(stateBytes);
  const { id: lease } = await call(services.Lease.Grant, { ttlMs: 5_000 });
  const options = { deleted: {}, expiring: { ttlMs: 5_000 }, leased: { lease } };
  for (const [key, option] of Object.entries(options)) await call(services.KV.Write, { key, value, ...option });
  let isOver = false;
  const slow = node.gate.runMeasured("machines", laneBytes, undefined, () => cluster.sleep(60_000));
  void slow.then(() => (isOver = true));
  await call(services.KV.Delete, { key: "deleted" });
  for (const key of Object.keys(options))
    await cluster.waitUntil(async () => (await node.replica().read(`kv/${key}`, Infinity)) === undefined);
  expect(isOver).toBe(false);
  await slow;
});

it("a lease expires during a backlog of other expiries", async () => {
  const { cluster, node, call } = await start(true);
  const { id: lease } = await call(services.Lease.Grant, { ttlMs: 5_000 });
  await call(services.KV.Write, { key: "leased", value: Buffer.alloc(stateBytes), lease });
  let done = 0;
  const keepBusy = async (): Promise<void> => {
    while (done < 12)
      await node.gate.runMeasured("keys", laneBytes, undefined, () => cluster.sleep(4_000).then(() => done++));
  };
  const backlog = Promise.all([keepBusy(), keepBusy()]);
  await cluster.waitUntil(async () => (await node.replica().read("kv/leased", Infinity)) === undefined);
  expect(done).toBeLessThan(6);
  await backlog;
});

it("a request waits for at most one task of a backlog, and is not applied if it waits for too long", async () => {
  const { cluster, node } = await start(true);
  let done = 0;
  const work = () => cluster.sleep(1_000).then(() => done++);
  const backlog = ids.map(() => node.gate.runMeasured("machines", laneBytes, undefined, work));
  await cluster.sleep(10);
  const request = (ms: number) =>
    node.gate.run("machines", ["machine/doc/d0"], node.clock.now() + ms / 2, async () => done);
  await expect(request(200)).rejects.toMatchObject({ reason: "OVERLOADED", outcome: "not-applied" });
  expect(await request(10_000)).toBe(2);
  await Promise.all(backlog);
});
