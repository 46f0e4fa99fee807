import type { Txn, TxnStep } from "@quorate/protos/codecs";
import { expect, it } from "vitest";
import { startRoutedStoreCluster } from "../../testing/store-nodes.test-support.ts";
import { transactOnce } from "./idempotency.ts";

it("R16: a transaction whose writes are too large in total is rejected with a recorded result", async () => {
  const { clock, nodes } = await startRoutedStoreCluster();
  const [node] = nodes;
  const value = Buffer.alloc(node.valueBytesMax);
  const putKeys = (length: number) => {
    const success = Array.from({ length }, (_, at) => ({ kind: "put", key: `k${at}`, value }) as const);
    const txn: Txn<TxnStep> = { kind: "txn", compare: [], success, failure: [], preview: false };
    return transactOnce(node, "once", txn, clock.now() + 5_000);
  };
  await expect(putKeys(100)).rejects.toMatchObject({
    reason: "VALUE_TOO_LARGE",
    message: expect.stringContaining("the total size") as unknown,
    metadata: { recorded: "true" },
  });
  await expect(putKeys(1)).rejects.toThrow("already used for a different request");
});
