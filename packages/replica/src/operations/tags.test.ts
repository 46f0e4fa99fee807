import { expect, it, onTestFinished } from "vitest";
import { encodeText } from "../encoding/text.ts";
import type { TestNode } from "../test-support/cluster.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

async function startCluster() {
  const cluster = await startVirtualCluster(["n1", "n2", "n3"], 1);
  onTestFinished(() => cluster.close());
  const [n1] = cluster.nodes as [TestNode];
  const writeTaggedValue = () =>
    n1.replica.change(
      "a",
      () => ({ kind: "write", payload: encodeText("x"), tag: "T", output: 1 }),
      cluster.now() + 10_000,
    );
  return { cluster, n1, tag: writeTaggedValue };
}

it("a watch event includes the metadata tag stored with the value", async () => {
  const { cluster, n1, tag: writeTaggedValue } = await startCluster();
  await writeTaggedValue();
  const watch = n1.replica.watch({ from: "a", end: "b", keysOnly: false, after: undefined });
  let received: Awaited<ReturnType<typeof watch.next>>;
  void watch.next().then((events) => (received = events));
  await cluster.until("the watch delivers the key", () => received !== undefined);
  expect(received?.find(({ kind }) => kind === "put")).toMatchObject({ current: { tag: "T" } });
});
