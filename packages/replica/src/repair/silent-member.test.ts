import { expect, it, onTestFinished } from "vitest";
import { createMemoryStore } from "../memory/index.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

it("R29: a restarted node is repaired by another member if its first choice sends but never answers", async () => {
  const cluster = await startVirtualCluster(["a", "b", "c"], 1);
  onTestFinished(() => cluster.close());
  const [a, b, c] = [cluster.node("a"), cluster.node("b"), cluster.node("c")];
  cluster.network.filter((_, from, to) => ([from, to].includes(c.address) ? "drop" : "deliver"));
  await cluster.put(a, "k", "v");
  await c.restart();
  cluster.network.filter((_, from, to) => (from === c.address && to === b.address ? "drop" : "deliver"));
  const readLocally = async () => {
    const store = createMemoryStore(c.disk.clone());
    await store.open();
    return (await store.get(["k"]))[0]?.value;
  };
  await cluster.until("the repair", async () => (await readLocally()) !== undefined, 60_000);
  expect(await readLocally()).toBeDefined();
});
