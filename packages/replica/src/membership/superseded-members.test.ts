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

it.each(["installed", "adopted"])("R11: a change ends if the member whose %s it awaits is replaced", async (kind) => {
  const cluster = await startVirtualCluster(["a", "b", "c"], 1);
  onTestFinished(() => cluster.close());
  const [a, b, c, d] = [cluster.node("a"), cluster.node("b"), cluster.node("c"), await cluster.add("d")];
  const epoch = a.replica.status().configuration?.epoch ?? 0;
  let [isCut, isReplaced] = [false, false];
  cluster.network.filter(({ messages }, from, to) => {
    // The coordinator's heartbeats would keep the others from finishing its change.
    if (kind === "installed" && isCut && !isReplaced && from === a.address) return "drop";
    if (from !== c.address || to !== a.address) return "deliver";
    isCut ||= messages.some(({ body }) => body.kind === kind && (body.kind !== "adopted" || body.epoch > epoch + 1));
    return isCut ? "drop" : "deliver";
  });
  let result: unknown = "pending";
  reconfigure(a, [b, c]).then(
    () => (result = "done"),
    (error: unknown) => (result = error),
  );
  await cluster.pause(3_000);
  expect(result).toBe("pending");
  await reconfigure(b, [b, d]);
  isReplaced = true;
  await cluster.pause(5_000);
  expect(result).toMatchObject({ outcome: "unknown", message: expect.stringContaining("already advanced") });
  expect(a.replica.status().stage).toMatchObject({ kind: "retired" });
});
