import { levelOf, newestLevel } from "@quorate/membership";
import { upgradeStepNames } from "@quorate/membership/internal";
import { afterEach, describe, expect, it } from "vitest";
import { type TestNode, reconfigure, toTargets } from "../test-support/cluster.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

const seed = Number(process.env["SEED"]);
console.info(`upgrade tests: SEED=${seed}`);

let cluster: VirtualCluster;
afterEach(() => cluster.close());

/** Returns the format level of a node's configuration, and that of its store. */
function levelsOf({ replica }: TestNode): readonly (number | undefined)[] {
  const { configuration, level } = replica.status();
  return [configuration && levelOf(configuration), level];
}

async function upgrade(by: TestNode): Promise<void> {
  const request = {
    target: toTargets(cluster.nodes),
    replace: [],
    expectedEpoch: undefined,
    dryRun: false,
    upgrade: true,
  };
  await by.replica.reconfigure(request, () => {}, Number.POSITIVE_INFINITY);
}

const newest = [newestLevel, newestLevel];

describe("upgrading a cluster from format level 7 (R26)", () => {
  it("raises all members to the newest level, after which restarts and membership changes still work", async () => {
    cluster = await startVirtualCluster(["a", "b", "c"], seed, { firstLevel: 7 });
    const [a, b, c] = ["a", "b", "c"].map((name) => cluster.node(name)) as [TestNode, TestNode, TestNode];
    await cluster.put(a, "before", "1");
    expect(cluster.nodes.map(levelsOf)).toEqual([
      [7, 7],
      [7, 7],
      [7, 7],
    ]);
    const epoch = b.replica.status().configuration?.epoch ?? 0;
    await upgrade(b);
    expect(b.replica.status().configuration?.epoch).toBe(epoch + 1);
    expect(cluster.nodes.map(levelsOf)).toEqual([newest, newest, newest]);
    // A second upgrade has no effect.
    await upgrade(a);
    expect(a.replica.status().configuration?.epoch).toBe(epoch + 1);
    c.crash();
    await c.restart();
    expect(levelsOf(c)).toEqual(newest);
    const d = await cluster.add("d");
    expect(levelsOf(d)).toEqual([undefined, 1]);
    await reconfigure(a, [b, c, d]);
    expect(levelsOf(d)).toEqual(newest);
    expect(await cluster.get(d, "before")).toBe("1");
  });

  it.each(upgradeStepNames)(
    "keeps serving after the coordinator crashes at %s, and completes when retried on another member",
    async (step) => {
      cluster = await startVirtualCluster(["a"], seed, { firstLevel: 7 });
      const dead = Promise.withResolvers<void>();
      const [a, b] = [cluster.node("a"), await cluster.add("b")];
      const c = await cluster.add("c", async (name) => {
        if (name !== step) return;
        c.crash();
        dead.resolve();
        await new Promise(() => undefined);
      });
      await reconfigure(a, [a, b, c]);
      upgrade(c).catch(() => undefined);
      await dead.promise;
      await cluster.put(a, "meanwhile", "1");
      expect(await cluster.get(b, "meanwhile")).toBe("1");
      await c.restart();
      await upgrade(a);
      await cluster.until("all know the newest level", () =>
        cluster.nodes.every((node) => levelsOf(node).every((level) => level === newestLevel)),
      );
      expect(await cluster.get(c, "meanwhile")).toBe("1");
    },
  );
});
