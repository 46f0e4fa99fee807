import { expect, it } from "vitest";
import { withCluster } from "./support/cluster-fixture.ts";
import { Ledger, readBackThrough, waitForWrites } from "./support/load.ts";
import { startWriters } from "./support/writers.ts";

it("a cluster keeps serving the clients of other nodes when one of five is paused or two of five are killed", async () => {
  await withCluster({ names: ["n1", "n2", "n3", "n4", "n5"], flags: [] }, async (cluster) => {
    const ledger = new Ledger();
    const writers = startWriters(cluster, ledger);
    await waitForWrites(writers);
    cluster.node("n5").pause();
    await waitForWrites(writers);
    cluster.node("n5").resume();
    await waitForWrites(writers);
    await Promise.all(["n4", "n5"].map((name) => cluster.node(name).kill()));
    await waitForWrites(writers);
    for (const { longestPauseMs, notApplied, unknown } of await Promise.all(writers.map((writer) => writer.stop()))) {
      expect(longestPauseMs).toBeLessThan(5_000);
      expect([...notApplied, ...unknown]).toEqual([]);
    }
    expect(await readBackThrough(cluster.endpoints(), ledger)).toEqual([]);
  });
});
