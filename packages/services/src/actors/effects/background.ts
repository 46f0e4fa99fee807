import { clusterTime } from "../../base/cluster-time.ts";
import { localIndex } from "../../base/local-index.ts";
import { rankOf } from "../../leases/lease.ts";
import { remainingRolloutMs } from "../transitions/internal-call.ts";
import { announceEffects } from "./announcements.ts";
import type { EffectContext } from "./context.ts";
import type { EffectTasks } from "./effect-index.ts";
import { logReplacements } from "./replaced.ts";
import { expireAttempts } from "./results.ts";

/** The background work that a node does for its pending effects. */
export function createEffectTasks(node: EffectContext): EffectTasks {
  return {
    index: localIndex(node),
    rankOf: (register) => rankOf(node, register),
    time: () => clusterTime(node),
    rolloutLeftMs: (at) => remainingRolloutMs(node, at),
    expire: (register) => expireAttempts(node, register),
    announce: (effects) => announceEffects(node, effects),
    onWritten: (register, effects) => logReplacements(node, register, effects),
  };
}
