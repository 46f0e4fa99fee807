// @isolated: measures memory
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { eventually } from "@quorate/harness/wait";
import type { Ballot, ProposerId } from "@quorate/synod";
import { expect, it } from "vitest";
import { PayloadCache } from "./payload-cache.ts";
import { type KeyState, View } from "./view.ts";
import { Watcher, type WatcherOptions } from "./watcher.ts";

const mebibyte = 1024 ** 2;

function createWatchedView(payload: () => Uint8Array, payloads = new PayloadCache(Number.POSITIVE_INFINITY)) {
  let position = 0;
  const view = new View(() => ++position);
  const watch = (options: Partial<WatcherOptions> = {}): Watcher =>
    new Watcher({
      rangeLearner: { view, requestProgress: (grant) => grant() },
      keysOnly: false,
      after: 0,
      formatPosition: String,
      loadPayload: () => Promise.resolve(payload()),
      onClose: () => {},
      ...options,
    });
  const change = (key: string, counter: number): void => {
    const ballot: Ballot = { epoch: 1, counter, proposer: "p" as ProposerId };
    view.learn(key, { accepted: ballot, content: { ballot, index: 0, version: 1, payload: payload() } }, position);
    payloads.add(view.get(key) as KeyState);
  };
  return { view, watch, change };
}

it("a watcher delivers about one mebibyte of payloads per batch", async () => {
  const payload = new Uint8Array(256 * 1024);
  const { watch, change } = createWatchedView(() => payload);
  for (let counter = 1; counter <= 40; counter++) change(`k${counter}`, counter);
  const watcher = watch();
  const batches: number[] = [];
  for (let isSynced = false; !isSynced;) {
    const events = (await watcher.next()) ?? [];
    isSynced = events.some(({ kind }) => kind === "synced");
    batches.push(events.filter(({ kind }) => kind === "put").length);
  }
  expect(batches).toEqual(Array.from({ length: 10 }, () => 4));
});

it("R85: a watcher reserves the size of evicted payloads before it reads them", async () => {
  let bytes = 10;
  const { watch, change } = createWatchedView(() => new Uint8Array(bytes), new PayloadCache(0));
  change("a", 1);
  bytes = 600_000;
  for (const [index, key] of ["b", "c", "d"].entries()) change(key, 2 + index);
  const steps: unknown[] = [];
  const watcher = watch({
    reserve: (size) => void steps.push(size),
    loadPayload: async ({ key }) => (steps.push(key), new Uint8Array(1)),
  });
  await watcher.next();
  watcher.close();
  expect(steps).toEqual([0, 600_012, "a", "b", 0]);
});

it("R85, R32: a watcher keeps no large change between batches, and still ends its group", async () => {
  const { view, watch, change } = createWatchedView(() => new Uint8Array(mebibyte));
  const watcher = watch();
  const next = async () => (await watcher.next())?.map((event) => `${event.kind} ${"more" in event}`);
  await next();
  for (const key of ["a", "b"]) {
    change(key, 1);
    view.markTransactional(key);
  }
  expect(await next()).toEqual(["put true"]);
  const ballot: Ballot = { epoch: 1, counter: 2, proposer: "p" as ProposerId };
  view.learn("b", { accepted: ballot, content: { ballot, index: 0, version: 0, payload: undefined } }, 2);
  expect(await next()).toEqual(["delete false"]);
});

it("a watcher retains no delivered payloads beyond the payload cache's limit", async () => {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  // V8 frees the memory of buffers shortly after collecting them, so the test polls this value.
  const bytesUsed = (): number => {
    collect();
    return process.memoryUsage().arrayBuffers;
  };
  const before = bytesUsed();
  const { watch, change } = createWatchedView(() => new Uint8Array(mebibyte), new PayloadCache(4 * mebibyte));
  const watcher = watch();
  for (let counter = 1; counter <= 40; counter++) {
    change("the same", counter);
    change(`another ${counter}`, counter);
    for (let received = 0; received < 2;)
      received += (await watcher.next())?.filter(({ kind }) => kind === "put").length ?? 0;
  }
  await eventually(() => expect(bytesUsed() - before).toBeLessThan(6 * mebibyte));
  // Most of these payloads were evicted and must be loaded again.
  const late = watch();
  for (let received = 0; received < 41;)
    received += (await late.next())?.filter(({ kind }) => kind === "put").length ?? 0;
  await eventually(() => expect(bytesUsed() - before).toBeLessThan(6 * mebibyte));
});

it("a watcher that resumes from another node delivers nothing until the view has caught up (R22)", async () => {
  const { view, watch, change } = createWatchedView(() => new Uint8Array(1));
  const grants: (() => void)[] = [];
  change("k", 1);
  const watcher = watch({
    after: undefined,
    rangeLearner: { view, requestProgress: (grant) => void grants.push(grant) },
  });
  const first = watcher.next();
  await new Promise(setImmediate);
  change("k", 2);
  for (const grant of grants) grant();
  expect(await first).toMatchObject([
    { kind: "reset" },
    { kind: "put", current: { revision: "1.2.p.0" } },
    { kind: "synced" },
  ]);
});

it("a watcher resolves next() calls in call order, including one made from another call's continuation", async () => {
  const { watch, change } = createWatchedView(() => new Uint8Array(1));
  const watcher = watch();
  const keyOf = (events: Awaited<ReturnType<Watcher["next"]>>) => events?.map((event) => "key" in event && event.key);
  await watcher.next();
  const first = watcher.next();
  const third = first.then(() => watcher.next());
  const second = watcher.next();
  for (const [index, [key, result]] of Object.entries({ a: first, b: second, c: third }).entries()) {
    change(key, index + 1);
    watcher.wakeUp();
    expect(keyOf(await result)).toEqual([key]);
  }
});
