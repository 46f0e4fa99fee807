import { expect, it } from "vitest";
import { queuedEvents } from "../limits.ts";
import type { DeliverableEvent } from "./deduplication.ts";
import { WatchEventQueue } from "./queue.ts";

function createEvent(kind: DeliverableEvent["kind"], key: string, revision: string): DeliverableEvent {
  return { kind, key, revision, value: new Uint8Array(1), version: 1, position: "p" };
}

it("a compacted watch queue delivers every initial value before SYNCED, even if the key has changed since", () => {
  const queue = new WatchEventQueue();
  queue.push(createEvent("PUT", "a", "1"));
  queue.push(createEvent("PUT", "b", "1"));
  queue.push(createEvent("PUT", "b", "2"));
  queue.push(createEvent("SYNCED", "", ""));
  for (let turn = 1; turn <= queuedEvents; turn++) queue.push(createEvent("PUT", "a", `${turn + 1}`));
  const delivered: string[] = [];
  for (let one = queue.shift(); one !== undefined; one = queue.shift()) delivered.push(`${one.key}${one.revision}`);
  expect(delivered.slice(0, 3)).toEqual(["a1", "b2", ""]);
  expect(delivered.at(-1)).toBe(`a${queuedEvents + 1}`);
  expect(delivered.length).toBeLessThan(10);
  expect(queue.bytes).toBe(0);
});
