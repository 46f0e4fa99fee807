import { levelOf, newestLevel } from "@quorate/membership";
import { expect, it, onTestFinished } from "vitest";
import type { Transport } from "../api/ports.ts";
import { type TestNode, formCluster, reconfigure, toTargets } from "../test-support/cluster.test-support.ts";
import { announcing } from "../test-support/older-transport.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

/** Forms a cluster of a, b and c at the format level of release 0.5.0. The `outdated` nodes have its peer protocol. */
async function setUp(outdated: string, transport = (same: Transport) => same) {
  const cluster = await startVirtualCluster([], 1, { firstLevel: 6, transport });
  onTestFinished(() => cluster.close());
  const start = (name: string) =>
    outdated.includes(name)
      ? cluster.start(name, { transport: cluster.network.transport(`memory://${name}`, { protocol: 7 }) })
      : cluster.start(name);
  for (const name of "abc") await start(name);
  await formCluster(cluster);
  const request = { target: toTargets(cluster.nodes), replace: [], expectedEpoch: undefined, upgrade: true };
  const upgrade = (dryRun = false) => cluster.node("a").replica.reconfigure({ ...request, dryRun }, () => {}, Infinity);
  return { cluster, start, upgrade };
}

const storeLevelOf = ({ replica }: TestNode) => replica.status().level;

it.each(["a", "c"])("an upgrade is rejected while the transport of %s cannot carry the level", async (name) => {
  const { cluster, upgrade } = await setUp(name);
  for (const dryRun of [true, false]) {
    await expect(upgrade(dryRun)).rejects.toMatchObject({
      reason: "MEMBER_OUTDATED",
      message: expect.stringContaining(
        `changed: ${name} at memory://${name} has a transport for peer protocol version 7`,
      ),
    });
  }
  expect(cluster.nodes.map(storeLevelOf)).toEqual([6, 6, 6]);
});

it("an upgrade is rejected if the transports declare no version of their own", async () => {
  const { upgrade } = await setUp("", (plain) => announcing(plain, 5));
  await expect(upgrade()).rejects.toThrow("peer protocol version 5");
});

it("a node whose transport cannot carry the configuration is rejected before it receives data", async () => {
  const { cluster, start, upgrade } = await setUp("d");
  expect(levelOf((await upgrade()).configuration)).toBe(newestLevel);
  const d = await start("d");
  await expect(reconfigure(cluster.node("a"), cluster.nodes)).rejects.toMatchObject({ reason: "MEMBER_OUTDATED" });
  expect(d.replica.status().stage.kind).toBe("blank");
});
