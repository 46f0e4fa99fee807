import { deleteChange, putChange } from "@quorate/machine";
import { describe, expect, it, vi } from "vitest";
import { type Cost, costOfRead, costOfWrite, overheadOf, requestBytes } from "../store/admission/cost.ts";
import { busyLanes, laneOf, planWith } from "../store/admission/gate.test-support.ts";
import type { LaneName } from "../store/admission/gate.ts";
import { Permit } from "../store/admission/lane.ts";
import { type MemoryPlan, planMemory } from "../store/admission/plan.ts";
import { anyUser } from "../store/auth/context.ts";
import { deadlineExceededError, localIndex } from "../store/base/context.ts";
import { VirtualCluster } from "../testing/virtual-cluster.test-support.ts";
import type { Operation } from "./operation.ts";
import { put, txn } from "./operations/kv.ts";
import { list as listLeases } from "./operations/leases.ts";
import { Pipeline } from "./pipeline.ts";

const small = costOfRead(["kv/k"]);
const smallBytes = overheadOf(small);
const refused = { reason: "OVERLOADED", outcome: "not-applied", metadata: { retryAfterMs: "250" } };
const times = <Item>(count: number, make: (index: number) => Item): Item[] =>
  Array.from({ length: count }, (_, index) => make(index));

interface Request {
  readonly lane?: LaneName;
  readonly cost?: Cost;
  readonly timeoutMs?: number;
  readonly work?: () => Promise<unknown>;
}

/** Starts a node on which each request takes 100 ms by default. */
async function start(memory: MemoryPlan = planWith({ keys: 20 * smallBytes, machines: 20 * smallBytes })) {
  const cluster = await VirtualCluster.of(["a"], { optionsOf: () => ({ memory }) });
  const node = cluster.node("a");
  const pipeline = new Pipeline(node);
  const running = { now: 0, peak: 0, started: 0 };
  const invoke = <Input, Output>(operation: Operation<Input, Output>, input: Input, timeoutMs = 5_000) =>
    pipeline.invoke(node, operation, input, {
      name: "test",
      deadline: cluster.now() + timeoutMs,
      isClosed: () => false,
    });
  const call = ({ lane = "keys", cost = small, timeoutMs, work = () => cluster.sleep(100) }: Request = {}) => {
    const run = async (): Promise<void> => {
      running.started++;
      running.peak = Math.max(running.peak, ++running.now);
      await work().finally(() => running.now--);
    };
    return invoke({ permission: () => anyUser, lane, cost: () => cost, run }, undefined, timeoutMs);
  };
  const timeOf = async (request: Request): Promise<number> => {
    const startedAt = cluster.now();
    await call(request);
    return cluster.now() - startedAt;
  };
  return { cluster, node, invoke, call, timeOf, running };
}

