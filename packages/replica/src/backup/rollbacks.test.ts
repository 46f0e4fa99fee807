import { afterEach, describe, expect, it } from "vitest";
import type { BackupSnapshotEntry } from "../api/backup-snapshot.ts";
import type { Frame, Message } from "../api/frame.ts";
import { decodeText, encodeText } from "../encoding/text.ts";
import { readRecords } from "../encoding/transaction-record.ts";
import { createMemoryStore } from "../memory/index.ts";
import { BackupResolver } from "../restore/backup-resolver.ts";
import { findUndecidedTransactions, mergeStoreRegisters } from "../restore/merge-stores.ts";
import { type TestNode } from "../test-support/cluster.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

const seed = Number(process.env["SEED"]);
console.info(`rollback tests: SEED=${seed}`);

let cluster: VirtualCluster;
let a: TestNode;
let b: TestNode;
let c: TestNode;
afterEach(() => cluster.close());

type Contents = Record<string, string>;

async function startCluster(initial: Contents): Promise<void> {
  cluster = await startVirtualCluster(["a", "b", "c"], seed);
  [a, b, c] = [cluster.node("a"), cluster.node("b"), cluster.node("c")];
  for (const [key, text] of Object.entries(initial)) await cluster.put(a, key, text);
}

function carries({ messages }: Frame, ...kinds: Message["body"]["kind"][]): boolean {
  return messages.some(({ body }) => kinds.includes(body.kind));
}

/** Also drops the requests of background repair, which would otherwise recover the transactions first. */
function dropFrames(isDropped: (frame: Frame, to: string) => boolean): void {
  cluster.network.filter((frame, _, to) => (isDropped(frame, to) || carries(frame, "fetch") ? "drop" : "deliver"));
}

async function recordsOn({ disk }: TestNode): Promise<readonly string[]> {
  const { meta } = await createMemoryStore(disk.clone()).open();
  return readRecords(meta).map(({ previous }) => (previous === undefined ? "committed" : "unmarked"));
}

/** Writes "new" to all keys in one transaction through node a. */
function transact(keys: readonly string[]): Promise<undefined> {
  const writes = new Map(keys.map((key) => [key, encodeText("new")]));
  return a.replica.transact(keys, () => ({ writes, output: undefined }), cluster.now() + 5_000);
}

/** Lets only a accept each transaction, and overwrites the last key of each while a is down. */
async function abandonOnMinority(transactions: readonly (readonly string[])[]): Promise<void> {
  dropFrames((frame) => carries(frame, "acceptAll"));
  for (const [index, keys] of transactions.entries()) {
    transact(keys).catch(() => undefined);
    await cluster.until("a has accepted the transaction", async () => (await recordsOn(a)).length > index);
  }
  a.crash();
  for (const keys of transactions) await cluster.put(b, keys.at(-1) as string, "later");
}

/** Commits x and y on a and b, overwrites y, and stops a. Node c accepts both writes, but misses the commit. */
async function commitAndOverwrite(recordOnB: "committed" | "forgotten"): Promise<void> {
  dropFrames((frame, to) =>
    to === c.address ? carries(frame, "commit", "forget") : recordOnB === "committed" && carries(frame, "forget"),
  );
  await transact(["x", "y"]);
  await cluster.until("b has marked the record", async () => (await recordsOn(b)).includes("committed"));
  const expected = recordOnB === "committed" ? ["committed"] : [];
  // A forgotten record is deleted with the next write.
  await cluster.until(`the record on b is ${recordOnB}`, async () => {
    await cluster.put(a, "y", "later");
    return (await recordsOn(b)).length === expected.length;
  });
  a.crash();
  expect([await recordsOn(b), await recordsOn(c)]).toEqual([expected, ["unmarked"]]);
}

async function resolveContents(pages: AsyncIterable<readonly BackupSnapshotEntry[]>): Promise<Contents> {
  const contents: Contents = {};
  const resolver = new BackupResolver();
  for await (const page of pages) {
    for (const { key, content } of page) {
      const entry = resolver.settle(key, content);
      if (entry !== undefined) contents[key] = decodeText(entry.payload);
    }
  }
  return contents;
}

