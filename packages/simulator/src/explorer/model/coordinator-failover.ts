import { canFailOver, failOver, roleIn } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import type { AgentStep, View } from "./agent.ts";
import { type Coordinator, configurationIdsOf } from "./coordinator-state.ts";

/**
 * Starts a failover to the plan's survivor, if the configuration of the plan's epoch allows one (W3, W8). The model has no
 * failure detector, so this can happen at any time, also while the other voter is serving.
 */
export function failoverSteps(agent: Coordinator, view: View): readonly AgentStep<Coordinator>[] {
  const { name, survivor, startEpoch } = agent.plan;
  if (survivor === undefined || agent.wanted !== undefined || agent.isDone) return [];
  return view.histories.flatMap((history) => {
    const from = history.at(-1)?.configuration;
    if (from?.kind !== "stable" || from.epoch !== startEpoch || !canFailOver(from.members)) return [];
    if (roleIn(from, survivor as StoreId) !== "voter") return [];
    const to = failOver(from, survivor as StoreId, configurationIdsOf(agent).stable);
    const after: Coordinator = {
      ...agent,
      history,
      wanted: { kind: "decide", from: from.id, to },
      register: { kind: "due" },
    };
    return [{ agent: after, label: `${name} starts a failover to ${survivor}` }];
  });
}
