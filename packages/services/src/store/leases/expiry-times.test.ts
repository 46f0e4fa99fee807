import { expect, it } from "vitest";
import { startStoreCluster } from "../../testing/store-nodes.test-support.ts";
import { remove } from "../writes/write.ts";
import { findExpiryTimesOnNode } from "./expiry-times.ts";
import { deadlineOf, write } from "./keys.test-support.ts";
import { grantLease, listKeysWithTtl, revokeLease } from "./lease.ts";

const query = { prefix: "", reverse: false, snapshot: true, mark: "", keysOnly: false, keys: [] };

/**
 * Takes a snapshot of keys that have 2 s or 60 s left, and changes them. Returns the seconds that its next page reports.
 * With `othersLeftMs`, 10,000 other countdowns end before that page, with this much time left.
 */
async function listAfterChanges(secondPageVia: string, othersLeftMs?: number) {
  const cluster = await startStoreCluster(["n1", "n2", "n3"]);
  const node = cluster.node("n1");
  await write(node, "a");
  for (const key of ["deleted", "kept", "permanent", "renewed"]) await write(node, key, { expiry: { ttlMs: 100_000 } });
  for (const key of ["expired", "recreated"]) await write(node, key, { expiry: { ttlMs: 42_000 } });
  for (const [id, ttlMs] of Object.entries({ lapsed: 42_000, leased: 100_000, regranted: 42_000, revoked: 100_000 })) {
    await grantLease(node, { id, ttlMs }, deadlineOf(node));
    await write(node, id, { expiry: { lease: id } });
  }
  await cluster.sleep(40_000);
  const { next = "" } = await listKeysWithTtl(node, { ...query, after: "", limit: 1 }, deadlineOf(node));
  await remove(node, { key: "deleted" }, deadlineOf(node));
  await write(node, "permanent");
  await write(node, "renewed", { expiry: { ttlMs: 500_000 } });
  await revokeLease(node, "revoked", deadlineOf(node));
  await cluster.sleep(5_000);
  await write(node, "recreated", { expiry: { ttlMs: 42_000 } });
  await grantLease(node, { id: "regranted", ttlMs: 42_000 }, deadlineOf(node));
  const via = cluster.node(secondPageVia);
  if (othersLeftMs !== undefined) {
    const endsAtMs = via.clock.now() + othersLeftMs;
    for (let index = 0; index < 10_000; index++) via.leaseExpiry.ended.add("kv/other", `${index}`, endsAtMs);
  }
  const { entries } = await listKeysWithTtl(via, { ...query, after: next, limit: 100 }, deadlineOf(via));
  return Object.fromEntries(
    entries.map(({ key, ttlMs = 0 }) => [key, ttlMs === 1 ? "over" : Math.round(ttlMs / 1_000)]),
  );
}

const expired = { expired: "over", lapsed: "over", recreated: "over", regranted: "over" };
const leased = { leased: 55, revoked: 55 };
const counted = { deleted: 55, kept: 55, permanent: 55, renewed: 55 };
const uncounted = { deleted: 100, kept: 55, permanent: 100, renewed: 100 };

it("R80: a list reports when the keys of its snapshot expire, whatever has happened to them since", async () => {
  expect(await listAfterChanges("n1")).toEqual({ ...expired, ...leased, ...counted });
});

it("R80: another voter keeps a key that was deleted, and knows those that have expired", async () => {
  expect(await listAfterChanges("n2")).toEqual({ ...expired, ...leased, ...uncounted });
});

it("R80: a key that was deleted is kept after 10,000 other countdowns were cancelled", async () => {
  expect(await listAfterChanges("n1", 60_000)).toEqual({ ...expired, ...leased, ...uncounted });
});

it("R80: without any record, a key that is gone gets the latest time at which it can expire", async () => {
  const day = 24 * 3_600;
  const gone = { expired: 42, lapsed: day, recreated: 42, regranted: day, revoked: day };
  expect(await listAfterChanges("n1", 0)).toEqual({ ...gone, ...counted, leased: 55 });
});

it("R80: a lease that is revoked in several steps keeps the time that it had left", async () => {
  const cluster = await startStoreCluster(["n1"]);
  const node = cluster.node("n1");
  await grantLease(node, { id: "large", ttlMs: 100_000 }, deadlineOf(node));
  const [value, expiry] = [Buffer.alloc(1_000_000), { lease: "large" }];
  for (let index = 0; index < 18; index++) await write(node, `k${index}`, { value, expiry });
  await revokeLease(node, "large", deadlineOf(node));
  const keys = [{ key: "kv/k0", tag: "large", revision: "" }];
  const [endsAtMs = 0] = await findExpiryTimesOnNode(node, keys, node.clock.now(), deadlineOf(node));
  expect(Math.round((endsAtMs - node.clock.now()) / 10_000)).toBe(10);
});
