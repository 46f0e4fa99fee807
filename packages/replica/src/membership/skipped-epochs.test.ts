import { afterEach, describe, expect, it } from "vitest";
import { type TestNode, reconfigure } from "../test-support/cluster.test-support.ts";
import { holdLevel } from "../test-support/outdated.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

let cluster: VirtualCluster;
afterEach(() => cluster.close());

const epochOf = ({ replica }: TestNode) => replica.status().configuration?.epoch;

function isolate({ address }: TestNode): void {
  cluster.network.filter((_, from, to) => (from === address || to === address ? "drop" : "deliver"));
}

async function hasKey({ replica }: TestNode, key: string): Promise<boolean> {
  const { registers } = await replica.inspect({ prefix: key, after: undefined, entriesMax: 1 });
  return registers.length > 0;
}

describe("a store that adopts several epochs in one step", () => {
  it.each([3, 4])("starts a repair if one of them changed the members (R29, format level %i)", async (firstLevel) => {
    // The background comparison is too slow to copy the key within this test.
    const limits = { repair: { entriesMax: 100, everyMs: 1e9, hurryMs: 10 } };
    cluster = await startVirtualCluster(["a", "b", "c"], 1, { ...holdLevel(firstLevel).options, limits });
    const [a, b, c] = cluster.nodes as [TestNode, TestNode, TestNode];
    const d = await cluster.add("d");
    await cluster.pause(5_000);
    isolate(c);
    await reconfigure(a, [a, b, c, d]);
    await cluster.put(a, "key", "1");
    await (await a.replica.cut(cluster.now() + 5_000)).close();
    await cluster.pause(5_000);
    cluster.network.filter(undefined);
    await cluster.until("c has the key", () => hasKey(c, "key"));
    expect(epochOf(c)).toBe(epochOf(a));
  });

  it.each([3, 4])(
    "detects its removal even if it missed the commit that added it (format level %i)",
    async (firstLevel) => {
      cluster = await startVirtualCluster(["a", "b"], 1, holdLevel(firstLevel).options);
      const [a, b] = cluster.nodes as [TestNode, TestNode];
      const c = await cluster.add("c");
      const joinEpoch = (epochOf(a) ?? 0) + 1;
      // c receives nothing after the joint epoch that adds it, until its removal is committed.
      cluster.network.filter(({ messages, epoch }, from, to) => {
        if (from !== c.address && to !== c.address) return "deliver";
        const offered = messages.flatMap(({ body }) => ("links" in body ? body.links : []));
        const newest = Math.max(epoch, ...offered.map(({ configuration }) => configuration.epoch));
        return newest <= joinEpoch || newest === joinEpoch + 3 ? "deliver" : "drop";
      });
      await reconfigure(a, [a, b, c]);
      expect(c.replica.status().stage).toEqual({ kind: "joining" });
      await reconfigure(a, [a, b]);
      await cluster.until("c is retired", () => c.replica.status().stage.kind === "retired");
      expect(c.replica.status().stage).toEqual({ kind: "retired", removed: true });
    },
  );
});
