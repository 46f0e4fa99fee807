import { describe, expect, it } from "vitest";
import type { OperationError } from "./api/error.ts";
import { type SurvivingStore, surveyStores } from "./restore/survey.ts";
import { type MemoryDisk, createMemoryDisk, createMemoryStore } from "./memory/index.ts";
import type { TestNode } from "./test-support/cluster.test-support.ts";
import { type WitnessCluster, startWitnessCluster } from "./test-support/witness.test-support.ts";

const startPair = (): Promise<WitnessCluster> => startWitnessCluster(1, { limits: { settleMs: 100 } });

/** Isolates `b` until `a` has failed over. `b` does not learn of it. */
async function suspendB({ a, b, w, isolate, untilLayout }: WitnessCluster): Promise<void> {
  isolate(b);
  await untilLayout("a b:suspended w:witness", a, w);
}

const everything = { from: "", end: undefined, entriesMax: 100, bytesMax: 1_000_000 };

/** Starts every kind of range operation, and resolves with the errors. */
function collectErrors({ now }: WitnessCluster, { replica }: TestNode): Promise<readonly unknown[]> {
  const deadline = now() + 30_000;
  const operations = [
    () => replica.list(everything, deadline),
    () => replica.snapshot({ ...everything, before: undefined }, deadline),
    () => replica.readTogether(["k", "l"], 1_000, deadline),
    () => replica.cut(deadline),
    async () => {
      const watch = replica.watch(everything);
      while ((await watch.next()) !== undefined);
    },
  ];
  const summarizeError = ({ reason, outcome, metadata }: OperationError) => ({
    reason,
    outcome,
    role: metadata["role"],
  });
  return Promise.all(operations.map((start) => start().then(() => "succeeded", summarizeError)));
}

function expectedErrors(role: string): readonly unknown[] {
  return Array.from({ length: 5 }, () => ({ reason: "NOT_READY", outcome: "not-applied", role }));
}

describe("lists, snapshots, backups and watches in a cluster with a witness", () => {
  it("are rejected by a witness", async () => {
    const cluster = await startPair();
    const { w } = cluster;
    expect(await collectErrors(cluster, w)).toEqual(expectedErrors("witness"));
  });

  it("fail on a voter once it learns that it is suspended", async () => {
    const cluster = await startPair();
    const { a, b } = cluster;
    await cluster.put(a, "k", "old");
    await suspendB(cluster);
    await cluster.put(a, "k", "new");
    expect(b.replica.status().role).toBe("voter");
    const running = collectErrors(cluster, b);
    await cluster.pause(1_000);
    // The witness notifies b of the failover, but b cannot rejoin because it cannot reach a.
    cluster.network.heal();
    cluster.network.cut(a.address, b.address);
    expect(await running).toEqual(expectedErrors("suspended"));
    expect(await collectErrors(cluster, b)).toEqual(expectedErrors("suspended"));
  });

  it("continue on the surviving voter after a failover", async () => {
    const cluster = await startPair();
    const { a } = cluster;
    const watch = a.replica.watch(everything);
    expect(await watch.next()).toMatchObject([{ kind: "synced" }]);
    await suspendB(cluster);
    await cluster.put(a, "k", "new");
    expect(await watch.next()).toMatchObject([{ kind: "put", key: "k" }]);
    const snapshot = await a.replica.snapshot({ ...everything, before: undefined }, cluster.now() + 1_000);
    expect(snapshot.entries).toMatchObject([{ key: "k" }]);
    expect((await a.replica.cut(cluster.now() + 1_000)).members).toEqual(["a"]);
  });
});

describe("a backup of a cluster with a witness", () => {
  it("reads both voters and not the witness", async () => {
    const cluster = await startPair();
    const { b } = cluster;
    expect((await b.replica.cut(cluster.now() + 1_000)).members).toEqual(["a", "b"]);
  });
});

describe("garbage collection in a cluster with a witness", () => {
  it("does not need the witness", async () => {
    const cluster = await startPair();
    const { a, b, w } = cluster;
    w.crash();
    await cluster.put(a, "k", "old");
    await cluster.remove(a, "k");
    await cluster.until("both voters have collected the key", () =>
      [a, b].every(({ replica }) => replica.status().collection.collected > 0),
    );
    expect(a.replica.status().registers).toBe(1);
  });

  it("is blocked by a suspended voter, and resumes after that voter returns", async () => {
    const cluster = await startPair();
    const { a, b } = cluster;
    await cluster.put(a, "k", "old");
    await suspendB(cluster);
    await cluster.remove(a, "k");
    await cluster.pause(2_000);
    expect(a.replica.status().collection).toEqual({ waiting: 1, blockedBy: ["b"], collected: 0 });
    cluster.network.heal();
    await cluster.until("the key is collected", () => a.replica.status().collection.collected > 0);
    expect(await cluster.get(b, "k")).toBeUndefined();
  });
});

describe("repair in a cluster with a witness", () => {
  const lagOf = ({ replica }: TestNode) => replica.status().standings.map(({ node, isBehind }) => [node, isBehind]);

  it("compares only voters, and does not report a restarted sole voter as lagging", async () => {
    const cluster = await startPair();
    const { a, w } = cluster;
    expect(lagOf(a)).toEqual([
      ["a", false],
      ["b", false],
    ]);
    expect(lagOf(w)).toEqual([]);
    await suspendB(cluster);
    expect(lagOf(a)).toEqual([["a", false]]);
    a.crash();
    await a.restart();
    expect(lagOf(a)).toEqual([["a", false]]);
  });
});

describe("disaster recovery of a cluster with a witness", () => {
  /** Starts a cluster whose disks can be read directly. */
  async function startWithDisks(): Promise<{
    cluster: WitnessCluster;
    diskOf: (node: TestNode) => Promise<SurvivingStore>;
  }> {
    const disks: MemoryDisk[] = [];
    const store = () => {
      const disk = createMemoryDisk();
      disks.push(disk);
      return createMemoryStore(disk);
    };
    const cluster = await startWitnessCluster(1, { store });
    const diskOf = async (node: TestNode): Promise<SurvivingStore> => {
      const disk = disks.at(cluster.nodes.indexOf(node));
      if (disk === undefined) throw new Error(`${node.node} has no disk`);
      const copy = createMemoryStore(disk.clone());
      return { head: await copy.open(), list: (...range) => copy.list(...range) };
    };
    return { cluster, diskOf };
  }

  it("is complete with the sole voter's disk, and reports loss without it", async () => {
    const { cluster, diskOf } = await startWithDisks();
    const { a, b, w } = cluster;
    await suspendB(cluster);
    expect(surveyStores([await diskOf(a)])).toMatchObject({ isMajority: true, missing: [{ node: "b" }] });
    expect(surveyStores([await diskOf(b)])).toMatchObject({ isMajority: false, missing: [{ node: "a" }] });
    expect(surveyStores([await diskOf(b), await diskOf(w)])).toMatchObject({
      isMajority: false,
      missing: [{ node: "a" }],
    });
  });

  it("is rejected with only the witness's disk", async () => {
    const { cluster, diskOf } = await startWithDisks();
    expect(surveyStores([await diskOf(cluster.w)])).toMatch(
      /requires the store of a voter, got only that of the witness w/,
    );
  });
});