async function backUp(node: TestNode): Promise<Contents> {
  const snapshot = await node.replica.cut(cluster.now() + 5_000);
  const contents = await resolveContents(snapshot.pages());
  await snapshot.close();
  return contents;
}

async function rescue(...nodes: readonly TestNode[]): Promise<unknown> {
  const copies = nodes.map(({ disk }) => createMemoryStore(disk.clone()));
  const stores = await Promise.all(
    copies.map(async (copy) => ({ head: await copy.open(), list: copy.list.bind(copy) })),
  );
  const contents = await resolveContents(mergeStoreRegisters(stores));
  return { contents, undecided: await findUndecidedTransactions(stores) };
}

describe("backup of unfinished transactions (M11)", () => {
  it("rolls back a transaction that a minority accepted, if one of its keys was overwritten", async () => {
    await startCluster({ x: "old", y: "old" });
    await abandonOnMinority([["absent", "x", "y"]]);
    await a.restart();
    expect(await backUp(a)).toEqual({ x: "old", y: "later" });
    expect(await recordsOn(a)).toEqual(["unmarked"]);
  });

  it("keeps an acknowledged transaction that no snapshot has marked committed", async () => {
    // These keys sort between y and the cursor from which y is read.
    const neighbors = { "x\u{10ffff}1": "other", "x\u{10ffff}2": "other" };
    await startCluster({ x: "old", y: "old", ...neighbors });
    dropFrames((frame, to) => carries(frame, "commit") || (to === c.address && carries(frame, "acceptAll")));
    await transact(["x", "y"]);
    a.crash();
    expect(await backUp(c)).toEqual({ x: "new", y: "new", ...neighbors });
    expect([await recordsOn(b), await recordsOn(c)]).toEqual([["unmarked"], []]);
  });

  it.each(["committed", "forgotten"] as const)(
    "keeps a partly overwritten transaction whose record is unmarked on one member and %s on the other",
    async (recordOnB) => {
      await startCluster({ x: "old", y: "old" });
      await commitAndOverwrite(recordOnB);
      expect(await backUp(c)).toEqual({ x: "new", y: "later" });
    },
  );

  it("reads another member's records from several pages", async () => {
    const pairs = Array.from({ length: 5 }, (_, at) => [`x${at}`, `y${at}`] as const);
    const large = Object.fromEntries(pairs.map(([x]) => [x, x.repeat(12_000)]));
    await startCluster(large);
    await abandonOnMinority(pairs);
    await a.restart();
    c.crash();
    let pages = 0;
    dropFrames((frame) => {
      if (carries(frame, "recordPage")) pages++;
      return false;
    });
    expect(await backUp(b)).toEqual({ ...large, ...Object.fromEntries(pairs.map(([, y]) => [y, "later"])) });
    expect(pages).toBe(3);
  });
});

describe("rescue of unfinished transactions (M11)", () => {
  it("from a majority, rolls back a transaction that was not chosen", async () => {
    await startCluster({ x: "old", y: "old" });
    await abandonOnMinority([["x", "y"]]);
    expect(await rescue(a, b)).toEqual({ contents: { x: "old", y: "later" }, undecided: [["x", "y"]] });
  });

  it("from a minority, keeps a transaction that is the latest write to all its keys", async () => {
    await startCluster({ x: "old", y: "old" });
    await abandonOnMinority([["x", "y"]]);
    expect(await rescue(a)).toEqual({ contents: { x: "new", y: "new" }, undecided: [] });
  });

  it.each(["committed", "forgotten"] as const)(
    "reports a partly overwritten transaction as undecided without the store on which it is %s",
    async (recordOnB) => {
      await startCluster({ x: "old", y: "old" });
      await commitAndOverwrite(recordOnB);
      expect(await rescue(c, b)).toEqual({ contents: { x: "new", y: "later" }, undecided: [] });
      expect(await rescue(c)).toEqual({ contents: { x: "old", y: "later" }, undecided: [["x", "y"]] });
    },
  );
});
