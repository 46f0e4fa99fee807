import { expect, it } from "vitest";
import { sameUrlFlags, withCluster } from "./support/cluster-fixture.ts";
import { longTimeoutFlags } from "./support/flags.ts";
import { Ledger, readBackThrough, waitForWrites } from "./support/load.ts";
import { startWriters } from "./support/writers.ts";

const names = ["n1", "n2", "n3"];

it("a cluster loses no acknowledged write when all nodes are killed simultaneously under load, three times", async () => {
  await withCluster({ names, flags: longTimeoutFlags }, async (cluster) => {
    const ledger = new Ledger();
    for (let round = 1; round <= 3; round++) {
      const writers = startWriters(cluster, ledger, round);
      await waitForWrites(writers);
      await Promise.all(cluster.runningNodes().map((node) => node.kill()));
      // The writers keep trying until the nodes are back. A write in flight during the crash may or may not be
      // applied, but an acknowledged one must not be lost.
      await Promise.all(names.map((name) => cluster.start(name, sameUrlFlags(cluster, name))));
      await waitForWrites(writers);
      await Promise.all(writers.map((writer) => writer.stop()));
      expect(await readBackThrough(cluster.endpoints(), ledger)).toEqual([]);
      expect(ledger.size).toBeGreaterThan(round * writers.length);
    }
  });
});
