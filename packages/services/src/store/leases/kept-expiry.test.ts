import { readTxnDocument } from "@quorate/protos/calls";
import { describe, expect, it } from "vitest";
import { type StoreNode, startStoreCluster } from "../../testing/store-nodes.test-support.ts";
import { ttlTag } from "../kv/ttl.ts";
import { decodeRequest, encodeRequest } from "../txn/forwarding-messages.ts";
import { runTxn } from "../writes/write.ts";
import { deadlineOf, expectExpiry, read, write } from "./keys.test-support.ts";
import { grantLease, revokeLease } from "./lease.ts";

const names = ["n1", "n2", "n3"] as const;
const ttlMs = 5_000;

const txnOf = (compare: readonly object[], ...puts: readonly object[]) =>
  // oxlint-disable-next-line unicorn/no-thenable -- `then` is a field of the transaction document.
  readTxnDocument({ compare, then: puts.map((put) => ({ put: { key: "k", value: "v", ...put } })) }, JSON.stringify);
const txn = (node: StoreNode, ...parts: Parameters<typeof txnOf>) =>
  runTxn(node, { txn: txnOf(...parts) }, deadlineOf(node));

/** Runs steps without a comparison. */
const runSteps = (node: StoreNode, ...steps: readonly object[]) =>
  // oxlint-disable-next-line unicorn/no-thenable -- `then` is a field of the transaction document.
  runTxn(node, { txn: readTxnDocument({ then: steps }, JSON.stringify) }, deadlineOf(node));
const getStep = { get: { key: "k" } };
const putStep = (removes?: true) => ({ put: { key: "k", value: "v", ttlMs: removes && "none" } });

type Rewrite = (node: StoreNode, revision: string, removes?: true) => Promise<unknown>;
const noExpiry = { kind: "noExpiry" } as const;

const rewrites: Readonly<Record<string, Rewrite>> = {
  "a compare-and-set": (node, revision, removes) =>
    write(node, "k", { condition: { kind: "revision", revision }, expiry: removes && noExpiry }),
  "a put with an HTTP precondition": (node, _, removes) =>
    write(node, "k", {
      condition: { holds: () => true, refusal: "KEY_EXISTS", text: "" },
      expiry: removes && noExpiry,
    }),
  "an idempotent compare-and-set": (node, revision, removes) =>
    write(node, "k", {
      condition: { kind: "revision", revision },
      idempotencyKey: revision,
      expiry: removes && noExpiry,
    }),
  "a transaction that compares the revision": (node, revision, removes) =>
    txn(node, [{ key: "k", revision }], { ttlMs: removes && "none" }, { key: "other" }),
  "a transaction that compares the value, and writes twice": (node, _, removes) =>
    txn(node, [{ key: "k", value: "v" }], { ttlMs: removes && "none" }, {}),
  "a transaction that gets the key before its put": (node, _, removes) => runSteps(node, getStep, putStep(removes)),
  "a transaction that gets the key after its put": (node, _, removes) => runSteps(node, putStep(removes), getStep),
};

describe.each(Object.entries(rewrites))("R70: %s", (_, rewrite) => {
  const rewriteAt = async (node: StoreNode, removes?: true) =>
    await rewrite(node, (await read(node, "k"))?.revision ?? "", removes);

  it("keeps the remaining time of a TTL, through any node", async () => {
    const cluster = await startStoreCluster(names);
    const dueMs = cluster.now() + ttlMs;
    await write(cluster.node("n1"), "k", { expiry: { ttlMs } });
    for (const name of names) {
      await cluster.sleep(1_200);
      await rewriteAt(cluster.node(name));
    }
    expect(await read(cluster.node("n1"), "k")).toMatchObject({ version: 4 });
    await expectExpiry(cluster, "n1", "k", dueMs);
  });

  it("keeps a lease", async () => {
    const node = (await startStoreCluster(names)).node("n1");
    await grantLease(node, { id: "a", ttlMs: 60_000 }, deadlineOf(node));
    await write(node, "k", { expiry: { lease: "a" } });
    await rewriteAt(node);
    await revokeLease(node, "a", deadlineOf(node));
    expect(await read(node, "k")).toBeUndefined();
  });

  it("removes the TTL on request", async () => {
    const cluster = await startStoreCluster(names);
    await write(cluster.node("n1"), "k", { expiry: { ttlMs } });
    await rewriteAt(cluster.node("n2"), true);
    await cluster.sleep(3 * ttlMs);
    expect(await read(cluster.node("n1"), "k")).toMatchObject({ version: 2, tag: undefined });
  });

  it("keeps the TTL below format level 8, in the form that every member reads", async () => {
    const node = (await startStoreCluster(names, { level: 7 })).node("n1");
    await write(node, "k", { expiry: { ttlMs } });
    await rewriteAt(node);
    expect(await read(node, "k")).toMatchObject({ version: 2, tag: ttlTag(ttlMs) });
  });
});

it("R70: a TTL that is set and kept in one transaction counts from that transaction", async () => {
  const cluster = await startStoreCluster(names);
  await write(cluster.node("n1"), "k", { expiry: { ttlMs } });
  await cluster.sleep(3_000);
  const dueMs = cluster.now() + ttlMs;
  await txn(cluster.node("n1"), [{ key: "k", value: "v" }], { ttlMs }, {});
  await expectExpiry(cluster, "n1", "k", dueMs);
});

it("R70: a transaction removes the TTL of a key that it neither compares nor reads", async () => {
  const node = (await startStoreCluster(names)).node("n1");
  await write(node, "k", { expiry: { ttlMs } });
  await txn(node, [{ key: "other", absent: true }], {});
  expect(await read(node, "k")).toMatchObject({ version: 2, tag: undefined });
});

it("a forwarded transaction that keeps the expiry of a key that it reads names a machine that no older coordinator has", () => {
  // oxlint-disable-next-line unicorn/no-thenable -- `then` is a field of the transaction document.
  const request = encodeRequest({ machines: [] }, readTxnDocument({ then: [getStep, putStep()] }, JSON.stringify));
  expect(request.toString()).toContain('"machines":[["","read expiry"]]');
  expect(decodeRequest(request).machines).toEqual([]);
});

it("accepts the marker with which the previous release forwards a transaction that keeps an expiry", () => {
  const request = encodeRequest({ machines: [["", "expiry"]] }, txnOf([{ key: "k", value: "v" }], {}));
  expect(decodeRequest(request).machines).toEqual([]);
});
