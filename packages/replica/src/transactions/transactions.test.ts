import { describe, expect, it, onTestFinished } from "vitest";
import type { Resolution, Transform } from "../api/transaction.ts";
import { decodeText, encodeText } from "../encoding/text.ts";
import type { TestNode } from "../test-support/cluster.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import { transactionFailpoints } from "./lock-resolver.ts";

const names = ["n1", "n2", "n3"];

async function start(seed: number, options: Parameters<typeof startVirtualCluster>[2] = {}): Promise<VirtualCluster> {
  const cluster = await startVirtualCluster(names, seed, options);
  onTestFinished(() => cluster.close());
  return cluster;
}

/** Transfers 1 from one account to another. */
function transfer(from: string, to: string): Transform<number> {
  return (contents): Resolution<number> => {
    const balanceOf = (key: string) => Number(decodeText(contents.get(key)?.payload ?? encodeText("0")));
    const [left, right] = [balanceOf(from) - 1, balanceOf(to) + 1];
    const writes = new Map([
      [from, encodeText(String(left))],
      [to, encodeText(String(right))],
    ]);
    return { writes, output: left + right };
  };
}

/** Reads the sum of the accounts atomically. */
async function readTotal(cluster: VirtualCluster, node: TestNode, keys: readonly string[]): Promise<number> {
  return await node.replica.transact(
    keys,
    (contents) => {
      const amounts = [...contents.values()].map((current) => Number(current && decodeText(current.payload)));
      return { writes: new Map(), output: amounts.reduce((sum, amount) => sum + amount, 0) };
    },
    cluster.now() + 10_000,
  );
}

