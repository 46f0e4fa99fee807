import { afterEach, beforeEach, expect, it } from "vitest";
import { type TestNode, reconfigure } from "../test-support/cluster.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

// Tests the abort of a change whose coordinator got it chosen but notified no other member (R9).

const seed = Number(process.env["SEED"]);
console.info(`unheard change tests: SEED=${seed}`);

let cluster: VirtualCluster;
let a: TestNode;
let b: TestNode;
let c: TestNode;

/** Node a gets a joint configuration chosen and crashes. Nodes b and c have accepted it, but have not adopted it. */
beforeEach(async () => {
  cluster = await startVirtualCluster(["a", "b", "c"], seed);
  [a, b, c] = cluster.nodes as [TestNode, TestNode, TestNode];
  const d = await cluster.add("d");
  cluster.network.filter(({ messages }, _, to) => {
    const links = messages.flatMap(({ body }) => ("links" in body ? body.links : []));
    const isNewEpoch = links.some(({ configuration }) => configuration.epoch >= 4);
    return isNewEpoch && to !== a.address ? "drop" : "deliver";
  });
  reconfigure(a, [a, b, c, d]).catch(() => undefined);
  await cluster.until("a adopted", () => a.replica.status().configuration?.epoch === 4);
  a.crash();
  cluster.network.filter(undefined);
  expect(b.replica.status().configuration).toMatchObject({ kind: "stable", epoch: 3 });
});
afterEach(() => cluster.close());

it("an abort finds and aborts a change whose coordinator crashed before announcing it", async () => {
  const { configuration } = await b.replica.abort(cluster.now() + 20_000);
  expect(configuration).toMatchObject({ kind: "stable", epoch: 5, members: [{}, {}, {}] });
});

it("an abort fails with NO_QUORUM if no majority can confirm whether a change is in progress", async () => {
  c.crash();
  await expect(b.replica.abort(cluster.now() + 20_000)).rejects.toMatchObject({
    reason: "NO_QUORUM",
    outcome: "not-applied",
    message:
      "cannot tell whether a membership change is in progress: no majority of the members of epoch 3 answered; try again",
  });
});
