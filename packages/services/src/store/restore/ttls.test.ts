import { expect, it } from "vitest";
import { startStoreCluster } from "../../testing/store-nodes.test-support.ts";
import { virtualEpochMs } from "../../testing/platform.test-support.ts";
import { parseTtlTag } from "../kv/ttl-tag.ts";
import { ttlTag } from "../kv/ttl.ts";
import { deadlineOf, read, write } from "../leases/keys.test-support.ts";
import { grantLease, revokeLease } from "../leases/lease.ts";
import { withExpiryTimes, withTtlLeft } from "./ttls.ts";

const entry = { key: "kv/k", payload: Buffer.from("v"), version: 1, tag: "~ttl:+30000" };

it.each([
  [10_000, ttlTag(20_000)],
  [30_000, undefined],
  [-3_600_000, ttlTag(30_000)],
])("R70: %i ms after its backup, a key with 30 s left is restored with %s", (ageMs, tag) => {
  expect(withTtlLeft(entry, 5_000_000, 5_000_000 + ageMs)?.tag).toBe(tag);
});

it("R70: a TTL starts again if an earlier release has not recorded when it ends", () => {
  const whole = { ...entry, tag: "~ttl:30000 1.2.p.0" };
  expect(withTtlLeft(whole, 0, 1e12)?.tag).toBe(ttlTag(30_000));
});

it("R70: the clock of a restore does not affect a key with a lease", () => {
  const leased = { ...entry, tag: "a" };
  expect(withTtlLeft(leased, 0, 1e12)).toBe(leased);
});

it.each([0, -3_600_000])(
  "R70: a backup has the time of a key's expiry, with a wall clock that is off by %i ms",
  async (errorMs) => {
    const cluster = await startStoreCluster(["n1", "n2", "n3"], { host: { wallErrorMs: errorMs } });
    const node = cluster.node("n1");
    const dueAtMs = virtualEpochMs + cluster.now() + 30_000;
    await write(node, "k", { expiry: { ttlMs: 30_000 } });
    await cluster.sleep(10_000);
    const [takenAtMs, monotonicMs] = [Math.floor(node.clock.wall?.() ?? 0), node.clock.now()];
    const times = { takenAtMs, monotonicMs, takenByMs: monotonicMs };
    await cluster.sleep(2_000);
    // The revision of a key that a transaction has locked is not known.
    for (const revision of [(await read(node, "k"))?.revision ?? "", ""]) {
      const [saved] = await withExpiryTimes(
        node,
        [[{ ...entry, tag: ttlTag(30_000) }, revision]],
        times,
        deadlineOf(node),
      );
      expect(Math.abs(takenAtMs + (parseTtlTag(saved?.tag) ?? 0) - dueAtMs)).toBeLessThan(100);
    }
  },
);

it("R80: a backup keeps the lease of a key, unless it has expired before the page", async () => {
  const cluster = await startStoreCluster(["n1", "n2", "n3"]);
  const node = cluster.node("n1");
  const leases = { expired: 5_000, revoked: 60_000, live: 60_000 };
  for (const [id, ttlMs] of Object.entries(leases)) {
    await grantLease(node, { id, ttlMs }, deadlineOf(node));
    await write(node, id, { expiry: { lease: id } });
  }
  const page = Object.keys(leases).map((id) => [{ ...entry, key: `kv/${id}`, tag: id }, ""] as const);
  const [takenAtMs, monotonicMs] = [Math.floor(node.clock.wall?.() ?? 0), node.clock.now()];
  node.leaseExpiry.ended.keep();
  await revokeLease(node, "revoked", deadlineOf(node));
  await cluster.sleep(10_000);
  const saved = await withExpiryTimes(node, page, { takenAtMs, monotonicMs, takenByMs: monotonicMs }, deadlineOf(node));
  const restored = saved.map((each) => withTtlLeft(each, takenAtMs, takenAtMs + 10_000)?.tag);
  expect(restored).toEqual([undefined, "revoked", "live"]);
});
