import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it, onTestFinished, vi } from "vitest";
import { AcceptQueue } from "./accept-queue.ts";

it.each([
  ["a burst of connections is accepted before any is served", 1, 0],
  ["connections are served although more keep arriving", 100, 9],
])("%s", async (_, turnMs, servedEarly) => {
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const [queue, serve] = [new AcceptQueue(), vi.fn<() => void>()];
  for (let turn = 0; turn < 10; turn++) {
    queue.add(serve);
    vi.advanceTimersByTime(turnMs);
    await nextTurn();
  }
  expect(serve).toHaveBeenCalledTimes(servedEarly);
  await nextTurn();
  expect(serve).toHaveBeenCalledTimes(10);
});
