import { readTxnDocument } from "@quorate/protos/calls";
import { beforeEach, describe, expect, it } from "vitest";
import { getKey } from "../kv/kv.ts";
import { grantLease, revokeLease, readLeaseStatus } from "../leases/lease.ts";
import { type StoreCluster, type StoreNode, startStoreCluster } from "../../testing/store-nodes.test-support.ts";
import { runTxn } from "../writes/write.ts";

let cluster: StoreCluster;
let node: StoreNode;
beforeEach(async () => {
  cluster = await startStoreCluster(["n1"]);
  node = cluster.node("n1");
});

const soon = (): number => cluster.now() + 50_000;
const run = (document: object, idempotencyKey?: string) =>
  runTxn(node, { txn: readTxnDocument(document, JSON.stringify), idempotencyKey }, soon());
const put = (key: string, expiry: object = {}) => ({ put: { key, value: "v", ...expiry } });
const exists = async (key: string): Promise<boolean> => (await getKey(node, key, soon())) !== undefined;
const newLease = async (): Promise<string> => (await grantLease(node, { id: "", ttlMs: 600_000 }, soon())).id;

describe("a put with an expiry in a transaction", () => {
  it("attaches several keys to one lease, except those that the transaction overwrites or deletes again", async () => {
    const lease = await newLease();
    const attached = ["a1", "a2", "a3", "a4"].map((key) => put(key, { lease }));
    await run({ then: [...attached, put("a3"), { delete: { key: "a4" } }] });
    expect((await readLeaseStatus(node, lease, soon())).keys).toEqual(["a1", "a2"]);
    await revokeLease(node, lease, soon());
    expect(await Promise.all(["a1", "a2", "a3", "a4"].map(exists))).toEqual([false, false, true, false]);
  });

  it("expires by the last TTL that the transaction gave its key", async () => {
    const [short, long] = [{ ttlMs: 1_000 }, { ttlMs: 600_000 }];
    await run({ then: [put("b1", short), put("b1", long), put("b2", long), put("b2", short)] });
    await cluster.waitUntil(async () => !(await exists("b2")));
    expect(await exists("b1")).toBe(true);
  });

  it("aborts the transaction if its lease is missing, but only in the branch that runs", async () => {
    const steps = [put("c1"), put("c2", { lease: "missing" })];
    await expect(run({ then: steps })).rejects.toMatchObject({ reason: "LEASE_NOT_FOUND", outcome: "not-applied" });
    expect(await exists("c1")).toBe(false);
    expect(await run({ then: [put("c1")], else: steps })).toMatchObject({ succeeded: true });
  });

  it("counts its expiry as part of the request that an idempotency key identifies", async () => {
    const document = { compare: [{ key: "d", absent: true }], then: [put("d", { ttlMs: 600_000 })] };
    const first = await run(document, "once");
    expect(first).toMatchObject({ succeeded: true, results: [{ kind: "put", created: true }] });
    expect(await run(document, "once")).toEqual(first);
    const other = run({ ...document, then: [put("d", { ttlMs: 5_000 })] }, "once");
    await expect(other).rejects.toMatchObject({ metadata: { field: "idempotency_key" } });
  });

  it("is rejected while the lease is full, until some of its keys are deleted", async () => {
    const lease = await newLease();
    const keyRange = (from: number, count: number) => Array.from({ length: count }, (_, index) => `e${from + index}`);
    const attach = (some: readonly string[]) => run({ then: some.map((key) => put(key, { lease })) });
    for (let from = 0; from < 990; from += 110) await attach(keyRange(from, 110));
    await expect(attach(keyRange(990, 11))).rejects.toMatchObject({ metadata: { field: "lease", limit: "1000" } });
    expect(await exists("e990")).toBe(false);
    await run({ then: [{ delete: { key: "e0" } }] });
    expect(await attach(keyRange(990, 11))).toMatchObject({ succeeded: true });
  });

  it.each([{ ttlMs: 999 }, { lease: "~own" }])("is rejected with %j in either branch", async (expiry) => {
    await expect(run({ then: [put("f")], else: [put("f", expiry)] })).rejects.toMatchObject({
      reason: "INVALID_ARGUMENT",
    });
    expect(await exists("f")).toBe(false);
  });

  it.each([{ ttlMs: "30s" }, { ttlMs: 0 }, { ttlMs: null }, { lease: "" }, { ttlMs: 5_000, lease: "l" }])(
    "fails to parse with the invalid expiry %j",
    (expiry) => {
      expect(() => readTxnDocument({ then: [put("g", expiry)] }, JSON.stringify)).toThrow(/then\[0\]\.put/);
    },
  );
});
