import { eventually } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { startArchivedMembers, unpackMembers, waitUntilHealthy } from "./support/fixture.ts";
import { timeoutFlags } from "./support/release.ts";

it("keys whose TTL release 0.2.0 stored as a lease expire, and their TTL can be changed", async () => {
  await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
    const nodes = await startArchivedMembers(cluster, await unpackMembers(cluster, "0.2.0", "ttl"));
    const client = nodes.clientOf("n1");
    const readTtls = async (): Promise<Readonly<Record<string, number | undefined>>> => {
      const found: Record<string, number | undefined> = {};
      for await (const { key, ttlMs } of client.list({ withTtl: true })) found[key] = ttlMs;
      return found;
    };
    await Promise.all(cluster.runningNodes().map(waitUntilHealthy));

    await client.put("new", "v", { ttlMs: 600_000 });
    await client.put("made permanent", "v");
    await client.put("shortened", "v", { ttlMs: 1_000 });
    await eventually("the expiry", async () => Object.keys(await readTtls()).length === 3);
    expect(await readTtls()).toStrictEqual({
      "made permanent": undefined,
      new: expect.any(Number),
      old: expect.any(Number),
    });
  });
});
