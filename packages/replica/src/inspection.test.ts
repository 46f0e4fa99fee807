import { afterEach, describe, expect, it } from "vitest";
import { type TestNode } from "./test-support/cluster.test-support.ts";
import { OperationError } from "./api/error.ts";
import { configurationKey } from "./encoding/keys.ts";
import type { AcceptorStore } from "./api/ports.ts";
import type { RegisterPage, RegistersQuery } from "./api/replica.ts";
import { type VirtualCluster, startVirtualCluster } from "./test-support/virtual-cluster.test-support.ts";

const seed = Number(process.env["SEED"]);
console.info(`inspection tests: SEED=${seed}`);

const settleMs = 1_000;
let cluster: VirtualCluster;
afterEach(() => cluster.close());

async function start(names: readonly string[] = ["a"]): Promise<TestNode> {
  cluster = await startVirtualCluster(names, seed, { limits: { settleMs } });
  return cluster.node("a");
}

const inspect = ({ replica }: TestNode, query: Partial<RegistersQuery> = {}): Promise<RegisterPage> =>
  replica.inspect({ prefix: "", after: undefined, entriesMax: 100, ...query });

const keysOf = ({ registers }: RegisterPage): readonly string[] => registers.map(({ key }) => key);

describe("Replica.inspect", () => {
  it("returns each register's ballots, revision, version and size, and omits the configuration register", async () => {
    const a = await start();
    await cluster.put(a, "k", "one");
    const { revision } = await cluster.put(a, "k", "two");
    const { registers, last } = await inspect(a);
    expect(last).toBe(true);
    expect(registers).toMatchObject([{ key: "k", content: { kind: "value", revision, version: 2 } }]);
    const [{ promised, accepted, bytes } = expect.unreachable()] = registers;
    expect(revision).toBe(`${accepted.epoch}.${accepted.counter}.${accepted.proposer}.0`);
    expect(promised.counter).toBeGreaterThanOrEqual(accepted.counter);
    expect(bytes).toBeGreaterThan("two".length);
  });

  it("returns exactly the keys with a prefix, including the prefix itself", async () => {
    const a = await start();
    for (const key of ["kv", "kv/", "kv/a", "kv/b", "kv0", "machine/x", "kv/é"]) await cluster.put(a, key, "v");
    expect(keysOf(await inspect(a, { prefix: "kv/" }))).toEqual(["kv/", "kv/a", "kv/b", "kv/é"]);
    expect(keysOf(await inspect(a, { prefix: "kv/b" }))).toEqual(["kv/b"]);
    expect(keysOf(await inspect(a, { prefix: "z" }))).toEqual([]);
    for (const prefix of ["\u0000", configurationKey]) expect(keysOf(await inspect(a, { prefix }))).toEqual([]);
  });

  it.each([1, 2, 3, 100])("returns every key once and in order with a page size of %i", async (entriesMax) => {
    const a = await start();
    const keys = ["p", "p/1", "p/2", "p/3", "p/4"];
    for (const key of ["o", ...keys, "q"]) await cluster.put(a, key, "v");
    const found: string[] = [];
    for (let after: string | undefined; ; after = found.at(-1)) {
      const page = await inspect(a, { prefix: "p", after, entriesMax });
      expect(page.registers.length).toBeLessThanOrEqual(entriesMax);
      found.push(...keysOf(page));
      if (page.last) break;
      expect(found.length, "paging terminates").toBeLessThanOrEqual(keys.length);
    }
    expect(found).toEqual(keys);
  });

  it("reports whether another page follows, counting the key that equals the prefix", async () => {
    const a = await start();
    for (const key of ["p", "p/1", "p/2"]) await cluster.put(a, key, "v");
    await expect(inspect(a, { prefix: "p", entriesMax: 2 })).resolves.toMatchObject({ last: false });
    await expect(inspect(a, { prefix: "p", entriesMax: 3 })).resolves.toMatchObject({ last: true });
    for (const key of ["q", "r"]) await cluster.put(a, key, "v");
    await expect(inspect(a, { prefix: "p", entriesMax: 3 })).resolves.toMatchObject({ last: true });
  });

  it("handles a cursor that lies before or after the prefix range", async () => {
    const a = await start();
    for (const key of ["o", "p/1", "q"]) await cluster.put(a, key, "v");
    expect(keysOf(await inspect(a, { prefix: "p", after: "o" }))).toEqual(["p/1"]);
    await expect(inspect(a, { prefix: "p", after: "q" })).resolves.toEqual({ registers: [], last: true });
  });

  it("shows a deleted key with its garbage collection state and without a revision", async () => {
    const a = await start(["a", "b", "c"]);
    await cluster.put(a, "k", "v");
    cluster.node("c").crash();
    await cluster.remove(a, "k");
    const readContents = async () => (await inspect(a)).registers.map(({ content }) => content);
    expect(await readContents()).toEqual([{ kind: "deleted", collection: "waiting" }]);
    const seen = new Set<string>();
    await cluster.until("a collection attempt is visible", async () => {
      for (const content of await readContents()) if (content.kind === "deleted") seen.add(content.collection);
      return seen.has("trying");
    });
    expect([...seen]).not.toContain("unseen");
  });

  it("stops the node if a record is corrupt (R19)", async () => {
    let isBroken = false;
    const withFailingList = (store: AcceptorStore): AcceptorStore => ({
      open: () => store.open(),
      get: (keys) => store.get(keys),
      list: (...page) => (isBroken ? Promise.reject(new Error("a record is damaged")) : store.list(...page)),
      write: (batch) => store.write(batch),
      erase: () => store.erase(),
      close: () => store.close(),
    });
    cluster = await startVirtualCluster(["a"], seed, { limits: { settleMs }, store: withFailingList });
    const a = cluster.node("a");
    isBroken = true;
    await expect(inspect(a)).rejects.toThrow("a record is damaged");
    expect(a.events).toContainEqual({ kind: "fatal", error: new Error("a record is damaged") });
    await expect(inspect(a)).rejects.toMatchObject({ reason: "NOT_READY" });
  });

  it("works without a quorum, and rejects an invalid query with INVALID_ARGUMENT", async () => {
    const a = await start(["a", "b", "c"]);
    await cluster.put(a, "k", "v");
    cluster.node("b").crash();
    cluster.node("c").crash();
    expect(keysOf(await inspect(a))).toEqual(["k"]);
    for (const query of [{ prefix: "\ud800" }, { after: "\ud800" }, { entriesMax: 0 }, { prefix: "k".repeat(5_000) }]) {
      const failure = await inspect(a, query).catch((error: unknown) => error);
      expect(failure).toBeInstanceOf(OperationError);
      expect(failure).toMatchObject({ reason: "INVALID_ARGUMENT", outcome: "not-applied" });
    }
  });
});
