import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it, vi } from "vitest";
import { AcceptQueue } from "./accept-queue.ts";

it.each([
  ["a burst of connections is accepted before any is served", 300, 0],
  ["connections are served although more keep arriving", 600, 512],
])("%s", async (_, count, servedEarly) => {
  const [queue, serve] = [new AcceptQueue(), vi.fn<() => void>()];
  for (let turn = 0; turn < count; turn++) {
    queue.add(serve);
    await nextTurn();
  }
  expect(serve).toHaveBeenCalledTimes(servedEarly);
  await nextTurn();
  expect(serve).toHaveBeenCalledTimes(count);
});
