import { expect, it } from "vitest";
import { queuedEvents } from "../limits.ts";
import type { News } from "./deduplication.ts";
import { Queue } from "./queue.ts";

function news(kind: News["kind"], key: string, revision: string): News {
  return { kind, key, revision, value: new Uint8Array(1), version: 1, position: "p" };
}

it("compaction delivers every initial value before SYNCED, even if the key has changed since", () => {
  const queue = new Queue();
  queue.push(news("PUT", "a", "1"));
  queue.push(news("PUT", "b", "1"));
  queue.push(news("PUT", "b", "2"));
  queue.push(news("SYNCED", "", ""));
  for (let turn = 1; turn <= queuedEvents; turn++) queue.push(news("PUT", "a", `${turn + 1}`));
  const told: string[] = [];
  for (let one = queue.shift(); one !== undefined; one = queue.shift()) told.push(`${one.key}${one.revision}`);
  expect(told.slice(0, 3)).toEqual(["a1", "b2", ""]);
  expect(told.at(-1)).toBe(`a${queuedEvents + 1}`);
  expect(told.length).toBeLessThan(10);
  expect(queue.bytes).toBe(0);
});
