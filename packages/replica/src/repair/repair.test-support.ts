import { createMemoryStore } from "../memory/index.ts";
import type { TestNode } from "../test-support/cluster.test-support.ts";

/** Whether a node's own disk has a value for the key. A read through the replica would repair it. */
export async function isStoredOn(node: TestNode, key: string): Promise<boolean> {
  const store = createMemoryStore(node.disk.clone());
  await store.open();
  return (await store.get([key]))[0]?.value !== undefined;
}
