import { execFileSync } from "node:child_process";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { QuorateError, connect } from "@quorate/client";
import { type Cluster, quorate } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { mapConcurrently } from "@quorate/primitives";
import { expect, it } from "vitest";
import { withEmptyCluster } from "./support/cluster-fixture.ts";
import { canMount } from "./advice/site.ts";

const DISK_MEBIBYTES = 32;
const VALUE = "v".repeat(200_000);
const NAMES = ["n1", "n2", "n3"] as const;

it.skipIf(!canMount())(
  "the cluster serves reads and deletes while every disk is full, and resumes writes when space is freed",
  async () => {
    await withEmptyCluster({ flags: [] }, async (cluster) => {
      const disks = NAMES.map((name) => mountSmallDisk(cluster, name));
      try {
        await fillDisksAndVerify(cluster, disks);
      } finally {
        // Unmount the disks so that the cluster's directory can be removed.
        for (const disk of disks) execFileSync("umount", ["-l", disk]);
      }
    });
  },
);

async function fillDisksAndVerify(cluster: Cluster, disks: readonly string[]): Promise<void> {
  for (const [index, name] of NAMES.entries()) {
    const bootstrapFlags = index === 0 ? ["--form"] : ["--join", cluster.node("n1").info.grpcUrl];
    await cluster.start(name, bootstrapFlags, { directory: join(disks[index] ?? "", "data") });
  }
  const client = connect({ endpoints: cluster.endpoints(), timeoutMs: hangMs });
  const { httpUrl, grpcUrl } = cluster.node("n2").info;
  const lease = await client.lease({ ttlMs: 60_000 });
  await client.put("leased", "v", { lease });
  await client.put("heartbeat", "v", { ttlMs: 60_000 });
  const stored: string[] = [];
  const rejections: unknown[] = [];
  // More data than fits on the disks.
  const keys = Array.from({ length: 400 }, (_, index) => `key-${index}`);
  await mapConcurrently(keys, 4, async (key) => {
    if (rejections.length > 0) return;
    await client.put(key, VALUE).then(
      () => void stored.push(key),
      (error: unknown) => void rejections.push(error),
    );
  });
  expect(rejections.length).toBeGreaterThan(0);
  for (const error of rejections) {
    expect(error).toBeInstanceOf(QuorateError);
    expect(error).toMatchObject({ reason: "NOSPACE", outcome: "not-applied" });
  }
  // Fill the remaining space completely, as another program might.
  for (const disk of disks) execFileSync("sh", ["-c", `cat /dev/zero > ${join(disk, "others")} 2>/dev/null || true`]);

  const rejected = await fetch(`${httpUrl}/v1/kv/new`, { method: "PUT", body: VALUE });
  expect([rejected.status, await rejected.json()]).toEqual([507, expect.objectContaining({ reason: "NOSPACE" })]);
  const command = await quorate(["put", "new", "value", "--endpoints", grpcUrl]);
  expect([command.code, command.stderr]).toEqual([5, expect.stringContaining("disk space")]);
  expect(await eventually("a renewal", () => client.leases.keepAlive(lease.id))).toBe(60_000);
  await eventually("a renewed TTL", () => client.put("heartbeat", "v", { ttlMs: 60_000 }));
  await mapConcurrently(stored, 4, async (key) => {
    const found = await eventually(`an answer about ${key}`, () => client.get(key));
    expect(Buffer.from(found.value).toString() === VALUE, key).toBe(true);
  });
  await mapConcurrently(stored.slice(0, 4), 4, async (key) => {
    const { status } = await fetch(`${httpUrl}/v1/kv/${key}`, { method: "DELETE" });
    expect(status, key).toBe(204);
    expect(await client.get(key)).toBeUndefined();
  });
  expect((await client.deletePrefix("", { all: true })).deleted).toBeGreaterThanOrEqual(stored.length - 4);

  for (const disk of disks) await rm(join(disk, "others"));
  await eventually("room again", async () => await client.put("new", VALUE));
  client.close();
  expect(NAMES.map((name) => cluster.node(name).running())).toEqual([true, true, true]);
  // No node has restarted.
  expect(cluster.logs()).not.toContain("restarting");
}

function mountSmallDisk(cluster: Cluster, name: string): string {
  const disk = join(cluster.directory, `disk-${name}`);
  execFileSync("mkdir", [disk]);
  execFileSync("mount", ["-t", "tmpfs", "-o", `size=${DISK_MEBIBYTES}m`, "tmpfs", disk]);
  return disk;
}
