import { expect, it, onTestFinished } from "vitest";
import { PendingDecision } from "../api/change.ts";
import { encodeText } from "../encoding/text.ts";
import { reconfigure } from "../test-support/cluster.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

it("the first write of a key is applied although it is in doubt throughout an aborted change", async () => {
  const cluster = await startVirtualCluster(["n1"], 1);
  onTestFinished(() => cluster.close());
  const [n1, n2] = [cluster.node("n1"), await cluster.start("n2")];
  let hasBegun = false;
  const isJoint = () => (hasBegun ||= n1.replica.status().configuration?.kind === "joint");
  cluster.network.filter(() => (isJoint() ? "drop" : "deliver"));
  // The write gets its promise before the change, and sends its accept after it has begun.
  const pending = new PendingDecision(cluster.until("the joint configuration", isJoint));
  const write = { kind: "write", payload: encodeText("v"), output: undefined } as const;
  const writing = cluster.change(n1, "k", () => (isJoint() ? write : pending));
  await expect(reconfigure(n1, [n2])).rejects.toMatchObject({ reason: "RECONFIG_ABORTED" });
  expect(await writing).toMatchObject({ version: 1 });
});
