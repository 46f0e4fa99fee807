import { expect, it } from "vitest";
import { startStoreCluster } from "../../testing/store-nodes.test-support.ts";
import { remove } from "../writes/write.ts";
import { deadlineOf, write } from "./keys.test-support.ts";
import { grantLease, listKeysWithTtl, revokeLease } from "./lease.ts";

const query = { prefix: "", reverse: false, snapshot: true, mark: "", keysOnly: false, keys: [] };

/** Takes a snapshot of keys that have 2 s or 60 s left, and changes them. Returns the seconds that its next page reports. */
async function listAfterChanges(secondPageVia: string) {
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
  const { entries } = await listKeysWithTtl(via, { ...query, after: next, limit: 100 }, deadlineOf(via));
  return Object.fromEntries(
    entries.map(({ key, ttlMs = 0 }) => [key, ttlMs === 1 ? "over" : Math.round(ttlMs / 1_000)]),
  );
}

const expired = { expired: "over", lapsed: "over", regranted: "over" };

it("R80: a list reports when the keys of its snapshot expire, whatever has happened to them since", async () => {
  const live = { deleted: 55, kept: 55, leased: 55, permanent: 55, renewed: 55, revoked: 55 };
  expect(await listAfterChanges("n1")).toEqual({ ...expired, ...live, recreated: "over" });
});

it("R80: without a record of its countdown, a key that is gone has expired, and one that exists has not", async () => {
  const gone = { ...expired, deleted: "over", revoked: "over" };
  const present = { kept: 55, leased: 55, permanent: 100, recreated: 42, renewed: 100 };
  expect(await listAfterChanges("n2")).toEqual({ ...gone, ...present });
});