describe("R89: a lane", () => {
  it("runs as many requests as its memory holds, and the others later", async () => {
    const { node, call, running } = await start();
    await Promise.all(times(22, () => call()));
    expect([running.peak, running.started, busyLanes(node)]).toEqual([20, 22, []]);
  });

  it("refuses a request at once if its queue is full, and never runs it", async () => {
    const { cluster, call, running } = await start();
    const calls = times(25, () => call());
    const startedAt = cluster.now();
    await expect(call()).rejects.toMatchObject(refused);
    expect(cluster.now()).toBe(startedAt);
    await Promise.all(calls);
    await cluster.sleep(5_000);
    expect(running.started).toBe(25);
  });

  it("refuses a request that has waited for half of its time, and one that would, at once", async () => {
    const { cluster, node, call, running } = await start();
    const calls = times(20, () => call({ work: () => cluster.sleep(1_000) }));
    await expect(call({ timeoutMs: 300 })).rejects.toMatchObject(refused);
    calls.push(call());
    await cluster.sleep(200);
    const startedAt = cluster.now();
    await expect(call({ timeoutMs: 300 })).rejects.toMatchObject(refused);
    expect(cluster.now()).toBe(startedAt);
    await Promise.all(calls);
    expect([running.started, laneOf(node, "keys").refused]).toEqual([21, 2]);
  });

  it("refuses every request while it sheds load and the event loop is behind", async () => {
    const { cluster, node, call } = await start();
    await Promise.allSettled(times(30, () => call()));
    const now = cluster.now();
    const clock = vi.spyOn(node.clock, "now").mockReturnValue(now);
    const early = call();
    clock.mockReturnValue(now + 300);
    const late = call();
    clock.mockRestore();
    await expect(late).rejects.toMatchObject(refused);
    await early;
  });

  it("refuses a request that could not finish in time while it sheds load, although it has room", async () => {
    const { cluster, call, running } = await start();
    const work = () => cluster.sleep(400);
    await Promise.allSettled(times(30, () => call({ work })));
    const started = running.started;
    const onIdleLane = call({ timeoutMs: 500 });
    await expect(call({ work, timeoutMs: 500 })).rejects.toMatchObject(refused);
    await Promise.all([onIdleLane, call({ work, timeoutMs: 1_000 })]);
    expect(running.started).toBe(started + 2);
  });

  it("refuses the headers of calls beyond its memory before their messages arrive, and more while it sheds load", async () => {
    const { cluster, node } = await start(planWith({ keys: 500 * requestBytes }));
    const countAccepted = () => times(1_000, () => node.gate.announce("keys")).filter((refusal) => !refusal).length;
    expect(countAccepted()).toBe(500);
    await cluster.sleep(1);
    expect(countAccepted()).toBe(171);
  });

  it("ends the hold on a sender if its waiting request is failed as overdue", async () => {
    const { node, call } = await start(planWith({ keys: 1 }));
    const [pipeline, resume] = [new Pipeline(node), vi.fn<() => void>()];
    const first = call();
    const held = {
      name: "held",
      deadline: Infinity,
      isClosed: () => false,
      holdBack: () => resume,
      resolve() {},
      reject() {},
    };
    pipeline.start(node, put, { key: "k", value: new Uint8Array() }, held);
    pipeline.abandon(() => true);
    expect(resume).toHaveBeenCalledOnce();
    await first;
  });

  it("keeps the memory of a request that has timed out for a second, because its round continues", async () => {
    const { cluster, node, call } = await start();
    const work = () => cluster.sleep(20).then(() => Promise.reject(deadlineExceededError()));
    await expect(call({ timeoutMs: 20, work })).rejects.toMatchObject({ outcome: "unknown" });
    expect(laneOf(node, "keys").bytes).toBe(smallBytes);
    await cluster.sleep(1_100);
    expect(busyLanes(node)).toEqual([]);
  });

  it.each([
    ["a renewal", "keys", "control"],
    ["a request for a key (R30)", "machines", "keys"],
  ] as const)("does not delay %s while another lane is full", async (_, busy, lane) => {
    const { cluster, call, timeOf } = await start();
    const calls = times(22, () => call({ lane: busy, work: () => cluster.sleep(1_000) }));
    expect(await timeOf({ lane })).toBe(100);
    await Promise.all(calls);
  });

  it("does not delay a small request behind large ones", async () => {
    const { call, timeOf, running } = await start(planWith({ largeKeys: 2 ** 20 }));
    const calls = times(5, (index) => call({ cost: costOfWrite([`kv/${index}`], 100_000) }));
    expect(await timeOf({})).toBe(100);
    await Promise.all(calls);
    expect(running.peak).toBe(2);
  });
});

describe("R89: a node whose work takes 1 ms each, in order", () => {
  it.each([2, 5, 20])("keeps its throughput at %i times that load, and recovers at once", async (factor) => {
    const { cluster, timeOf } = await start(planWith({}));
    let freeAt = 0;
    const work = () => cluster.sleep((freeAt = Math.max(freeAt, cluster.now()) + 1) - cluster.now());
    const ends: Promise<string>[] = [];
    const outcomeOf = async (): Promise<string> => ((await timeOf({ work })) < 5_000 ? "served" : "late");
    let renewalMs = 0;
    for (let tick = 0; tick < 50; tick++) {
      ends.push(...times(100 * factor, () => outcomeOf().catch(({ outcome }: { outcome: string }) => outcome)));
      ends.push(timeOf({ lane: "control", work }).then((ms) => String((renewalMs = Math.max(renewalMs, ms)))));
      await cluster.sleep(100);
    }
    await cluster.sleep(300);
    expect(await timeOf({ work })).toBeLessThan(200);
    const counts = Object.groupBy(await Promise.all(ends), (outcome) => outcome);
    expect([counts["late"], counts["unknown"]]).toEqual([undefined, undefined]);
    expect(counts["served"]?.length).toBeGreaterThan(4_500);
    expect(renewalMs).toBeLessThan(600);
  });

  it("serves a burst that it can finish in time without a refusal", async () => {
    const { cluster, call, running } = await start(planWith({}));
    let freeAt = 0;
    const work = () => cluster.sleep((freeAt = Math.max(freeAt, cluster.now()) + 1) - cluster.now());
    await Promise.all(times(2_000, () => call({ work })));
    expect(running.started).toBe(2_000);
  });
});

it("does not wait for its lane to empty before it runs a request that is wider than the window", async () => {
  const { cluster, call, timeOf } = await start(planWith({}));
  const slow = call({ work: () => cluster.sleep(2_000) });
  expect(await timeOf({ cost: costOfWrite([], 0, 4_096) })).toBe(100);
  await slow;
});

