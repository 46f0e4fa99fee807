import type { Change } from "@quorate/replica";
import { describe, expect, it } from "vitest";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { createLocalNode } from "./local-node.ts";

/** The maximum number of concurrent operations. */
const operationsMax = 4_096;

describe("an embedded node at its concurrency limit", () => {
  it("fails a queued operation with OVERLOADED at its timeout, and runs one with a longer timeout once a slot is free", async () => {
    const { promise: unblocked, resolve: unblock } = Promise.withResolvers<void>();
    class BlockedReplica extends MemoryReplica {
      override async change<Output>(key: string, change: Change<Output>, deadline: number) {
        await unblocked;
        return await super.change(key, change, deadline);
      }
    }
    const replica = new BlockedReplica();
    const node = createLocalNode(memoryNode(replica), "here");
    const put = (key: string, timeoutMs: number) =>
      node.operate({ kind: "put", key, value: new Uint8Array(1) }, timeoutMs);
    const running = Array.from({ length: operationsMax }, (_, index) => put(`k${index}`, 60_000));
    const patient = put("patient", 60_000);
    await expect(put("hasty", 30)).resolves.toMatchObject({ reason: "OVERLOADED" });
    unblock();
    await Promise.all([...running, patient]);
    expect(replica.registers.has("kv/patient")).toBe(true);
    expect(replica.registers.has("kv/hasty")).toBe(false);
  });
});
