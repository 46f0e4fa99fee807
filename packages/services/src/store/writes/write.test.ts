import { beforeEach, describe, expect, it } from "vitest";
import { getKey } from "../kv/kv.ts";
import { grantLease, revokeLease, readLeaseStatus } from "../leases/lease.ts";
import { type StoreCluster, type StoreNode, startStoreCluster } from "../../testing/store-nodes.test-support.ts";
import { type Put, put, remove } from "./write.ts";

let cluster: StoreCluster;
let n1: StoreNode;
let n2: StoreNode;
beforeEach(async () => {
  cluster = await startStoreCluster(["n1", "n2", "n3"]);
  [n1, n2] = [cluster.node("n1"), cluster.node("n2")];
});

const soon = (): number => cluster.now() + 50_000;
let count = 0;
const uniqueName = (): string => `u${count++}`;
const [first, second] = [Buffer.from("first"), Buffer.from("second")];
const absent = { kind: "absent" } as const;
const read = (key: string) => getKey(n2, key, soon());
const newLease = async (): Promise<string> => (await grantLease(n1, { id: "", ttlMs: 600_000 }, soon())).id;

const combinations = ["none", "ttl", "lease"].flatMap((expiry) => [false, true].map((once) => ({ expiry, once })));

describe.each(combinations)("a put with expiry $expiry, idempotency key $once", ({ expiry, once }) => {
  async function writeOptions(): Promise<Pick<Put, "expiry" | "idempotencyKey">> {
    const given = expiry === "ttl" ? { ttlMs: 600_000 } : expiry === "lease" ? { lease: await newLease() } : undefined;
    return { expiry: given, idempotencyKey: once ? uniqueName() : undefined };
  }

  it("creates an absent key on exactly one of the nodes that race for it", async () => {
    const key = uniqueName();
    const nodes = [n1, n2, cluster.node("n3")];
    const racing = nodes.map(async (node) => {
      return await put(
        node,
        { key, value: Buffer.from(node.name), condition: absent, ...(await writeOptions()) },
        soon(),
      );
    });
    const results = await Promise.allSettled(racing);
    const reasons = results.map((result) => (result.status === "fulfilled" ? "created" : result.reason.reason));
    expect(reasons.filter((reason) => reason !== "KEY_EXISTS")).toEqual([
      // Without an idempotency key, a put whose transaction another node completed cannot know its revision.
      expect.stringMatching(once ? /^created$/ : /^(created|OUTCOME_UNKNOWN)$/),
    ]);
    const stored = await read(key);
    expect(Buffer.from(stored!.payload).toString()).toBe(
      nodes.at(reasons.findIndex((one) => one !== "KEY_EXISTS"))!.name,
    );
    expect(stored!.tag !== undefined).toBe(expiry !== "none");
  });

  it("replaces the value if the revision matches, and changes nothing otherwise", async () => {
    const key = uniqueName();
    const { revision } = await put(n1, { key, value: first }, soon());
    const stale = { key, value: second, condition: { kind: "revision", revision: "other" } } as const;
    await expect(put(n1, { ...stale, ...(await writeOptions()) }, soon())).rejects.toMatchObject({
      reason: "REVISION_MISMATCH",
      outcome: "not-applied",
      metadata: { currentRevision: revision },
    });
    expect(await read(key)).toMatchObject({ revision });
    expect((await read(key))?.tag).toBeUndefined();
    const written = await put(
      n1,
      { ...stale, condition: { kind: "revision", revision }, ...(await writeOptions()) },
      soon(),
    );
    expect(written).toEqual({
      ...written,
      created: false,
      version: 2,
      revision: once ? "" : (await read(key))?.revision,
    });
  });
});

describe("a conditional put with an expiry", () => {
  it("expires after its TTL, and the key can then be created again", async () => {
    const request = { key: uniqueName(), value: first, condition: absent, expiry: { ttlMs: 1_000 } };
    await put(n1, { ...request, idempotencyKey: uniqueName() }, soon());
    await cluster.waitUntil(async () => (await read(request.key)) === undefined);
    expect(await put(n1, { ...request, idempotencyKey: uniqueName() }, soon())).toMatchObject({ created: true });
  });

  it("returns its first result when it is retried through another node", async () => {
    const lease = await newLease();
    const request = {
      key: uniqueName(),
      value: first,
      condition: absent,
      expiry: { lease },
      idempotencyKey: uniqueName(),
    };
    const written = await put(n1, request, soon());
    await revokeLease(n1, lease, soon());
    expect(await put(n2, request, soon())).toEqual(written);
    expect(await read(request.key)).toBeUndefined();
    for (const other of [{ expiry: { ttlMs: 5_000 } }, { expiry: undefined }, { condition: undefined }]) {
      const reused = put(n2, { ...request, ...other }, soon());
      await expect(reused).rejects.toMatchObject({ metadata: { field: "idempotency_key" } });
    }
  });

  it("fails without affecting the other puts of its batch, and does not attach its key to the lease", async () => {
    const [lease, taken, free] = [await newLease(), uniqueName(), [uniqueName(), uniqueName()]];
    await put(n1, { key: taken, value: first }, soon());
    const puts = free
      .toSpliced(1, 0, taken)
      .map((key) => put(n1, { key, value: second, condition: absent, expiry: { lease } }, soon()));
    expect((await Promise.allSettled(puts)).map(({ status }) => status)).toEqual([
      "fulfilled",
      "rejected",
      "fulfilled",
    ]);
    expect((await readLeaseStatus(n1, lease, soon())).keys).toEqual(free);
  });

  it.each([false, true])(
    "reports a failed condition rather than a missing lease (idempotency key: %s)",
    async (once) => {
      const request = { key: uniqueName(), value: first, condition: absent, expiry: { lease: "missing" } };
      const attempt = () => put(n1, { ...request, idempotencyKey: once ? uniqueName() : undefined }, soon());
      await expect(attempt()).rejects.toMatchObject({ reason: "LEASE_NOT_FOUND" });
      await put(n1, { key: request.key, value: first }, soon());
      await expect(attempt()).rejects.toMatchObject({ reason: "KEY_EXISTS" });
    },
  );
});

describe.each([false, true])("a conditional write (idempotency key: %s)", (once) => {
  const ifRevision = (revision: string) =>
    ({ condition: { kind: "revision", revision }, idempotencyKey: once ? uniqueName() : undefined }) as const;
  const mismatch = { reason: "REVISION_MISMATCH", outcome: "not-applied" };

  it("deletes a key only if the revision matches", async () => {
    const key = uniqueName();
    const { revision } = await put(n1, { key, value: first }, soon());
    await expect(remove(n2, { key, ...ifRevision("other") }, soon())).rejects.toMatchObject(mismatch);
    expect(await remove(n2, { key, ...ifRevision(revision) }, soon())).toBe(1);
  });
});