it("runs thousands of requests at a time if they are slow without queueing, as between regions", async () => {
  const { cluster, call, running } = await start(planWith({}));
  await Promise.all(times(6_000, () => call({ work: () => cluster.sleep(200) })));
  expect(running.peak).toBeGreaterThan(2_000);
});

it.each([true, false])(
  "R89: applies the writes of a key in order, whatever their sizes (cached: %s)",
  async (isCached) => {
    const { node, invoke } = await start(planWith({ largeKeys: 2 ** 20, unmeasured: 2 ** 10 }));
    const write = (key: string, bytes: number) => invoke(put, { key, value: new Uint8Array(bytes) });
    await write("first", 100_000);
    if (!isCached) vi.spyOn(node.replica().internal, "sizeAtHand").mockReturnValue(undefined);
    const others = times(3, (index) => write(`other${index}`, 100_000));
    const results = await Promise.all([1, 100_000, 1, 1, 100_000, 1].map((bytes) => write("k", bytes)));
    await Promise.all(others);
    expect([results.map(({ version }) => version), busyLanes(node)]).toEqual([[1, 2, 3, 4, 5, 6], []]);
  },
);

it("R89: rejects a transaction whose stored values exceed the node's memory, before it reads them", async () => {
  const { node, invoke } = await start(planWith({}, { requestValuesBytes: 250_000 }));
  const keys = ["a", "b", "c"];
  for (const key of keys) await invoke(put, { key, value: new Uint8Array(100_000) });
  const read = vi.spyOn(node.replica().internal, "readWithoutLocks");
  const get = (count: number) => {
    const success = keys.slice(0, count).map((key) => ({ kind: "get", key }) as const);
    return invoke(txn, { compare: [], success, failure: [], preview: false });
  };
  await expect(get(3)).rejects.toMatchObject({ reason: "VALUE_TOO_LARGE", outcome: "not-applied" });
  expect([read.mock.calls, busyLanes(node)]).toEqual([[], []]);
  expect((await get(2)).results).toHaveLength(2);
});

it("R89: rejects a transaction whose own values exceed the node's memory, but not a single large value", async () => {
  const { node, invoke } = await start(planMemory({ memoryBytes: 128 * 2 ** 20 }));
  const write = (...sizes: number[]) => {
    const success = sizes.map((size, at) => ({ kind: "put", key: `k${at}`, value: new Uint8Array(size) }) as const);
    return invoke(txn, { compare: [], success, failure: [], preview: false });
  };
  await expect(write(700_000, 700_000)).rejects.toMatchObject({ reason: "VALUE_TOO_LARGE", outcome: "not-applied" });
  expect(busyLanes(node)).toEqual([]);
  expect((await write(2 ** 20, 200_000)).results).toHaveLength(2);
});

describe("R89: the elements of a request count", () => {
  const input = { claims: times(1_000, () => ({})) };

  it("in its lane", async () => {
    const { node, invoke } = await start();
    const run = async () => laneOf(node, "control").bytes;
    expect(await invoke({ permission: () => anyUser, lane: "control", run }, input)).toBeGreaterThan(250_000);
  });

  it("while it waits for an event", async () => {
    const { node, invoke } = await start();
    const usedBytes = async () => node.heap.usages[0]?.bytes;
    expect(await invoke({ permission: () => anyUser, blocks: true, run: usedBytes }, input)).toBeGreaterThan(250_000);
    expect(await usedBytes()).toBe(0);
  });
});

it("rejects a cursor of a lease list that is longer than a key", async () => {
  const { invoke } = await start();
  await expect(invoke(listLeases, { after: "x".repeat(5_000), limit: 0 })).rejects.toThrow("after must be at most");
});

it("R89: refuses a transaction as overloaded, not as too large, if the sizes of its keys are not read in time", async () => {
  const { node, invoke } = await start(planWith({ unmeasured: 2 ** 10 }, { requestValuesBytes: 250_000 }));
  await invoke(put, { key: "large", value: new Uint8Array(100_000) });
  vi.spyOn(node.replica().internal, "sizeAtHand").mockReturnValue(undefined);
  vi.spyOn(localIndex(node), "load").mockReturnValue(new Promise(() => {}));
  const success = ["a", "b", "c"].map((key) => ({ kind: "get", key }) as const);
  await expect(invoke(txn, { compare: [], success, failure: [], preview: false })).rejects.toMatchObject(refused);
});

