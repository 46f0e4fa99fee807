// @isolated: uses the state of the process
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it, onTestFinished, vi } from "vitest";
import { Batcher, type BatchItem } from "./batches.ts";

it("a cancelled append leaves no unhandled rejection when its batch fails", async () => {
  const onRejection = vi.fn<(error: unknown) => void>();
  process.on("unhandledRejection", onRejection);
  onTestFinished(() => void process.off("unhandledRejection", onRejection));
  const stop = new AbortController();
  const batches = new Batcher<BatchItem, number>(async () => {
    stop.abort();
    throw new Error("no quorum");
  });

  await expect(batches.submit({ events: 1, bytes: 1 }, { signal: stop.signal })).rejects.toMatchObject({
    reason: "CANCELLED",
    outcome: "unknown",
  });
  await nextTurn();
  expect(onRejection).not.toHaveBeenCalled();
});
