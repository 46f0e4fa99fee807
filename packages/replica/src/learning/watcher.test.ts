import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import type { Ballot, ProposerId } from "@quorate/synod";
import { expect, it } from "vitest";
import { Payloads } from "./payloads.ts";
import { type Known, View } from "./view.ts";
import { Watcher, type WatcherOptions } from "./watcher.ts";

const mebibyte = 1024 ** 2;

function changing(payload: () => Uint8Array, payloads = new Payloads(Number.POSITIVE_INFINITY)) {
  let position = 0;
  const view = new View(() => ++position);
  const watch = (options: Partial<WatcherOptions> = {}): Watcher =>
    new Watcher({
      follower: { view, mark: (grant) => grant() },
      keysOnly: false,
      after: 0,
      print: String,
      payloadOf: () => Promise.resolve(payload()),
      onClose: () => {},
      ...options,
    });
  const change = (key: string, counter: number): void => {
    const ballot: Ballot = { epoch: 1, counter, proposer: "p" as ProposerId };
    view.learn(key, { accepted: ballot, content: { ballot, index: 0, version: 1, payload: payload() } }, position);
    payloads.keep(view.get(key) as Known);
  };
  return { watch, change };
}

it("a watcher delivers about one mebibyte of payloads per batch", async () => {
  const payload = new Uint8Array(256 * 1024);
  const { watch, change } = changing(() => payload);
  for (let counter = 1; counter <= 40; counter++) change(`k${counter}`, counter);
  const watcher = watch();
  const batches: number[] = [];
  for (let isSynced = false; !isSynced; ) {
    const events = (await watcher.next()) ?? [];
    isSynced = events.some(({ kind }) => kind === "synced");
    batches.push(events.filter(({ kind }) => kind === "put").length);
  }
  expect(batches).toEqual(Array.from({ length: 10 }, () => 4));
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
  const { watch, change } = changing(() => new Uint8Array(mebibyte), new Payloads(4 * mebibyte));
  const watcher = watch();
  for (let counter = 1; counter <= 40; counter++) {
    change("the same", counter);
    change(`another ${counter}`, counter);
    for (let told = 0; told < 2; ) told += (await watcher.next())?.filter(({ kind }) => kind === "put").length ?? 0;
  }
  await expect.poll(() => bytesUsed() - before).toBeLessThan(6 * mebibyte);
  // Most of these payloads were evicted and must be loaded again.
  const late = watch();
  for (let told = 0; told < 41; ) told += (await late.next())?.filter(({ kind }) => kind === "put").length ?? 0;
  await expect.poll(() => bytesUsed() - before).toBeLessThan(6 * mebibyte);
});

it("a watcher resolves next() calls in call order, including one made from another call's continuation", async () => {
  const { watch, change } = changing(() => new Uint8Array(1));
  const watcher = watch();
  const keyOf = (events: Awaited<ReturnType<Watcher["next"]>>) => events?.map((event) => "key" in event && event.key);
  await watcher.next();
  const first = watcher.next();
  const third = first.then(() => watcher.next());
  const second = watcher.next();
  for (const [index, [key, answer]] of Object.entries({ a: first, b: second, c: third }).entries()) {
    change(key, index + 1);
    watcher.look();
    expect(keyOf(await answer)).toEqual([key]);
  }
});
