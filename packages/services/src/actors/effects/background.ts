import { clusterTime } from "../../store/base/cluster-time.ts";
import { phaseLatencyMs } from "../../store/base/deadline.ts";
import { localIndex } from "../../store/base/local-index.ts";
import type { TaskErrors } from "../../store/base/task-errors.ts";
import { rankOf } from "../../store/leases/lease.ts";
import { remainingRolloutMs } from "../transitions/internal-call.ts";
import { announceEffects } from "./announcements.ts";
import type { EffectContext } from "./context.ts";
import type { EffectTasks } from "./effect-index.ts";
import { logReplacements } from "./replaced.ts";
import { expireAttempts } from "./results.ts";

/** The background work that a node does for its pending effects. */
export function createEffectTasks(node: EffectContext, errors: TaskErrors): EffectTasks {
  return {
    index: localIndex(node),
    rankOf: (register) => rankOf(node, register),
    phaseMs: () => phaseLatencyMs(node),
    time: () => clusterTime(node),
    rolloutLeftMs: (at) => remainingRolloutMs(node, at),
    expire: async (register) =>
      await node.registerBudget.runInBackground(await node.registerBudget.measure([register]), () =>
        errors.observe("time out an effect", expireAttempts(node, register), { register }),
      ),
    onError: (error) => errors.report("check the backlog of effects", error),
    announce: (effects) => announceEffects(node, effects),
    onWritten: (register, effects) => logReplacements(node, register, effects),
  };
}
