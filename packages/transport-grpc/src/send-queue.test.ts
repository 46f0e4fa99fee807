import { expect, it } from "vitest";
import { SendQueue } from "./send-queue.ts";

it("queues that exceed their common limit drop from the longest, and keep a frame for each peer", () => {
  const group = { bytesMax: 45_000, queues: new Set<SendQueue>() };
  const dropped: string[] = [];
  const create = (name: string) => {
    const onDropped = () => void dropped.push(name);
    return new SendQueue({ group, bytesMax: 1e6, clock: { now: () => 0 }, onDropped, resendsUnanswered: false });
  };
  const [dead, busy] = [create("dead"), create("busy")];
  for (const queue of [dead, dead, dead, dead, busy]) queue.push(Buffer.alloc(10_000));
  expect(dropped).toEqual(["dead"]);
  create("other").push(Buffer.alloc(100_000));
  expect(dropped).not.toContain("other");
  expect(busy.isEmpty).toBe(false);
});
