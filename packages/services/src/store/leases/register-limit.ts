import { clusterSupports } from "../base/features.ts";
import { internalBytesMax } from "../base/limits.ts";
import type { KvContext } from "../kv/kv.ts";

/** The size up to which the register of a lease or lock may grow. */
export function registerBytesMax(node: KvContext): number {
  const { valueBytesMax } = node;
  // An older member applies its value limit to leases and locks, and could not rewrite a larger one.
  return valueBytesMax < internalBytesMax && clusterSupports(node, "internalValueLimit")
    ? internalBytesMax
    : valueBytesMax;
}
