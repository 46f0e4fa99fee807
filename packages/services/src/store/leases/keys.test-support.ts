import { expect } from "vitest";
import type { StoreCluster, StoreNode } from "../../testing/store-nodes.test-support.ts";
import { getKey } from "../kv/kv.ts";
import { type Put, put } from "../writes/write.ts";

export const deadlineOf = ({ clock }: StoreNode): number => clock.now() + 5_000;

export const write = (node: StoreNode, key: string, options: Partial<Put> = {}) =>
  put(node, { key, value: Buffer.from("v"), ...options }, deadlineOf(node));

export const read = (node: StoreNode, key: string) => getKey(node, key, deadlineOf(node));

/** Asserts that the key is deleted no earlier than `dueMs`, and at most `lateMs` later. */
export async function expectExpiry(
  cluster: StoreCluster,
  via: string,
  key: string,
  dueMs: number,
  lateMs = 1_000,
): Promise<void> {
  const goneMs = await cluster.waitUntil(async () => (await read(cluster.node(via), key)) === undefined);
  expect(goneMs - dueMs).toBeGreaterThanOrEqual(0);
  expect(goneMs - dueMs).toBeLessThanOrEqual(lateMs);
}
