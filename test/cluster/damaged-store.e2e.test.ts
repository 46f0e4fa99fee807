import { readdir, readFile, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { join } from "node:path";
import { type Member, connect } from "@quorate/client";
import type { Cluster, ReadyNode } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { eventually, hangMs } from "@quorate/harness/wait";
import { services } from "@quorate/protos";
import { mapConcurrently } from "@quorate/primitives";
import { expect, it } from "vitest";
import { withEmptyCluster } from "./support/cluster-fixture.ts";
import { type Ledger, createGrpcReader, readBack, seedKeys } from "./support/load.ts";
import { connectRawNode } from "./support/raw.ts";

const KEYS = 400;
const DAMAGED = 100;

it("a member automatically replaces its store when it reads a corrupt record at run time", async () => {
  await withThreeMembers(async ({ cluster, n2, restartN2, ledger }) => {
    await n2.kill();
    await damageRecords(n2.directory, DAMAGED);
    // The files are structurally valid, so the node starts. It fails at the first corrupt record that it reads.
    const node = await restartN2();
    const raw = connectRawNode(node.info.grpcUrl);
    await mapConcurrently(ledger.keys(), 16, async (key) => void (await raw.call(services.KV.Get, { key })));
    raw.close();
    await expectRecovered(cluster, n2.info.storeId, node, ledger);
  });
});

it("a member automatically replaces its store when its log is corrupt, or has lost batches that peers saw", async () => {
  await withThreeMembers(async ({ cluster, n2, restartN2, ledger }) => {
    await n2.kill();
    const name = (await readdir(n2.directory)).find((file) => file.endsWith(".log")) ?? "";
    const bytes = await readFile(join(n2.directory, name));
    bytes.fill(7, bytes.length >> 1, (bytes.length >> 1) + 100);
    await writeFile(join(n2.directory, name), bytes);
    const second = await restartN2();
    const { storeId } = await expectRecovered(cluster, n2.info.storeId, second, ledger);
    await second.kill();
    const log = (await readdir(n2.directory)).find((file) => file.endsWith(".log")) ?? "";
    const later = await readFile(join(n2.directory, log));
    await writeFile(join(n2.directory, log), later.subarray(0, later.length >> 1));
    await expectRecovered(cluster, storeId, await restartN2(), ledger);
  });
});

interface Fixture {
  readonly cluster: Cluster;
  readonly n2: ReadyNode;
  /** Restarts n2 on its old address and directory. */
  readonly restartN2: () => Promise<ReadyNode>;
  readonly ledger: Ledger;
}

/** Runs a test on three members that hold some keys. */
async function withThreeMembers(body: (fixture: Fixture) => Promise<void>): Promise<void> {
  await withEmptyCluster({ flags: [] }, async (cluster) => {
    const flags = ["--listen-url", `http://127.0.0.1:${await freePort()}`];
    await cluster.form({ name: "n1" }, { name: "n2", flags }, { name: "n3" });
    const n2 = cluster.node("n2");
    const client = connect({ endpoints: cluster.endpoints("n1"), timeoutMs: hangMs });
    const ledger = await seedKeys(client, KEYS);
    client.close();
    await body({ cluster, n2, restartN2: () => cluster.start("n2", flags, { settle: false }), ledger });
  });
}

/** Expects the node to be a member again, with a new store that has all keys, and the damaged store to be kept. */
async function expectRecovered(cluster: Cluster, lostStore: string, node: ReadyNode, ledger: Ledger): Promise<Member> {
  const client = connect({ endpoints: cluster.endpoints("n1"), timeoutMs: hangMs });
  const member = await eventually("the new store to be a member", async () => {
    const { members, joining } = await client.members();
    return joining.length > 0 ? undefined : members.find(({ name, storeId }) => name === "n2" && storeId !== lostStore);
  }).finally(() => client.close());
  expect((await readdir(node.directory)).some((name) => name.startsWith("damaged-"))).toBe(true);
  // With n1 paused, every quorum must include this node.
  cluster.node("n1").pause();
  const raw = connectRawNode(node.info.grpcUrl);
  try {
    const read = createGrpcReader(raw);
    await eventually("an answer", async () => (await read("key/0")) !== undefined);
    expect(await readBack(read, ledger, ledger.keys())).toEqual([]);
  } finally {
    raw.close();
    cluster.node("n1").resume();
  }
  return member;
}

/** The part of LevelDB's interface that is needed to corrupt records. */
interface Database {
  iterator(range: object): { all(): Promise<[key: Buffer, value: Buffer][]> };
  batch(operations: readonly object[]): Promise<void>;
  close(): Promise<void>;
}

/** Flips a bit in some records of a closed store, leaving its files structurally valid. */
async function damageRecords(directory: string, count: number): Promise<void> {
  const require = createRequire(createRequire(import.meta.url).resolve("@quorate/store-level/package.json"));
  const { ClassicLevel } = require("classic-level") as {
    readonly ClassicLevel: new (path: string, options: object) => Database;
  };
  const options = { keyEncoding: "buffer", valueEncoding: "buffer", compression: false } as const;
  const database = new ClassicLevel(directory, options);
  const records = await database.iterator({ gte: Buffer.from("\xb3key/", "latin1"), limit: count }).all();
  expect(records).toHaveLength(count);
  for (const [, record] of records) record[record.length >> 1] = (record[record.length >> 1] ?? 0) ^ 4;
  await database.batch(records.map(([key, value]) => ({ type: "put", key, value })));
  await database.close();
}
