import { expect, it, onTestFinished } from "vitest";
import { defaultRepairRate, defaultReplicaLimits } from "../default-limits.ts";
import { Links } from "../test-support/links.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

it("R29: a node that is behind compares half as fast while its peer responds late, and slowly afterwards", async () => {
  const { everyMs, hurryMs } = defaultRepairRate;
  const links = new Links();
  const limits = { ...defaultReplicaLimits, repair: { ...defaultRepairRate, entriesMax: 1 } };
  const cluster = await startVirtualCluster(["a", "b", "c"], 1, { limits, transport: links.transport });
  onTestFinished(() => cluster.close());
  const c = cluster.node("c");
  for (let index = 0; index < 60; index++) await cluster.put(c, `k${index}`, "v");
  await c.restart();
  const sentAtMs: number[] = [];
  cluster.network.filter(({ messages }, from) => {
    if (from === c.address && messages.some(({ body }) => body.kind === "compare")) sentAtMs.push(cluster.now());
    return "deliver";
  });
  const pauseMsAfter = async (ranges: number): Promise<number> => {
    await cluster.until(`${ranges} ranges`, () => new Set(sentAtMs).size > ranges);
    const [before = 0, after = 0] = [...new Set(sentAtMs)].slice(-2);
    return after - before;
  };

  expect(await pauseMsAfter(1)).toBe(hurryMs);
  expect(await pauseMsAfter(10)).toBe(hurryMs);
  links.roundTripMs = 60;
  expect(await pauseMsAfter(25)).toBe(2 * hurryMs);
  links.roundTripMs = 0;
  expect(await pauseMsAfter(40)).toBe(hurryMs);
  await pauseMsAfter(60);
  await cluster.pause(5 * everyMs);
  expect(await pauseMsAfter(0)).toBe(everyMs);
});
