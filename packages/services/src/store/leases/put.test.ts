import { expect, it, vi } from "vitest";
import { ServiceError } from "../base/error.ts";
import { MemoryReplica, memoryStoreNode, farDeadline as soon } from "../../testing/store-nodes.test-support.ts";
import { encodeContent, leasePrefix } from "./content.ts";
import { putWithLease } from "./put.ts";

it("a put that was written is not reported as not applied when pruning its lease fails", async () => {
  const replica = new MemoryReplica();
  const node = memoryStoreNode(replica);
  const registers = Array.from({ length: 998 }, (_, index) => `kv/old${index}`);
  await replica.write(`${leasePrefix}l`, encodeContent({ ttlMs: 60_000, registers }));
  vi.spyOn(replica, "read").mockRejectedValue(new ServiceError("OVERLOADED", "the read was rejected"));

  // The first put runs alone. The other two form one batch, and the lease has space for only one of them.
  const put = (key: string) => putWithLease(node, { key, value: Buffer.from("v"), lease: "l" }, soon());
  const results = Promise.allSettled([put("first"), put("fits"), put("full")]);
  expect(await results).toMatchObject([
    { status: "fulfilled" },
    { status: "fulfilled", value: { created: true, version: 1 } },
    { status: "rejected", reason: { reason: "OVERLOADED", outcome: "not-applied" } },
  ]);
  expect(["kv/fits", "kv/full"].map((key) => replica.registers.has(key))).toEqual([true, false]);
});
