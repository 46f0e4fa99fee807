import { expect, it, onTestFinished } from "vitest";
import { planWith } from "../../store/admission/gate.test-support.ts";
import { Permit } from "../../store/admission/lane.ts";
import { VirtualCluster } from "../../testing/virtual-cluster.test-support.ts";
import { checkHealth } from "./checks.ts";
import { monitorHealth } from "./monitor.ts";

it("an overloaded node stays healthy, and reports the lane's refusals for a minute", async () => {
  const cluster = await VirtualCluster.of(["n1"], { optionsOf: () => ({ memory: planWith({ keys: 1 }) }) });
  const node = cluster.node("n1");
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  monitorHealth(node, stop.signal);
  const findRefusing = () => node.loadReport.describe(node).lanes?.filter((lane) => lane?.refusedRecently);
  const overload = (): (() => void) => {
    const permits = Array.from({ length: 5 }, () => new Permit(cluster.now() + 2_500, () => {}));
    for (const permit of permits) node.gate.enter(permit, "keys");
    return () => permits.forEach((permit) => permit.release());
  };
  expect(findRefusing()).toEqual([]);

  const relieve = overload();
  expect(await checkHealth(node, cluster.now() + 5_000)).toMatchObject({ error: undefined, problems: [] });
  expect(findRefusing()).toMatchObject([{ name: "keys", waiting: 1, refused: 3, shedding: true }]);
  relieve();
  await cluster.sleep(50_000);
  expect(findRefusing()).toMatchObject([{ name: "keys", waiting: 0, refused: 3, shedding: false }]);

  // Nobody examines the node during this minute.
  overload()();
  await cluster.sleep(65_000);
  expect(findRefusing()).toEqual([]);
});
