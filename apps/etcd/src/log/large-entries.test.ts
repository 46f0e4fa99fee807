import { sleep } from "@quorate/primitives";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { type CounterLog, TestLogs, clientError, settle } from "./logs.test-support.ts";
import { Storage, defaultSizes } from "./storage.ts";
import { timers } from "./timing.ts";
import { distancePeriodMs } from "./writer-distance.ts";

let logs: TestLogs;
let a: CounterLog;
let b: CounterLog;

const submit = (log: CounterLog, bytes: number): Promise<number> => log.submit(Buffer.from(`+${"n".repeat(bytes)}`));
const never = new Promise<never>(() => {});

async function timeOf(task: Promise<unknown>): Promise<number> {
  const startedAt = timers.now();
  return await settle(task.then(() => timers.now() - startedAt));
}

/** Sends the writer's chunks one after another. Its other calls wait behind them. */
function slowDownChunks(chunkMs: number, other: TestLogs["intercept"] = (_call, run) => run()): void {
  let freeAt = 0;
  logs.intercept = async (call, run) => {
    if (/^a write log\/(entries|segments)/.test(call)) freeAt = Math.max(freeAt, timers.now()) + chunkMs;
    if (/^a (get|write)/.test(call) && freeAt > timers.now()) await sleep(timers, freeAt - timers.now());
    return await other(call, run);
  };
}

beforeEach(async () => {
  vi.useFakeTimers();
  logs = new TestLogs(defaultSizes);
  a = await settle(logs.open("a"));
  await settle(submit(a, 1));
  b = await settle(logs.open("b"));
});

afterEach(async () => {
  await settle(logs.close());
  vi.useRealTimers();
});

it("a small write waits for a writer that is sending a large entry", async () => {
  await settle(submit(a, 100_000).then(() => b.sync()));
  slowDownChunks(600);
  const large = submit(a, 1_400_000);
  await vi.advanceTimersByTimeAsync(10);
  expect(await timeOf(submit(b, 1))).toBeGreaterThan(1_500);
  expect([await large, b.status.writerChanges]).toEqual([1, 0]);
});

it("a gateway confirms its quorum without reading the entry that a busy writer is sending", async () => {
  const reads = new Set<string>();
  slowDownChunks(600, (call, run) => (call.startsWith("b get") && reads.add(call), run()));
  const large = submit(a, 2_000_000);
  await vi.advanceTimersByTimeAsync(300);
  reads.clear();
  const startedAt = timers.now();
  await vi.advanceTimersByTimeAsync(1_500);
  expect(b.status.contactAt).toBeGreaterThan(startedAt);
  await settle(b.confirmContact());
  expect([...reads]).toEqual(["b get log/turn"]);
  logs.intercept = (call, run) => (call.startsWith("b get") ? Promise.reject(clientError("NO_QUORUM")) : run());
  await expect(settle(b.confirmContact())).rejects.toMatchObject({ reason: "storage" });
  await settle(large);
});

it("a gateway waits while its large batch is on its way to the writer", async () => {
  let requests = 0;
  const sending = submit(b, 400_000);
  logs.intercept = (call, run) => (call === "b peer a" && requests++ === 0 ? sleep(timers, 600).then(run) : run());
  expect(await timeOf(sending)).toBeGreaterThan(600);
  expect(b.status.writerChanges).toBe(0);
});

it.each([
  ["hangs", 1, /^a | peer a/, 300],
  ["hangs", 400_000, /^a | peer a/, 300],
  ["hangs", 1_000_000, /^a | peer a/, 1_000],
  ["loses its quorum", 1, /^a /, 300],
])("an idle writer that %s is replaced for a write of %i bytes", async (_, bytes, held, afterMs) => {
  logs.hold(held);
  expect(await timeOf(submit(b, bytes))).toBeLessThan(afterMs + 30);
  expect(b.status.isWriter).toBe(true);
});

it.each([
  ["hangs", /^a | peer a/, 300],
  ["loses its quorum", /^a /, 1_400],
])("a busy writer that %s is replaced", async (_, held, afterMs) => {
  slowDownChunks(600);
  submit(a, 1_400_000).catch(() => undefined);
  await vi.advanceTimersByTimeAsync(10);
  const sending = submit(b, 1);
  await vi.advanceTimersByTimeAsync(500);
  logs.hold(held);
  expect(await timeOf(sending)).toBeLessThan(afterMs + 30);
  expect(b.status.isWriter).toBe(true);
});

