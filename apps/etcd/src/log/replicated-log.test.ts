import { sleep } from "@quorate/primitives";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import type { LogSizes } from "./api.ts";
import { totalBytes } from "./format.ts";
import { type CounterLog, TestLogs, clientError, settle } from "./logs.test-support.ts";
import { Storage, defaultSizes } from "./storage.ts";
import { timers } from "./timing.ts";
import { Turns } from "./turns.ts";
import { distancePeriodMs } from "./writer-distance.ts";

let logs: TestLogs;
let a: CounterLog;
let b: CounterLog;

const submit = (log: CounterLog, command: string): Promise<number> => log.submit(Buffer.from(command));

async function repeat(log: CounterLog, count: number, command: (index: number) => string): Promise<number[]> {
  const results: number[] = [];
  for (let index = 0; index < count; index++) results.push(await submit(log, command(index)));
  return results;
}

async function start(sizes: LogSizes): Promise<void> {
  logs = new TestLogs(sizes);
  a = await settle(logs.open("a"));
  await settle(submit(a, "+first"));
  b = await settle(logs.open("b"));
}

const chunks = () => [...logs.entries].filter(([key]) => key.includes("segments"));
const storedRatio = () => totalBytes(chunks().map(([, { value }]) => value)) / a.machine.liveBytes;

beforeEach(async () => {
  vi.useFakeTimers();
  await start({ ringSize: 8, chunkBytes: 200, segmentBytes: 300 });
});

afterEach(async () => {
  await settle(logs.close());
  vi.useRealTimers();
});

it("orders concurrent commands through one writer", async () => {
  const results = await settle(Promise.all([a, b, b].map((log) => repeat(log, 30, () => "+n"))));
  expect(results.flat().toSorted((x, y) => x - y)).toEqual(Array.from({ length: 90 }, (_, index) => index + 1));
  expect([b.status.writerUrl, logs.errors]).toEqual(["a", []]);
});

