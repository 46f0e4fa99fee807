import { expect, it } from "vitest";
import { startStoreCluster } from "../../testing/store-nodes.test-support.ts";
import { virtualEpochMs } from "../../testing/platform.test-support.ts";
import { parseTtlTag } from "../kv/ttl-tag.ts";
import { ttlTag } from "../kv/ttl.ts";
import { read, write } from "../leases/keys.test-support.ts";
import { ttlTagForBackup, withTtlLeft } from "./ttls.ts";

const entry = { key: "kv/k", payload: Buffer.from("v"), version: 1, tag: "~ttl:+30000" };

it.each([
  [10_000, ttlTag(20_000)],
  [30_000, undefined],
  [-3_600_000, ttlTag(30_000)],
])("R70: %i ms after its backup, a key with 30 s left is restored with %s", (ageMs, tag) => {
  expect(withTtlLeft(entry, 5_000_000, 5_000_000 + ageMs)?.tag).toBe(tag);
});

it("R70: a TTL that does not count from the backup starts again", () => {
  expect(withTtlLeft({ ...entry, tag: "~ttl:30000 1.2.p.0" }, 0, 1e12)?.tag).toBe(ttlTag(30_000));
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
    const start = { takenAtMs: Math.floor(node.clock.wall?.() ?? 0), monotonicMs: node.clock.now() };
    await cluster.sleep(2_000);
    const lateMs = async (revision: string | undefined) =>
      start.takenAtMs + (parseTtlTag(await ttlTagForBackup(node, entry, revision, start)) ?? 0) - dueAtMs;
    expect(Math.abs(await lateMs((await read(node, "k"))?.revision))).toBeLessThan(100);
    expect(await lateMs("a write that this node has missed")).toBeGreaterThan(11_900);
  },
);
