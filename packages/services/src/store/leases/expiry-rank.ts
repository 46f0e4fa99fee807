import { crc32 } from "node:zlib";
import type { Configuration } from "@quorate/membership";
import { getOrInsert } from "@quorate/primitives";
import { placementTuning } from "@quorate/replica";
import { clusterOf } from "../base/context.ts";
import { leasePrefix } from "./content.ts";
import { rankOf } from "./lease.ts";
import type { LeaseContext } from "./permissions.ts";

/**
 * Returns a function that gives this node's position in the order in which voters try to expire a register. All voters
 * must compute the same order.
 */
export function createExpiryRanker(node: LeaseContext): (register: string) => number | undefined {
  const ranks = new Map<number, number | undefined>();
  let cachedConfiguration: Configuration | undefined;
  let cachedUntilMs = 0;
  return (register) => {
    if (register.startsWith(leasePrefix)) return rankOf(node, register);
    const { configuration } = clusterOf(node.replica());
    // The ranks also change when a voter falls silent or returns.
    if (configuration !== cachedConfiguration || node.clock.now() >= cachedUntilMs) {
      ranks.clear();
      cachedUntilMs = node.clock.now() + placementTuning.refreshMs;
    }
    cachedConfiguration = configuration;
    const shard = crc32(register) % placementTuning.rankShards;
    const rank = getOrInsert(ranks, shard, () => rankOf(node, String(shard)));
    return rank;
  };
}