it("a gateway whose request was lost does not wait for a busy writer", async () => {
  let requests = 0;
  slowDownChunks(600, (call, run) => (call === "b peer a" && requests++ === 0 ? never : run()));
  const large = submit(a, 1_400_000);
  expect(await timeOf(submit(b, 1))).toBeLessThan(330);
  await settle(large);
});

it("a slow response to a poll does not make the writer unreachable", async () => {
  let requests = 0;
  logs.intercept = (call, run) => (call === "b peer a" && requests++ === 0 ? sleep(timers, 2_000).then(run) : run());
  await vi.advanceTimersByTimeAsync(1_000);
  await settle(submit(b, 1));
  expect([requests > 1, b.status.writerUrl, b.status.writerChanges]).toEqual([true, "a", 0]);
});

it("a gateway does not count the reads that wait behind its large entries as distance", async () => {
  const storage = new Storage(logs.createClient("c"), "log/", defaultSizes, undefined);
  const delayOf = (call: string): number => (call.startsWith("c write") ? 3 * distancePeriodMs : 500);
  logs.intercept = (call, run) => (call.startsWith("c ") ? sleep(timers, delayOf(call)).then(run) : run());
  const readFor = async (forMs: number): Promise<number> => {
    for (const endsAt = timers.now() + forMs; timers.now() < endsAt;) await storage.readTurn();
    return storage.distance.ms;
  };
  const writing = storage.writeBlob("entries", 1, new Uint8Array(100_000));
  expect(await settle(readFor(2.5 * distancePeriodMs))).toBe(0);
  expect(await settle(writing.then(() => readFor(1.5 * distancePeriodMs)))).toBe(502);
});

it.each([
  ["a voter", ["b"], 0],
  ["a standby", [], 2],
])("the gateway of %s gets large entries from the writer only if its node lacks them", async (_, voters, copies) => {
  for (const name of voters) logs.voters.add(name);
  await vi.advanceTimersByTimeAsync(500);
  await settle(
    submit(b, 100_000)
      .then(() => submit(a, 100_000))
      .then(() => submit(a, 1)),
  );
  await vi.advanceTimersByTimeAsync(500);
  expect([b.machine.values, b.status.writerChanges]).toEqual([a.machine.values, 0]);
  expect(Math.floor((logs.receivedBytes.get("b") ?? 0) / 100_000)).toBe(copies);
});

it.each([
  [100_000, 1],
  [1_000_000, 2],
])("a watcher gets an omitted entry of %i bytes after %i more reads", async (bytes, reads) => {
  logs.voters.add("b");
  logs.watchers.add("b");
  await settle(submit(a, 1_000_000).then(() => b.sync()));
  await vi.advanceTimersByTimeAsync(1_050);
  await settle(
    submit(a, bytes)
      .then(() => sleep(timers, 2 + 2 * reads))
      .then(() => {
        expect(b.status.position).toBe(a.status.position);
      }),
  );
});

it("a distant gateway gets an entry from the writer if that is faster than a read", async () => {
  logs.voters.add("b");
  logs.learners.add("b");
  logs.intercept = (call, run) => (call.startsWith("b get") ? sleep(timers, 100).then(run) : run());
  await vi.advanceTimersByTimeAsync(3 * distancePeriodMs);
  expect(await timeOf(submit(b, 100_000))).toBeLessThan(20);
  expect(await timeOf(submit(b, 400_000))).toBeGreaterThan(100);
});

it.each([
  ["fails", () => Promise.reject(clientError("NO_QUORUM"))],
  ["hangs", () => sleep(timers, 4_000).then(() => Promise.reject(clientError("DEADLINE")))],
])("a gateway whose node %s gets large entries from the writer until it recovers", async (_, fail) => {
  logs.voters.add("b");
  logs.intercept = (call, run) => (/^b (?!peer)/.test(call) ? fail() : run());
  expect(await settle(submit(b, 100_000))).toBe(1);
  expect(await timeOf(submit(b, 100_000))).toBeLessThan(20);
  logs.intercept = (_call, run) => run();
  await vi.advanceTimersByTimeAsync(5_000);
  logs.receivedBytes.clear();
  expect(await settle(submit(b, 100_000))).toBe(3);
  expect(logs.receivedBytes.get("b")).toBeLessThan(1_000);
});
