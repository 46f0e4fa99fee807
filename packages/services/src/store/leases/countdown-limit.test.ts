import { describe, expect, it, vi } from "vitest";
import { getKey } from "../kv/kv.ts";
import { startRoutedStoreCluster } from "../../testing/store-nodes.test-support.ts";
import { type Put, put } from "../writes/write.ts";
import { grantLease } from "./lease.ts";

const ttlMs = 60_000;
const overloaded = { reason: "OVERLOADED", outcome: "not-applied" };

async function start() {
  const { clock, nodes } = await startRoutedStoreCluster();
  const [, node] = nodes;
  const newDeadline = () => clock.now() + 5_000;
  return {
    write: (key: string, request: Partial<Put>) =>
      put(node, { key, value: Buffer.from("v"), ...request }, newDeadline()),
    read: (key: string) => getKey(node, key, newDeadline()),
    grant: (id: string) => grantLease(node, { id, ttlMs }, newDeadline()),
    /** Waits until every store has the earlier writes, and then reports this share of the limit as used. */
    fill: async (share: number) => {
      await clock.sleep(50);
      for (const { leaseExpiry, ttlBytesMax } of nodes) {
        vi.spyOn(leaseExpiry.ages, "bytes", "get").mockReturnValue(share * ttlBytesMax);
      }
    },
  };
}

describe("a node at its memory limit for leases", () => {
  it("accepts TTLs and idempotency keys, which use no memory", async () => {
    const { write, read, fill } = await start();
    await fill(1);
    await write("k", { expiry: { ttlMs }, idempotencyKey: "first" });
    expect(await read("k")).toMatchObject({ version: 1 });
  });

  it("grants leases until their additional 25% reserve is exhausted", async () => {
    const { grant, fill } = await start();
    await fill(1);
    await grant("first");
    await fill(1.25);
    await expect(grant("second")).rejects.toMatchObject(overloaded);
    expect(await grant("first")).toEqual({ id: "first", ttlMs });
  });
});
