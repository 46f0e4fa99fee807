import { describe, expect, it, onTestFinished } from "vitest";
import { encodeText } from "../encoding/text.ts";
import type { TestNode } from "../test-support/cluster.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

const writeAll = (keys: readonly string[]) => ({
  writes: new Map(keys.map((key) => [key, encodeText("new")])),
  output: undefined,
});

/** Leaves a commit record for a and b on n1 alone, and lets the majority abort its transaction. n1 stays isolated. */
async function setUpMinorityCommit(seed: number) {
  const cluster = await startVirtualCluster(["n1", "n2", "n3"], seed, { limits: { alwaysLocks: true } });
  onTestFinished(() => cluster.close());
  const [n1, n2, n3] = cluster.nodes as [TestNode, TestNode, TestNode];
  for (const key of ["a", "b"]) await cluster.put(n1, key, "old");
  const startMs = cluster.now();
  const isolateBeforeCommit = () => {
    for (const { address } of [n2, n3]) cluster.network.cut(n1.address, address);
    return writeAll(["a", "b"]);
  };
  const transaction = n1.replica.transact(["a", "b"], isolateBeforeCommit, cluster.now() + 500);
  await expect(transaction).rejects.toMatchObject({ outcome: "unknown" });
  // This read aborts the transaction on its primary key, and leaves b locked.
  expect(await cluster.get(n2, "a")).toBe("old");
  const healAndRead = async () => {
    cluster.network.heal();
    await cluster.pause(3_000);
    return [await cluster.get(n2, "a"), await cluster.get(n2, "b")];
  };
  return { cluster, n1, startMs, healAndRead };
}

describe.each([1, 2, 3, 4])("a commit record that only a minority accepted (seed %i)", (seed) => {
  it("is not applied by background recovery", async () => {
    const { cluster, startMs, healAndRead } = await setUpMinorityCommit(seed);
    // Recovery starts 5 to 6 s after a node has stored a lock or commit record.
    await cluster.pause(startMs + 5_400 - cluster.now());
    expect(await healAndRead()).toEqual(["old", "old"]);
  });

  it("is not applied by a transaction that waits for the primary key", async () => {
    const { cluster, n1, healAndRead } = await setUpMinorityCommit(seed);
    n1.crash();
    await cluster.pause(50);
    await n1.restart();
    const waiting = n1.replica.transact(["a", "c"], () => writeAll(["c"]), cluster.now() + 5_000);
    await cluster.pause(200);
    expect(await healAndRead()).toEqual(["old", "old"]);
    await waiting;
  });
});