it.each([
  ["small", "+n", 1],
  ["large", `+${"n".repeat(2_000)}`, 2],
])("a %s entry takes as few writes of the ring as keep its reads small", async (_, command, writesPerEntry) => {
  await settle(logs.close());
  await start({ ringSize: 16, chunkBytes: 10_000, segmentBytes: 100_000 });
  await settle(repeat(a, 40, () => command));
  let writes = 0;
  logs.intercept = (call, run) => {
    if (/ write .*\/ring\//.test(call)) writes++;
    return run();
  };
  await settle(repeat(a, 200, () => command));
  expect(writes / 200).toBeCloseTo(writesPerEntry, 0);
});

/** Delays each gateway's calls of the registers. Calls between the gateways take as long as those of the faster one. */
function setDistances(distancesMs: Readonly<Record<"a" | "b", number>>): void {
  logs.intercept = async (call, run) => {
    const { a: first, b: second } = distancesMs;
    await sleep(timers, call.includes(" peer ") ? Math.min(first, second) : call.startsWith("a") ? first : second);
    return await run();
  };
}

/** Writes through both gateways, and resolves with the results. */
async function writeThroughBoth(forMs: number): Promise<number[]> {
  const [results, endsAt] = [[] as number[], timers.now() + forMs];
  const write = async (log: CounterLog): Promise<void> => {
    while (timers.now() < endsAt) results.push(await submit(log, "+n"));
  };
  await settle(Promise.all([a, b].map(write)));
  return results.toSorted((x, y) => x - y);
}

it("a gateway near a majority replaces a busy writer that is far from one, once", async () => {
  await settle(logs.close());
  await start({ ringSize: 512, chunkBytes: 10_000, segmentBytes: 100_000 });
  setDistances({ a: 100, b: 20 });
  const results = await writeThroughBoth(4 * distancePeriodMs);
  expect([b.status.isWriter, b.status.writerChanges, logs.errors]).toEqual([true, 1, []]);
  expect(results).toEqual(results.map((_, index) => index + 1));
});

it("a learner does not replace a writer that is far from a majority", async () => {
  await settle(logs.close());
  await start({ ringSize: 512, chunkBytes: 10_000, segmentBytes: 100_000 });
  logs.learners.add("b");
  setDistances({ a: 100, b: 20 });
  await writeThroughBoth(4 * distancePeriodMs);
  expect([a.status.isWriter, b.status.writerChanges]).toEqual([true, 0]);
});

it.each([
  ["is about as far from a majority as the others", { a: 100, b: 60 }, 3 * distancePeriodMs],
  ["is on a local network", { a: 8, b: 0 }, 3 * distancePeriodMs],
  ["is slow for a short time", { a: 100, b: 20 }, 0.9 * distancePeriodMs],
])("the writer stays if it %s", async (_, distancesMs, forMs) => {
  await vi.advanceTimersByTimeAsync(2 * distancePeriodMs);
  setDistances(distancesMs);
  for (const endsAt = timers.now() + forMs; timers.now() < endsAt; await vi.advanceTimersByTimeAsync(500))
    await settle(submit(b, "+n"));
  expect([a.status.isWriter, b.status.writerChanges]).toEqual([true, 0]);
});

it("commands that arrive together at an idle writer share one entry", async () => {
  const { position } = a.status;
  await settle(Promise.all(["+x", "+y", "+z"].map((command) => submit(a, command))));
  expect(a.status.position).toBe(position + 1);
});

it("no gateway reads the ring during a steady stream of forwarded commands", async () => {
  await settle(repeat(b, 20, () => "+n"));
  const reads: string[] = [];
  logs.intercept = (call, run) => {
    if (/ get .*\/ring\//.test(call)) reads.push(call);
    return run();
  };
  expect(await settle(repeat(b, 200, () => "+n").then(() => [...reads]))).toEqual([]);
  await settle(b.sync());
  expect(reads).not.toEqual([]);
});

it("a forwarded command costs one write in the ring", async () => {
  await settle(repeat(b, 20, () => "+n"));
  let calls = 0;
  logs.intercept = (call, run) => {
    if (call.includes("/ring/")) calls++;
    return run();
  };
  expect(await settle(repeat(b, 200, () => "+n").then(() => calls))).toBe(200);
});

it("a sync does not share a read that started before it", async () => {
  logs.intercept = (call, run) =>
    call.startsWith("b ") ? run().then((result) => sleep(timers, 80).then(() => result)) : run();
  const early = b.sync();
  await settle(sleep(timers, 5).then(() => repeat(a, 2, () => "+n")));
  expect(await settle(b.sync().then(() => b.machine.values.get("n")))).toBe(2);
  await early;
});

it.each([1, 20])("a forwarded batch that arrives %i entries after a takeover is not applied again", async (entries) => {
  const release = logs.hold(/^b peer/);
  expect(await settle(submit(b, "+n"))).toBe(1);
  await settle(a.sync());
  logs.intercept = (call, run) => (call.includes(" peer ") ? Promise.reject(new Error("refused")) : run());
  await settle(repeat(a, entries, () => "+other"));
  release();
  await vi.advanceTimersByTimeAsync(100);
  expect(await settle(submit(a, "+n"))).toBe(2);
});

it.each([/^b peer/, /^a write log\/ring/])(
  "a command gets its result although responses are lost: %s",
  async (lost) => {
    logs.intercept = async (call, run) => {
      const result = await run();
      if (lost.test(call)) throw clientError("OUTCOME_UNKNOWN", "unknown");
      return result;
    };
    expect(await settle(repeat(b, 3, () => "+n"))).toEqual([1, 2, 3]);
  },
);

it("a write that is trimmed before it is confirmed has an unknown outcome", async () => {
  logs.intercept = async (call, run) => {
    if (call.startsWith("b peer")) return await run().then(() => Promise.reject(new Error("reset")));
    if (call.startsWith("b ")) await sleep(timers, 500);
    return await run();
  };
  const submitting = submit(b, "+n").catch((error: unknown) => error);
  await settle(repeat(a, 30, () => "+other"));
  logs.intercept = (_call, run) => run();
  expect(await settle(submitting)).toMatchObject({ outcome: "unknown" });
  expect(await settle(submit(a, "+n"))).toBe(2);
});

it("a forwarded write without a response has an unknown outcome, even if the takeover is rejected", async () => {
  logs.intercept = (call, run) => {
    if (call.startsWith("b peer")) return run().then(() => Promise.reject(new Error("reset")));
    return call.startsWith("b ") ? Promise.reject(clientError("NOSPACE")) : run();
  };
  await expect(settle(submit(b, "+n"))).rejects.toMatchObject({ outcome: "unknown" });
  expect(a.machine.values.get("n")).toBe(1);
});

it("a busy writer does not starve a gateway that cannot reach it", async () => {
  // A small ring would make the writer wait for checkpoints.
  await settle(logs.close());
  await start({ ringSize: 512, chunkBytes: 10_000, segmentBytes: 10_000 });
  logs.intercept = (call, run) => (call.includes(" peer ") ? Promise.reject(new Error("refused")) : run());
  await vi.advanceTimersByTimeAsync(300);
  const busy = repeat(a, 400, () => "+other");
  await vi.advanceTimersByTimeAsync(20);
  await settle(submit(b, "+n"));
  expect(a.machine.values.get("other")).toBeLessThan(200);
  await settle(busy);
});

/** Keeps `a` and `b` busy, and opens a gateway that is far from the registers. Matching calls fail. */
async function openDistantGateway(refused: RegExp | undefined, roundTripMs = 200, busyMs = 20_000) {
  await settle(logs.close());
  await start({ ringSize: 512, chunkBytes: 10_000, segmentBytes: 100_000 });
  const distant = await settle(logs.open("c"));
  logs.intercept = async (call, run) => {
    if (refused?.test(call) === true) throw clientError("UNAVAILABLE");
    const oneWayMs = /^c | peer c/.test(call) ? roundTripMs / 2 : 10;
    await sleep(timers, oneWayMs);
    try {
      return await run();
    } finally {
      await sleep(timers, oneWayMs);
    }
  };
  const endsAt = timers.now() + busyMs;
  const write = async (log: CounterLog): Promise<void> => {
    while (timers.now() < endsAt) await submit(log, "+other");
  };
  const busy = Promise.all([a, b].map(write));
  await vi.advanceTimersByTimeAsync(2_000);
  return { distant, busy };
}

it.each([
  ["the writer", 200, /^c peer a|^a peer c/],
  ["any other", 200, /^c peer| peer c/],
  ["any other", 300, /^c peer| peer c/],
  ["any other, nor they each other", 200, / peer /],
  ["any other, nor they each other", 300, / peer /],
])("busy gateways do not starve a distant one that cannot reach %s (%i ms)", async (_, ms, refused) => {
  const { distant, busy } = await openDistantGateway(refused, ms);
  expect(await settle(repeat(distant, 4, () => "+n"))).toEqual([1, 2, 3, 4]);
  await settle(busy);
});

it.each([170, 200, 210, 280, 300])("gateways that race each other leave turns to a distant one (%i ms)", async (ms) => {
  const { distant, busy } = await openDistantGateway(/ peer /, ms, 60_000);
  expect((await settle(repeat(distant, 20, () => "+n"))).at(-1)).toBe(20);
  await settle(busy);
});

it("a distant gateway can take over from a busy writer, and then withdraws its request", async () => {
  const { distant, busy } = await openDistantGateway(undefined);
  await settle(distant.withoutForwarding(() => submit(distant, "+n")));
  expect(distant.status.isWriter).toBe(true);
  await vi.advanceTimersByTimeAsync(200);
  expect(logs.entries.has("log/turn")).toBe(false);
  await settle(busy);
});

it("a gateway that closes withdraws its request for a turn", async () => {
  const { distant, busy } = await openDistantGateway(/^c peer/);
  const outcome = submit(distant, "+n").catch(String);
  for (let ms = 0; ms < 5_000 && !logs.entries.has("log/turn"); ms += 10) await vi.advanceTimersByTimeAsync(10);
  await vi.advanceTimersByTimeAsync(110);
  expect(logs.entries.has("log/turn")).toBe(true);
  await settle(distant.close());
  expect([logs.entries.has("log/turn"), await outcome]).toEqual([false, "Error: the log is closed"]);
  await settle(busy);
});

it("a gateway that keeps losing does not replace a newer request for a turn", async () => {
  const storage = new Storage(logs.createClient("c"), "log/", defaultSizes, undefined);
  const [near, distant] = [new Turns("near", storage), new Turns("distant", storage)];
  await settle(distant.recordLoss());
  await vi.advanceTimersByTimeAsync(600);
  for (const turns of [near, near, distant, near, near, near, near]) await settle(turns.recordLoss());
  await settle(near.close());
  expect(await settle(storage.readTurn())).toMatchObject({ requester: "distant" });
});

it("two distant gateways do not keep replacing each other's request for a turn", async () => {
  const storage = new Storage(logs.createClient("c"), "log/", defaultSizes, undefined);
  const [first, second] = [new Turns("first", storage), new Turns("second", storage)];
  for (const turns of [first, second]) await settle(turns.recordLoss());
  await vi.advanceTimersByTimeAsync(600);
  for (const turns of [first, second, first, first]) await settle(turns.recordLoss());
  expect(await settle(storage.readTurn())).toMatchObject({ requester: "second" });
});

it.each([
  ["a gateway that has died", "gone"],
  ["no gateway", ""],
])("a request for a turn by %s delays the writes only once", async (_, requester) => {
  const pauseMs = 1_000;
  await settle(logs.close());
  await start({ ringSize: 4_096, chunkBytes: 10_000, segmentBytes: 100_000 });
  logs.entries.set("log/turn", { value: Buffer.from(requester), revision: "0", version: 1 });
  const pauses: number[] = [];
  const write = async (log: CounterLog): Promise<void> => {
    for (let count = 0; count < 300; count++) {
      const startedAt = timers.now();
      await submit(log, "+n");
      pauses.push(timers.now() - startedAt);
    }
  };
  await settle(write(a).then(() => b.withoutForwarding(() => write(b))));
  expect(pauses.filter((ms) => ms >= pauseMs)).toHaveLength(1);
  expect(Math.max(...pauses)).toBeLessThan(pauseMs + 100);
});

it.each([1, 300])("a writer that returns after %i entries of another needs one call per entry", async (absence) => {
  await settle(logs.close());
  await start({ ringSize: 256, chunkBytes: 10_000, segmentBytes: 100_000 });
  await settle(repeat(a, 400, () => "+n"));
  await settle(b.withoutForwarding(() => repeat(b, absence, () => "+n")));
  await vi.advanceTimersByTimeAsync(1_000);
  await settle(a.withoutForwarding(() => submit(a, "+n")));
  await vi.advanceTimersByTimeAsync(1_000);
  const durations = new Set<number>();
  const write = async (): Promise<void> => {
    for (let count = 0; count < 300; count++) {
      const startedAt = timers.now();
      await submit(a, "+n");
      durations.add(timers.now() - startedAt);
    }
  };
  await settle(write());
  expect(Math.max(...durations)).toBeLessThan(4);
});

it("a lagging gateway reads only the segments that it missed", async () => {
  const { machine } = b;
  const release = logs.hold(/^b /);
  await settle(repeat(a, 100, (index) => `+counter${index}`));
  release();
  await settle(b.sync());
  expect(b.machine).toBe(machine);
  expect(machine.values).toEqual(a.machine.values);
});

it("a gateway that lagged or loaded during a sweep does not keep deleted data", async () => {
  await settle(repeat(a, 10, () => `+${"n".repeat(300)}`));
  await settle(repeat(a, 12, (index) => `+${String(index).repeat(300)}`));
  const segment = [...logs.entries.keys()].filter((key) => /segments.*\/0$/.test(key))[5];
  const release = logs.hold(new RegExp(`^b |^c list ${segment}`));
  const opening = logs.open("c");
  await vi.advanceTimersByTimeAsync(100);
  await settle(submit(a, "-first"));
  await settle(repeat(a, 60, () => `+${"n".repeat(300)}`));
  release();
  const [c] = await settle(Promise.all([opening, b.sync()]));
  expect([b.machine.values, c.machine.values]).toEqual([a.machine.values, a.machine.values]);
});

it("the number of registers stays level, and abandoned blobs are deleted", async () => {
  logs.entries.set("log/segments/1-abandoned/0", { value: Buffer.of(1), revision: "0", version: 1 });
  await settle(repeat(a, 200, () => `+${"n".repeat(250)}`));
  await vi.advanceTimersByTimeAsync(200);
  expect(logs.entries.size).toBeLessThan(30);
  expect([logs.entries.has("log/segments/1-abandoned/0"), logs.errors]).toEqual([false, []]);
});

it("writes wait instead of replacing entries that are in no checkpoint", async () => {
  const release = logs.hold(/write log\/manifest/);
  await expect(settle(repeat(a, 20, () => "+n"))).rejects.toMatchObject({ reason: "timeout", outcome: "not-applied" });
  expect((await settle(logs.open("c"))).machine.values.get("n")).toBe(8);
  release();
  expect(await settle(submit(a, "+n"))).toBe(9);
});

it("a full disk rejects direct and forwarded writes as not applied", async () => {
  logs.intercept = (call, run) => (call.includes(" write ") ? Promise.reject(clientError("NOSPACE")) : run());
  for (const log of [a, b]) {
    const failure = { outcome: "not-applied", cause: { reason: "NOSPACE" } };
    await expect(settle(submit(log, "+n"))).rejects.toMatchObject(failure);
  }
  logs.intercept = (_call, run) => run();
  expect(await settle(submit(b, "+n"))).toBe(1);
});

it("refuses to open a log that lacks a segment", async () => {
  await settle(repeat(a, 20, () => "+n"));
  logs.entries.delete([...logs.entries.keys()].find((key) => key.includes("segments")) as string);
  await expect(settle(logs.open("c"))).rejects.toMatchObject({ reason: "format" });
});

it("does not mistake chunk 10 of a segment for a missing chunk 1", async () => {
  await settle(submit(a, `+${"n".repeat(2_500)}`));
  await settle(repeat(a, 20, () => "+n"));
  const tenth = [...logs.entries.keys()].find((key) => /segments.*\/10$/.test(key)) as string;
  logs.entries.delete(tenth.slice(0, -1));
  await expect(settle(logs.open("c"))).rejects.toThrow("no complete checkpoint");
});

it("sweeps bound the checkpoint without rewriting unchanged data", async () => {
  await settle(repeat(a, 40, (index) => `+${index}${"n".repeat(300)}`));
  const unchanged = chunks().slice(0, 60);
  for (let write = 0; write < 100; write++) {
    await settle(submit(a, `+${"n".repeat(300)}`));
    await vi.advanceTimersByTimeAsync(1_000);
    expect(storedRatio()).toBeLessThan(1.6);
  }
  expect(chunks().slice(0, 60)).toEqual(unchanged);
  expect((await settle(logs.open("c"))).machine.values).toEqual(a.machine.values);
});

it("a sweep does not read segments whose outlines are all obsolete or all needed", async () => {
  a.machine.outline = (record) => record;
  const reads = new Set<string>();
  logs.intercept = (call, run) => {
    if (/^a get .*segments/.test(call)) reads.add(call);
    return run();
  };
  await settle(repeat(a, 200, (index) => `+${index % 5 === 0 ? index : ""}${"n".repeat(300)}`));
  await vi.advanceTimersByTimeAsync(1_000);
  expect(storedRatio()).toBeLessThan(1.6);
  // The segment of the first, small command has no outline.
  expect(reads.size).toBe(1);
  expect((await settle(logs.open("c"))).machine.values).toEqual(a.machine.values);
});

it("the writer keeps no outlines that are as large as their segment", async () => {
  await settle(logs.close());
  await start({ ringSize: 8, chunkBytes: 200_000, segmentBytes: 100_000 });
  a.machine.outline = (record) => record;
  let reads = 0;
  logs.intercept = (call, run) => {
    if (/^a get .*segments/.test(call)) reads++;
    return run();
  };
  await settle(repeat(a, 20, () => `+${"n".repeat(100_000)}`));
  expect(reads).toBeGreaterThan(10);
});

it("a sweep outpaces the writes that arrive while it reads", async () => {
  await settle(logs.close());
  await start({ ringSize: 64, chunkBytes: 400, segmentBytes: 300 });
  logs.intercept = (call, run) => (/^a get .*segments/.test(call) ? sleep(timers, 100).then(run) : run());
  let ratioMax = 0;
  const command = (index: number) => {
    if (index > 100) ratioMax = Math.max(ratioMax, storedRatio());
    return `+${index % 100}${"n".repeat(300)}`;
  };
  await settle(repeat(a, 500, command));
  expect(ratioMax).toBeLessThan(1.8);
});

/** Overwrites 40 counters in turn while a third gateway loads them slowly. */
async function overwriteDuringLoad(writes: number) {
  const command = (index: number) => `+${index % 40}${"n".repeat(300)}`;
  await settle(repeat(a, 40, command));
  logs.intercept = (call, run) => (call.startsWith("c list") ? sleep(timers, 700).then(run) : run());
  const opening = logs.open("c");
  await vi.advanceTimersByTimeAsync(3_000);
  await settle(repeat(a, writes, command));
  await vi.advanceTimersByTimeAsync(30_000);
  const ratioDuringLoad = storedRatio();
  expect((await settle(opening)).machine.values).toEqual(a.machine.values);
  return ratioDuringLoad;
}

it("a sweep pauses for a loading gateway, and resumes without another write", async () => {
  expect(await overwriteDuringLoad(40)).toBeGreaterThan(1.9);
  await vi.advanceTimersByTimeAsync(30_000);
  expect(storedRatio()).toBeLessThan(1.6);
});

it("a loading gateway cannot make the checkpoint grow without bound", async () => {
  expect(await overwriteDuringLoad(200)).toBeLessThan(2.6);
});

it("a slow load succeeds while the cluster rejects writes", async () => {
  await settle(repeat(a, 40, (index) => `+${index}${"n".repeat(300)}`));
  let rejected = 0;
  logs.intercept = (call, run) => {
    if (/^\w (get|list|peer)/.test(call)) return sleep(timers, 200).then(run);
    if (call.startsWith("c ")) rejected++;
    return Promise.reject(clientError("NOSPACE"));
  };
  expect((await settle(logs.open("c"))).machine.values).toEqual(a.machine.values);
  expect(rejected).toBeGreaterThan(0);
});

it("a partly applied entry is not applied again", async () => {
  vi.spyOn(a.machine, "restore").mockImplementationOnce(() => {
    throw new RangeError("Array buffer allocation failed");
  });
  await expect(settle(submit(a, "+n"))).rejects.toMatchObject({ outcome: "unknown" });
  await expect(settle(a.sync())).rejects.toMatchObject({ reason: "format" });
});

it("a distant gateway forwards to a busy writer", async () => {
  await settle(logs.close());
  await start({ ringSize: 512, chunkBytes: 10_000, segmentBytes: 10_000 });
  logs.intercept = (call, run) => (call.startsWith("b ") ? sleep(timers, 700).then(run) : run());
  let isBusy = true;
  const busy = (async () => {
    for (; isBusy; await sleep(timers, 100)) await submit(a, "+other");
  })();
  await vi.advanceTimersByTimeAsync(2_000);
  expect(await settle(repeat(b, 3, () => "+n").finally(() => (isBusy = false)))).toEqual([1, 2, 3]);
  await settle(busy);
});

it.each([
  ["an idle log", 0],
  ["a log that grows by eight entries per round trip", 8],
])("each read of %s takes a distant gateway about one round trip", async (_, entriesPerRoundTrip) => {
  await settle(logs.close());
  await start({ ringSize: 512, chunkBytes: 10_000, segmentBytes: 1_000_000 });
  const roundTripMs = 200;
  const travel = () => sleep(timers, roundTripMs / 2);
  logs.intercept = async (call, run) => {
    if (!call.startsWith("b ")) return await run();
    const outcome = travel().then(run);
    await Promise.allSettled([outcome]).then(travel);
    return await outcome;
  };
  const writes = { acknowledged: 0, areOver: entriesPerRoundTrip === 0 };
  const writing = (async () => {
    for (; !writes.areOver; await sleep(timers, roundTripMs / entriesPerRoundTrip))
      writes.acknowledged = await submit(a, "+n");
  })();
  await settle(b.sync().then(() => b.sync()));
  const read = async (index: number) => {
    await sleep(timers, 37 * index);
    const [{ acknowledged }, startedAt] = [writes, timers.now()];
    await b.sync();
    expect(b.machine.values.get("n") ?? 0).toBeGreaterThanOrEqual(acknowledged);
    return timers.now() - startedAt;
  };
  const durations = await settle(Promise.all(Array.from({ length: 50 }, (__, index) => read(index))));
  writes.areOver = true;
  await settle(writing);
  expect(Math.max(...durations)).toBeLessThan(1.25 * roundTripMs);
});

it("reads at a distant gateway share the search for the entries of a burst", async () => {
  await settle(logs.close());
  await start({ ringSize: 512, chunkBytes: 10_000, segmentBytes: 1_000_000 });
  const [roundTripMs, entries] = [200, 3];
  logs.intercept = async (call, run) => {
    if (!call.startsWith("b ")) return await run();
    if (call.startsWith("b peer")) throw new Error("unreachable");
    return await sleep(timers, roundTripMs).then(run);
  };
  await settle(b.sync());
  await settle(repeat(a, entries, () => "+x"));
  const read = async () => {
    const startedAt = timers.now();
    await b.sync();
    expect(b.machine.values.get("x")).toBe(entries);
    return timers.now() - startedAt;
  };
  const durations = await settle(Promise.all(Array.from({ length: 8 }, (_, at) => sleep(timers, 25 * at).then(read))));
  expect(Math.max(...durations)).toBeLessThan(2.25 * roundTripMs);
});

it("concurrent reads at a lagging gateway fetch most entries only once", async () => {
  await settle(logs.close());
  await start({ ringSize: 512, chunkBytes: 1_000, segmentBytes: 1_000_000 });
  const [entries, name] = [100, "n".repeat(800)];
  const release = logs.hold(/^b /);
  await settle(repeat(a, entries, () => `+${name}`));
  let fetched = 0;
  logs.intercept = async (call, run) => {
    if (!call.startsWith("b ")) return await run();
    if (call.startsWith("b peer")) throw new Error("unreachable");
    const position = Number(/ring\/(\d+)/.exec(call)?.[1]);
    if (position <= a.status.position) fetched++;
    return await sleep(timers, 200).then(run);
  };
  const reads = Array.from({ length: 50 }, (_, index) => sleep(timers, 20 * index).then(() => b.sync()));
  await settle(Promise.all(reads));
  release();
  expect(b.machine.values.get(name)).toBe(entries);
  expect(fetched).toBeLessThan(1.5 * entries);
});

it("reads that get no response start a limited number of searches", async () => {
  let searches = 0;
  const { promise, resolve } = Promise.withResolvers<void>();
  await settle(b.sync());
  logs.intercept = (call, run) => {
    if (!call.startsWith("b get")) return run();
    searches++;
    return promise.then(run);
  };
  const reads = Array.from({ length: 100 }, (_, index) => sleep(timers, 20 * index).then(() => b.sync()));
  await vi.advanceTimersByTimeAsync(2_000);
  const started = searches;
  resolve();
  await settle(Promise.all(reads));
  expect(started).toBe(8);
});

it("a read does not wait for the large entries that are written while it downloads earlier ones", async () => {
  await settle(logs.close());
  await start({ ringSize: 512, chunkBytes: 200, segmentBytes: 1_000_000 });
  const downloadMs = 500;
  logs.intercept = (call, run) => {
    if (call.startsWith("b peer")) return Promise.reject(new Error("unreachable"));
    return call.startsWith("b get log/entries") ? sleep(timers, downloadMs).then(run) : run();
  };
  const name = "n".repeat(200);
  const writes = { acknowledged: 0, areOver: false };
  const writing = (async () => {
    for (; !writes.areOver; await sleep(timers, 150)) writes.acknowledged = await submit(a, `+${name}`);
  })();
  // The window of concurrent downloads opens one step at a time.
  await vi.advanceTimersByTimeAsync(10_000);
  try {
    for (let reads = 0; reads < 20; reads++) {
      const [{ acknowledged }, startedAt] = [writes, timers.now()];
      await settle(b.sync());
      expect(b.machine.values.get(name)).toBeGreaterThanOrEqual(acknowledged);
      // One download that has begun, and one of the entries that it lacks.
      expect(timers.now() - startedAt).toBeLessThan(2.2 * downloadMs);
    }
  } finally {
    writes.areOver = true;
    await settle(writing);
  }
});

it("a read stops downloading a large entry that has arrived from the writer", async () => {
  await settle(logs.close());
  await start({ ringSize: 512, chunkBytes: 200, segmentBytes: 1_000_000 });
  const name = "n".repeat(2_000);
  let chunksRead = 0;
  logs.intercept = (call, run) => {
    if (call.startsWith("b peer")) return sleep(timers, 100).then(run);
    if (!call.startsWith("b get log/entries")) return run();
    chunksRead++;
    return sleep(timers, 1_000).then(run);
  };
  await settle(submit(a, `+${name}`).then(() => Promise.all([b.sync(), submit(b, "+small")])));
  expect([b.machine.values.get(name), chunksRead]).toEqual([1, 1]);
});

it("a read keeps the large entries that it has downloaded before one fails", async () => {
  await settle(logs.close());
  await start({ ringSize: 512, chunkBytes: 200, segmentBytes: 1_000_000 });
  const name = "n".repeat(200);
  const release = logs.hold(/^b /);
  await settle(repeat(a, 10, () => `+${name}`));
  // The first entry is the small one of `start`, so this is the sixth large one.
  const failing = /^b (peer|get log\/entries\/7-)/;
  logs.intercept = (call, run) => (failing.test(call) ? Promise.reject(clientError("NO_QUORUM")) : run());
  release();
  await expect(settle(b.sync())).rejects.toMatchObject({ reason: "storage" });
  expect(b.machine.values.get(name)).toBe(5);
});

it("a lagging gateway downloads a limited size of entries behind one that is slow", async () => {
  await settle(logs.close());
  await start({ ringSize: 512, chunkBytes: 200, segmentBytes: 1_000 });
  const name = "n".repeat(1_500);
  // Without records, no checkpoint discards the entries.
  vi.spyOn(a.machine, "apply").mockReturnValue(0);
  const release = logs.hold(/^b /);
  await settle(repeat(a, 30, () => `+${name}`));
  const started = new Set<string>();
  logs.intercept = (call, run) => {
    if (call.startsWith("b peer")) return Promise.reject(new Error("unreachable"));
    const position = /^b get log\/entries\/(\d+)/.exec(call)?.[1];
    if (position !== undefined && b.status.position === 1) started.add(position);
    return /^b get log\/entries\/2-.*\/7$/.test(call) ? sleep(timers, 500).then(run) : run();
  };
  release();
  await settle(b.sync());
  expect([b.machine.values.get(name), started.size]).toEqual([30, 5]);
});

it("a read that cannot download an entry fails, and the next one applies it", async () => {
  const name = "n".repeat(200);
  logs.intercept = (call, run) =>
    /^b (peer|get log\/entries)/.test(call) ? Promise.reject(clientError("NO_QUORUM")) : run();
  await settle(submit(a, `+${name}`).then(() => submit(a, "+small")));
  await expect(settle(b.sync())).rejects.toMatchObject({ reason: "storage" });
  logs.intercept = (call, run) => (call.startsWith("b peer") ? Promise.reject(clientError("NO_QUORUM")) : run());
  await settle(b.sync());
  expect(b.machine.values).toEqual(a.machine.values);
});

it("loads a checkpoint over a link that carries one chunk a second", async () => {
  await settle(repeat(a, 30, (index) => `+${String(index).repeat(400)}`));
  let idleAt = 0;
  logs.intercept = async (call, run) => {
    if (!/^c (get|list) log\/(segments|entries)/.test(call)) return await run();
    idleAt = Math.max(idleAt, timers.now()) + 1_000;
    if (idleAt - timers.now() > 5_000) throw clientError("TIMEOUT");
    return await sleep(timers, idleAt - timers.now()).then(run);
  };
  expect((await settle(logs.open("c"))).machine.values).toEqual(a.machine.values);
});