it("R89: rejects a read of too many large values as too large, although a slow disk cannot read all in time", async () => {
  const { cluster, node, invoke } = await start(planWith({ unmeasured: 2 ** 10 }, { requestValuesBytes: 2_000_000 }));
  await invoke(put, { key: "large", value: new Uint8Array(100_000) });
  vi.spyOn(node.replica().internal, "sizeAtHand").mockReturnValue(undefined);
  const current = { payload: new Uint8Array(100_000), revision: "", version: 1 };
  const load = vi.spyOn(localIndex(node), "load").mockImplementation(() => cluster.sleep(150).then(() => [current]));
  const success = times(128, (key) => ({ kind: "get", key: `${key}` }) as const);
  await expect(invoke(txn, { compare: [], success, failure: [], preview: false })).rejects.toMatchObject({
    reason: "VALUE_TOO_LARGE",
  });
  expect([load.mock.calls.length, busyLanes(node)]).toEqual([21, []]);
});

it("R89: a lane that is full for lack of a quorum says so, and reports no overload", async () => {
  const memory = planWith({ keys: 20 * smallBytes });
  const cluster = await VirtualCluster.of(["a", "b", "c"], { optionsOf: () => ({ memory }) });
  await Promise.all([cluster.stop("b"), cluster.stop("c")]);
  const [node, deadline] = [cluster.node("a"), cluster.now() + 8_000];
  const write = (key: number) =>
    new Pipeline(node)
      .invoke(node, put, { key: `${key}`, value: new Uint8Array(1) }, { name: "put", deadline, isClosed: () => false })
      .catch(({ reason, outcome }) => `${reason} ${outcome}`);
  const running = times(10, write);
  await cluster.sleep(2_500);
  const ends = await Promise.all([...running, ...times(100, write)]);
  expect([new Set(ends), laneOf(node, "keys").refused]).toEqual([new Set(["NO_QUORUM not-applied"]), 0]);
});

it("R89: a full lane reports overload while only a minority is down", async () => {
  const cluster = await VirtualCluster.of(["a", "b", "c"]);
  const node = cluster.node("a");
  await cluster.stop("c");
  // The collection of a tombstone waits for all members.
  await node.replica().change("kv/k", putChange(new Uint8Array(1)), cluster.now() + 1_000);
  await node.replica().change("kv/k", deleteChange(), cluster.now() + 1_000);
  const reasons = new Set<string>();
  for (let step = 0; step < 300; step++)
    reasons.add(await cluster.sleep(100).then(() => node.gate.refuseMessage().reason));
  expect([...reasons]).toEqual(["OVERLOADED"]);
});

describe("R89: unsent responses beyond their limit", () => {
  const large = { cost: costOfWrite(["kv/k"], 100_000) };

  it("delay large requests, but not small ones", async () => {
    const { cluster, node, timeOf } = await start(planWith({ sending: 100_000 }));
    const onSent = node.gate.responses.open(() => {}).add(100_000);
    void cluster.sleep(500).then(onSent);
    expect(await Promise.all([timeOf(large), timeOf({})])).toEqual([600, 100]);
  });

  it("end the call of a client that has stopped reading, but not that of a slow one", async () => {
    const { cluster, node } = await start(planWith({ sending: 100_000 }));
    const aborted: string[] = [];
    const open = (name: string) => node.gate.responses.open(() => aborted.push(name));
    const [stalled, slow] = [open("stalled"), open("slow")];
    stalled.add(100_000);
    for (const onSent of times(10, () => slow.add(100_000))) await cluster.sleep(4_000).then(onSent);
    expect([aborted, busyLanes(node)]).toEqual([["stalled"], []]);
  });

  it("do not end a call at 2 Mbit/s, whose transport takes 1.4 MB at a time", async () => {
    const { cluster, node } = await start(planWith({ sending: 100_000 }));
    const abort = vi.fn<() => void>();
    const unsent = node.gate.responses.open(abort);
    unsent.add(7_000_000);
    for (let step = 0; step < 5; step++) {
      unsent.progress(1_400_000);
      await cluster.sleep(5_600);
    }
    expect(abort).not.toHaveBeenCalled();
    await cluster.sleep(15_000);
    expect(abort).toHaveBeenCalledOnce();
  });
});

it("admits the large message of a heartbeat while there is no memory for others, within a bounded reserve", async () => {
  const { node } = await start(planWith({ receiving: 800_000 }));
  node.gate.retain(800_000);
  const isAdmitted = (lane: LaneName): boolean => {
    const decide = vi.fn<() => void>();
    node.gate.receive(new Permit(Infinity, decide), lane, 100_000);
    return decide.mock.calls.length > 0;
  };
  expect((["keys", "control", "control"] as const).map(isAdmitted)).toEqual([false, true, false]);
});
