import { clusterTime } from "../../store/base/cluster-time.ts";
import { instanceOf } from "../../store/base/instance-register.ts";
import { replacementsOf } from "../transitions/replacement.ts";
import type { PendingEffect } from "../transitions/tag.ts";
import type { EffectContext } from "./context.ts";
import { effectQueues, groupHeads, typeOf } from "./effect-entries.ts";
import type { EffectIndex } from "./effect-index.ts";
import { groupsMax } from "./waiting-ages.ts";

// Reports effects that are replaced again and again, and so have neither a result nor a failure.

/** A short burst of replacements is how a machine discards obsolete work, and is not logged. */
const loggedCountMin = 3;
const loggedAgeMsMin = 60_000;

/** Logs a warning for the effects of an instance that keep being replaced. */
export function logReplacements(node: EffectContext, register: string, effects: readonly PendingEffect[]): void {
  for (const effect of effects) {
    const replaced = replacementsOf(effect);
    if (replaced === undefined || replaced.count < loggedCountMin) continue;
    if (clusterTime(node) - replaced.since < loggedAgeMsMin) continue;
    const { machine, id } = instanceOf(register);
    node.failureLog.warn(
      { machine, id, effect: effect.name, replacements: replaced.count },
      `an effect of state machine ${machine} is repeatedly replaced before it finishes; set ifPending: "keep" to let it finish`,
    );
  }
}

/** The most consecutive replacements among the pending effects of one machine and type. */
export interface ReplacementCount {
  readonly machine: string;
  readonly type: string;
  readonly count: number;
}

/** Returns how often the effects in the local store have been replaced, highest first. */
export function replacementCounts(effects: Pick<EffectIndex, "sample">): Promise<readonly ReplacementCount[]> {
  return effects.sample(async (index) => {
    const highest: ReplacementCount[] = [];
    for await (const { group, entries } of groupHeads(index, effectQueues.replaced, "")) {
      const [{ key, data }] = entries;
      highest.push({ machine: instanceOf(key).machine, type: typeOf(group), count: Number(data) });
      if (highest.length === groupsMax) break;
    }
    return highest.toSorted((a, b) => b.count - a.count);
  });
}