describe("a transaction", () => {
  it("changes all of its keys, or none", async () => {
    const cluster = await start(1);
    const [n1, n2, n3] = cluster.nodes as [TestNode, TestNode, TestNode];
    await cluster.put(n1, "a", "5");
    await expect(n2.replica.transact(["b", "a"], transfer("a", "b"), cluster.now() + 5_000)).resolves.toBe(5);
    await expect(cluster.get(n3, "a")).resolves.toBe("4");
    await expect(cluster.get(n1, "b")).resolves.toBe("1");
    const rejection = new Error("not enough");
    const fail = () => {
      throw rejection;
    };
    await expect(n1.replica.transact(["a", "b"], fail, cluster.now() + 5_000)).rejects.toBe(rejection);
    await expect(cluster.get(n2, "a")).resolves.toBe("4");
    await expect(cluster.put(n3, "a", "free")).resolves.toMatchObject({ version: 3 });
  });

  it("deletes one key, creates another and only reads a third", async () => {
    const cluster = await start(2);
    const [n1, n2] = cluster.nodes as [TestNode, TestNode];
    await cluster.put(n1, "old", "kept");
    await n1.replica.transact(
      ["old", "new", "read"],
      (contents) => ({
        writes: new Map([
          ["old", undefined],
          ["new", contents.get("old")?.payload],
        ]),
        output: undefined,
      }),
      cluster.now() + 5_000,
    );
    await expect(cluster.get(n2, "old")).resolves.toBeUndefined();
    await expect(cluster.get(n2, "new")).resolves.toBe("kept");
    await cluster.until("the deleted keys are collected", () =>
      cluster.nodes.every(({ replica }) => replica.status().registers === 2),
    );
  });

  it("preserves the total of all accounts under concurrent transfers and reads", async () => {
    const cluster = await start(3);
    const accounts = ["a", "b", "c", "d"];
    for (const key of accounts) await cluster.put(cluster.node("n1"), key, "100");
    let transfers = 0;
    const totals: number[] = [];
    const clients = Array.from({ length: 12 }, async (_, client) => {
      const node = cluster.node(`n${1 + (client % 3)}`);
      for (let turn = 0; turn < 8; turn++) {
        const [from, to] = [accounts[(client + turn) % 4], accounts[(client * 3 + turn * 2 + 1) % 4]] as [
          string,
          string,
        ];
        if (from === to) totals.push(await readTotal(cluster, node, accounts));
        else
          await node.replica.transact([from, to], transfer(from, to), cluster.now() + 20_000).then(() => transfers++);
      }
    });
    await Promise.all(clients);
    expect(transfers).toBeGreaterThan(50);
    expect(new Set([...totals, await readTotal(cluster, cluster.node("n2"), accounts)])).toEqual(new Set([400]));
  });

  it.each(transactionFailpoints)(
    "stays atomic and releases its keys if its coordinator crashes at %s",
    async (point) => {
      const cluster = await start(4);
      let onReached = (): void => {};
      const isReached = new Promise<void>((resolve) => {
        onReached = resolve;
      });
      const failpoint = (name: string): Promise<void> => {
        if (name !== point) return Promise.resolve();
        onReached();
        return new Promise(() => {});
      };
      const dying = await cluster.add("n4", failpoint);
      const [n1, n2] = cluster.nodes as [TestNode, TestNode];
      const members = cluster.nodes.map(({ node, address }) => ({ node, address }));
      const request = { target: members, replace: [], expectedEpoch: undefined, dryRun: false };
      await n1.replica.reconfigure(request, () => {}, Number.POSITIVE_INFINITY);
      await cluster.put(n1, "a", "5");
      await cluster.put(n1, "b", "5");
      void dying.replica.transact(["a", "b"], transfer("a", "b"), cluster.now() + 5_000).catch(() => {});
      await isReached;
      dying.crash();
      const diedAtMs = cluster.now();
      const found = [await cluster.get(n2, "a"), await cluster.get(n1, "b")];
      const isDecided = point === "txn-decided" || point === "txn-finished";
      expect(found).toEqual(isDecided ? ["4", "6"] : ["5", "5"]);
      await cluster.put(n2, "b", "mine");
      expect(cluster.now() - diedAtMs).toBeLessThan(1_000);
    },
  );

  it("is completed in the background after its coordinator stalls, even if its keys are not accessed", async () => {
    const cluster = await start(5);
    const [n1, n2] = cluster.nodes as [TestNode, TestNode];
    await cluster.put(n1, "a", "5");
    const dying = await cluster.add("n4", (name) =>
      name === "txn-decided" ? new Promise(() => {}) : Promise.resolve(),
    );
    const members = cluster.nodes.map(({ node, address }) => ({ node, address }));
    const request = { target: members, replace: [], expectedEpoch: undefined, dryRun: false };
    await n1.replica.reconfigure(request, () => {}, Number.POSITIVE_INFINITY);
    void dying.replica.transact(["a", "b"], transfer("a", "b"), cluster.now() + 5_000).catch(() => {});
    await cluster.until("a member has the secondary write", async () => {
      const { registers } = await n2.replica.inspect({ prefix: "b", after: undefined, entriesMax: 1 });
      return registers[0]?.content.kind === "value";
    });
  });

  it("is aborted in the background after one wait, even if its locks exceed the index window", async () => {
    const failpoint = (name: string): Promise<void> =>
      name === "txn-held" ? new Promise(() => {}) : Promise.resolve();
    const cluster = await start(5, { limits: { alwaysLocks: true, windowEntriesMax: 2 }, failpoint });
    const [n1, n2] = cluster.nodes as [TestNode, TestNode];
    const keys = ["a", "b", "c", "d", "e", "f", "g", "h"];
    void n1.replica.transact(keys, transfer("a", "b"), cluster.now() + 5_000).catch(() => {});
    await cluster.until("all keys are locked", () => n2.replica.status().held === keys.length);
    n1.crash();
    await cluster.pause(4_900);
    expect(n2.replica.status().held).toBe(keys.length);
    await cluster.until("all keys are unlocked", () => n2.replica.status().held === 0, 4_000);
  });

  it("completes before a drain of its node ends", async () => {
    const cluster = await start(9, { limits: { alwaysLocks: true } });
    const [n1, n2] = cluster.nodes as [TestNode, TestNode];
    const slowTransform: Transform<string> = async () => {
      await cluster.pause(60);
      return { writes: new Map([["b", encodeText("made")]]), output: "done" };
    };
    const done = n1.replica.transact(["a", "b"], slowTransform, cluster.now() + 5_000);
    await cluster.pause(20);
    const changed = cluster.put(n1, "b", "later");
    await cluster.pause(20);
    await n1.replica.drain(cluster.now() + 5_000);
    await n1.replica.close();
    await expect(done).resolves.toBe("done");
    await expect(changed).resolves.toMatchObject({ version: 2 });
    await expect(cluster.get(n2, "b")).resolves.toBe("later");
  });

  it("counts the changes that it blocks towards the limit of pending operations", async () => {
    const cluster = await start(12, { limits: { alwaysLocks: true, pendingOperationsMax: 10 } });
    const [n1, n2] = cluster.nodes as [TestNode, TestNode];
    const slowTransform: Transform<void> = async () => {
      await cluster.pause(60);
      return { writes: new Map(), output: undefined };
    };
    const done = n1.replica.transact(["a", "b"], slowTransform, cluster.now() + 5_000);
    await cluster.pause(20);
    const refused: unknown[] = [];
    const changes = Array.from({ length: 15 }, async (_, each) => {
      await cluster.pause(each);
      await cluster.put(n2, "b", String(each)).catch((error: unknown) => refused.push(error));
    });
    await cluster.pause(30);
    expect(refused).toHaveLength(5);
    for (const error of refused) expect(error).toMatchObject({ reason: "OVERLOADED", outcome: "not-applied" });
    await Promise.all([done, ...changes]);
    expect(refused).toHaveLength(5);
  });

  it("does not delay the shutdown of a node whose write it blocks", async () => {
    const cluster = await start(10, { limits: { alwaysLocks: true } });
    const [n1, n2] = cluster.nodes as [TestNode, TestNode];
    const slowTransform: Transform<void> = async () => {
      await cluster.pause(90);
      return { writes: new Map(), output: undefined };
    };
    const done = n1.replica.transact(["a", "b"], slowTransform, cluster.now() + 5_000);
    await cluster.pause(20);
    const stopped = cluster.put(n2, "b", "never").catch((error: unknown) => error);
    await cluster.pause(20);
    const closedAtMs = cluster.now();
    await n2.replica.close();
    await expect(stopped).resolves.toMatchObject({ reason: "NOT_READY", outcome: "not-applied" });
    expect(cluster.now() - closedAtMs).toBeLessThan(10);
    await done;
  });

  it("runs a slow transform only once if no other operation waits for its keys", async () => {
    const cluster = await start(7);
    const [n1, n2] = cluster.nodes as [TestNode, TestNode];
    let runs = 0;
    const slowTransform: Transform<string> = async () => {
      runs++;
      await cluster.pause(4_000);
      return { writes: new Map([["b", encodeText("made")]]), output: "done" };
    };
    await expect(n1.replica.transact(["a", "b"], slowTransform, cluster.now() + 10_000)).resolves.toBe("done");
    await expect(cluster.get(n2, "b")).resolves.toBe("made");
    expect(runs).toBe(1);
  });

  it.each([["one key", ["a"]] as const, ["two keys", ["a", "c"]] as const])(
    "rejects a write to an undeclared key if it declared %s",
    async (_, keys) => {
      const cluster = await start(8);
      const [n1] = cluster.nodes as [TestNode];
      const writeUndeclared: Transform<void> = () => ({
        writes: new Map([["b", encodeText("lost")]]),
        output: undefined,
      });
      const refused = n1.replica.transact(keys, writeUndeclared, cluster.now() + 5_000);
      await expect(refused).rejects.toMatchObject({ reason: "INVALID_ARGUMENT", outcome: "not-applied" });
    },
  );

  it.each([
    ["not-applied if it only read", new Map<string, Uint8Array>(), "not-applied"],
    ["unknown if it wrote", new Map([["b", encodeText("1")]]), "unknown"],
  ] as const)("reports a lost quorum at commit time as %s", async (_, writes, outcome) => {
    const cluster = await start(11);
    const [n1, ...others] = cluster.nodes as [TestNode, ...TestNode[]];
    const crashOthers: Transform<void> = () => {
      for (const node of others) node.crash();
      return { writes, output: undefined };
    };
    const lost = n1.replica.transact(["a", "b"], crashOthers, cluster.now() + 1_000);
    await expect(lost).rejects.toMatchObject({ outcome });
  });

  it("returns a failed comparison without waiting for a slow transaction on the same keys", async () => {
    const cluster = await start(7);
    const { replica } = cluster.node("n1");
    for (const key of ["a", "b"]) await cluster.put(cluster.node("n1"), key, "1");
    const deadline = cluster.now() + 30_000;
    const first = replica.transact(["a", "b"], transfer("a", "b"), deadline);
    let resume = (): void => {};
    const slow = replica.transact(
      ["a", "b"],
      () =>
        new Promise<Resolution<string>>((resolve) => (resume = () => resolve({ writes: new Map(), output: "slow" }))),
      deadline,
    );
    const compared = replica.transact(
      ["a", "b"],
      (contents) => {
        const isStill = decodeText(contents.get("a")?.payload ?? encodeText("")) === "1";
        return { writes: new Map(isStill ? [["a", encodeText("mine")]] : []), output: isStill };
      },
      deadline,
    );
    await first;
    await expect(compared).resolves.toBe(false);
    resume();
    await expect(slow).resolves.toBe("slow");
  });
});
