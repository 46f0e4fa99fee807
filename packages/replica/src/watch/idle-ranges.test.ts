// @isolated: replaces globals
import { expect, it, onTestFinished, vi } from "vitest";
import { keyAfter } from "../encoding/keys.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import { RangeLearner } from "./range-learner.ts";
import { recordWatch } from "./watching.test-support.ts";

it("starting a watch wakes only its own range learner, and at most 1,000 learners stay cached after their watches close", async () => {
  const cluster = await startVirtualCluster(["a"], 1);
  onTestFinished(() => cluster.close());
  onTestFinished(() => void vi.restoreAllMocks());
  const watch = (from: string, isQuiet: boolean) =>
    recordWatch(cluster.nodes.at(0)!, { from, end: keyAfter(from) }, { isQuiet });
  const idle = Array.from({ length: 1_010 }, (_, index) => watch(`k${index}`, true));
  await cluster.until("all watches", () => idle.every(({ eventLog }) => eventLog.includes("synced")));
  const [wake, stop] = [vi.spyOn(RangeLearner.prototype, "wake"), vi.spyOn(RangeLearner.prototype, "stop")];
  const { eventLog } = watch("other", false);
  await cluster.until("periodic progress", () => eventLog.includes("progress"));
  expect(new Set(wake.mock.contexts).size).toBe(1);
  for (const each of idle) each.watch.close();
  expect(stop).toHaveBeenCalledTimes(10);
});
