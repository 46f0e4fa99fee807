import type { IndexEntry, LocalIndex, Replica } from "@quorate/replica";
import { expect, it, onTestFinished, vi } from "vitest";
import { realRandom, silentLog } from "../../testing/platform.test-support.ts";
import { ServiceError } from "./error.ts";
import { IndexSweep } from "./index-sweep.ts";
import { createLocalNode } from "./layer.ts";
import { ManualClock } from "./manual-clock.test-support.ts";
import { TaskErrors } from "./task-errors.ts";

/** Starts a sweep of an index with the register `a`. */
function startSweep() {
  const [clock, log] = [new ManualClock(), { ...silentLog, error: vi.fn<() => void>() }];
  const { base, attach } = createLocalNode({ name: "n1", clock, random: realRandom, log });
  const page = vi.fn<LocalIndex["page"]>(async () => [{ key: "a" } as IndexEntry]);
  attach({ index: { page, whenReady: async () => {} } } as unknown as Replica);
  const [taskErrors, visit] = [new TaskErrors(base), vi.fn<(register: string) => Promise<void>>(async () => {})];
  const sweep = new IndexSweep({ ...base, taskErrors }, { queues: ["queue"], isReady: () => true, visit });
  onTestFinished(() => sweep.stop());
  sweep.request(0);
  const wait = async (ms: number): Promise<void> => {
    for (let passedMs = 0; passedMs < ms; passedMs += 100) await clock.advance(100);
  };
  return { log, page, taskErrors, visit, wait };
}

it("a sweep reports a page that cannot be read, and reads it again", async () => {
  const { log, page, taskErrors, visit, wait } = startSweep();
  page.mockRejectedValueOnce(new Error("EIO"));
  await wait(2_000);
  expect(log.error).toHaveBeenCalledOnce();
  expect(taskErrors.failing).toEqual(["read the index of pending work"]);
  expect(visit.mock.calls).toEqual([["a"]]);
});

it("a sweep repeats its pass with a growing delay until every visit succeeds", async () => {
  const { visit, wait } = startSweep();
  visit.mockRejectedValue(new ServiceError("NO_QUORUM", "no quorum"));
  await wait(10_000);
  expect(visit).toHaveBeenCalledTimes(4);
  visit.mockResolvedValue();
  await wait(60_000);
  expect(visit).toHaveBeenCalledTimes(5);
});
