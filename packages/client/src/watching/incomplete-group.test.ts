import { setImmediate } from "node:timers/promises";
import { expect, it, onTestFinished } from "vitest";
import { queuedEvents } from "../limits.ts";
import { nodePlatform } from "../platform.ts";
import { toKeyEvent } from "./events.ts";
import { createFollow } from "./followed.ts";
import type { Told } from "./source.ts";
import { Watcher } from "./watcher.ts";
import type { Watch } from "./watches.ts";

function createEvent(kind: Told["kind"], key = "", more = false): Told {
  return { kind, key, revision: "1", value: new Uint8Array(0), version: 1, position: "p", more };
}

it("a map from client.follow does not advance currentAt while an atomic group of changes is incomplete (R32)", async () => {
  const source = { add: () => {}, remove: () => {}, trackProgress: () => {} };
  const options = { target: { prefix: "" }, timeoutMs: 60_000, signal: undefined, onEnd: () => {} };
  const watcher = new Watcher(source, { ...options, platform: nodePlatform, eventOf: toKeyEvent });
  const map = createFollow((() => watcher) as unknown as Watch)({ prefix: "" });
  onTestFinished(() => map.close());
  watcher.receive([createEvent("SYNCED")]);
  await map.ready;
  const [before, requestedAt] = [map.currentAt, new Date(Date.now() + 1_000)];
  watcher.awaitedMark = { kind: "PROGRESS", requestedAt };
  watcher.receive([createEvent("PUT", "a"), createEvent("PUT", "b"), createEvent("PROGRESS")]);
  // Compaction of the queue moves "b" into this group.
  watcher.receive(Array.from({ length: queuedEvents + 1 }, (_, index) => createEvent("PUT", `k${index}`, true)));
  // The map reads the queue in microtasks.
  await setImmediate();
  expect([map.has("b"), map.currentAt]).toEqual([false, before]);
  watcher.receive([createEvent("PUT", "last")]);
  await setImmediate();
  expect([map.has("b"), map.currentAt]).toEqual([true, requestedAt]);
});
