import { afterEach, beforeEach, expect, it } from "vitest";
import { type TestNode, reconfigure, toTargets } from "../test-support/cluster.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

// Tests R11 for a request whose member list another node has already committed.

const seed = Number(process.env["SEED"]);
console.info(`unchanged change tests: SEED=${seed}`);

let cluster: VirtualCluster;
let a: TestNode;
let b: TestNode;

/** Five members, of which only a and b have adopted the configuration of five. */
beforeEach(async () => {
  cluster = await startVirtualCluster(["a", "b", "c"], seed);
  [a, b] = cluster.nodes as [TestNode, TestNode];
  for (const name of ["d", "e"]) await cluster.add(name);
  cluster.network.filter(({ messages }, _, to) => {
    const links = messages.flatMap(({ body }) => ("links" in body ? body.links : []));
    const isNewEpoch = links.some(({ configuration }) => configuration.epoch >= 5);
    return isNewEpoch && to !== a.address && to !== b.address ? "drop" : "deliver";
  });
  reconfigure(b, cluster.nodes).catch(() => undefined);
  await cluster.until("a adopted", () => a.replica.status().configuration?.epoch === 5);
});
afterEach(() => cluster.close());

const sameMembersRequest = () => ({ target: toTargets(cluster.nodes), replace: [], expectedEpoch: undefined });

it("a request for the current members succeeds only after a majority has adopted them", async () => {
  await expect(
    a.replica.reconfigure({ ...sameMembersRequest(), dryRun: false }, () => {}, Infinity),
  ).rejects.toMatchObject({
    reason: "NO_QUORUM",
    outcome: "not-applied",
    message: expect.stringContaining("at epoch 5, but no majority of them has confirmed"),
  });
  const change = a.replica.reconfigure({ ...sameMembersRequest(), dryRun: false }, () => {}, Infinity);
  cluster.network.filter(undefined);
  expect((await change).configuration.epoch).toBe(5);
  const adopted = cluster.nodes.filter(({ replica }) => replica.status().configuration?.epoch === 5);
  expect(adopted.length).toBeGreaterThanOrEqual(3);
});

it("a dry run for the current members succeeds without waiting for a majority to adopt them", async () => {
  const link = await a.replica.reconfigure({ ...sameMembersRequest(), dryRun: true }, () => {}, Infinity);
  expect(link.configuration.epoch).toBe(5);
});
