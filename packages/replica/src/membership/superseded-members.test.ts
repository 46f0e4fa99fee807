import { expect, it, onTestFinished } from "vitest";
import { reconfigure } from "../test-support/cluster.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

it("R11: a node that missed a change does not confirm the members that the change replaced", async () => {
  const cluster = await startVirtualCluster(["a", "b", "c"], 1);
  onTestFinished(() => cluster.close());
  const [a, b, c, d] = [cluster.node("a"), cluster.node("b"), cluster.node("c"), await cluster.add("d")];
  cluster.network.filter((_, from, to) => ([from, to].includes(a.address) ? "drop" : "deliver"));
  await reconfigure(b, [a, b, c, d]);
  const request = reconfigure(a, [a, b, c]);
  cluster.network.filter(undefined);
  await expect(request).rejects.toMatchObject({ reason: "EPOCH_MISMATCH", outcome: "not-applied" });
});
