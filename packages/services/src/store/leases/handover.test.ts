import { describe, expect, it } from "vitest";
import { type StoreCluster, startStoreCluster } from "../../testing/store-nodes.test-support.ts";
import { localIndex } from "../base/local-index.ts";
import { deadlineOf, expectExpiry, write } from "./keys.test-support.ts";
import { grantLease } from "./lease.ts";

const ttlMs = 50_000;
const expiry = { ttlMs };

async function replaceAll(cluster: StoreCluster, old: readonly string[], next: readonly string[], changes = {}) {
  for (const name of next) await cluster.start(name);
  await cluster.reconfigure(old[0] ?? "", next, changes);
  for (const name of old) await cluster.stop(name);
}

describe("R24: after all members are replaced", () => {
  it.each([
    [["n1"], ["m1"], {}],
    [["n1"], ["m1"], { allowDegraded: true }],
    [["n1", "n2", "n3"], ["m1", "m2", "m3"], {}],
  ] as const)("keys and leases expire on time: %j to %j with %j", async (old, next, changes) => {
    const cluster = await startStoreCluster(old);
    const node = cluster.node("n1");
    const dueMs = cluster.now() + ttlMs;
    await grantLease(node, { id: "a", ttlMs }, deadlineOf(node));
    await write(node, "leased", { expiry: { lease: "a" } });
    // More than two pages.
    await Promise.all(Array.from({ length: 600 }, (_, index) => write(node, `k${index}`, { expiry })));
    await cluster.sleep(20_000);
    await replaceAll(cluster, old, next, changes);
    // The adopted times survive a restart, and no wall clock has a part in them.
    await cluster.sleep(1_000);
    for (const name of next) {
      await cluster.stop(name);
      cluster.host(name).wallErrorMs = 3_600_000;
      await cluster.start(name);
    }
    await Promise.all(["leased", "k0", "k599"].map((key) => expectExpiry(cluster, "m1", key, dueMs, 3_000)));
    expect((await cluster.waitUntil(() => cluster.node("m1").ttlExpiry.size === 0)) - dueMs).toBeLessThan(5_000);
  });

  it("a key keeps its whole TTL although an old voter has missed its last write", async () => {
    const old = ["n1", "n2", "n3"] as const;
    const cluster = await startStoreCluster(old);
    await write(cluster.node("n1"), "k", { expiry });
    await cluster.sleep(30_000);
    await cluster.stop("n3");
    const dueMs = cluster.now() + ttlMs;
    await write(cluster.node("n1"), "k", { expiry });
    // A full disk keeps repair from bringing the write.
    cluster.host("n3").room = "low";
    await cluster.start("n3");
    await replaceAll(cluster, old, ["m1", "m2", "m3"]);
    await expectExpiry(cluster, "m1", "k", dueMs);
  });

  it("one at a time, each after it has failed, a key expires on time", async () => {
    const members = ["n1", "n2", "n3"];
    const cluster = await startStoreCluster(["n1", "n2", "n3"]);
    const dueMs = cluster.now() + ttlMs;
    await write(cluster.node("n1"), "k", { expiry });
    for (const name of ["m1", "m2", "m3"]) {
      await cluster.sleep(5_000);
      await cluster.stop(members.shift() ?? "");
      await cluster.start(name);
      members.push(name);
      await cluster.reconfigure(members[0] ?? "", members);
    }
    await expectExpiry(cluster, "m1", "k", dueMs);
  });
});

it("R24: a voter reports no remaining time for a write other than the one that it has stored", async () => {
  const cluster = await startStoreCluster(["n1"]);
  const node = cluster.node("n1");
  const writeAndGetRenewal = async (): Promise<string> => {
    await write(node, "k", { expiry });
    await cluster.sleep(1_000);
    return (await localIndex(node).dueOf("kv/k"))?.renewal ?? "";
  };
  const [earlier, stored] = [await writeAndGetRenewal(), await writeAndGetRenewal()];
  expect(await node.ttlExpiry.leftMs("kv/k", stored)).toBeGreaterThan(0);
  expect(await node.ttlExpiry.leftMs("kv/k", earlier)).toBeUndefined();
});
