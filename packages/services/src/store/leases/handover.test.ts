import { describe, expect, it, vi } from "vitest";
import { silentLog } from "../../testing/platform.test-support.ts";
import { type StoreCluster, startStoreCluster } from "../../testing/store-nodes.test-support.ts";
import { localIndex } from "../base/context.ts";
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
    const earlier = (await localIndex(cluster.node("n3")).dueOf("kv/k"))?.renewal ?? "";
    // A full disk rejects a value that grows, also from repair. It would accept a mere renewal.
    cluster.host("n3").room = "low";
    const dueMs = cluster.now() + ttlMs;
    await write(cluster.node("n1"), "k", { expiry, value: new Uint8Array(10_000) });
    const next = ["m1", "m2", "m3"];
    for (const name of next) await cluster.start(name);
    const leftMs = vi.spyOn(cluster.node("n3").ttlExpiry, "leftMs");
    await cluster.reconfigure("n1", next);
    // Every new voter has asked n3, which still counts down the earlier write.
    expect(leftMs).toHaveBeenCalledTimes(next.length);
    expect(await cluster.node("n3").ttlExpiry.leftMs("kv/k", earlier)).toBeLessThanOrEqual(ttlMs - 30_000);
    for (const name of old) await cluster.stop(name);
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

it.each([
  [
    "n1",
    ["n1: m1 has not received the remaining time of all TTLs, so some may expire late: no old voter responded to it"],
  ],
  [
    "m1",
    [
      "m1: cannot adopt the remaining time of leases and TTLs: injected",
      "n1: m1 has not received the remaining time of all TTLs, so some may expire late: it declined the request, or did not respond in time",
    ],
  ],
  ["no node", []],
])("R24: a handover that fails on %s is logged with its cause, and the change completes", async (failing, expected) => {
  const warnings = new Set<string>();
  const optionsOf = (name: string) => ({
    log: { ...silentLog, warn: (message: unknown) => void warnings.add(`${name}: ${String(message)}`) },
  });
  const cluster = await startStoreCluster(["n1"], { optionsOf });
  await write(cluster.node("n1"), "k", { expiry });
  await cluster.start("m1");
  if (failing === "n1") vi.spyOn(cluster.node("n1").ttlExpiry, "leftMs").mockRejectedValue(new Error("injected"));
  if (failing === "m1") vi.spyOn(cluster.node("m1").ttlExpiry, "shorten").mockRejectedValue(new Error("injected"));
  await cluster.reconfigure("n1", ["m1"]);
  expect([...warnings].filter((line) => line.includes("remaining time"))).toEqual(expected);
});
