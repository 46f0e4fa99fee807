import type { EventOf } from "../change.ts";
import { type Member, findMember, membersNotIn } from "../configuration.ts";
import type { PlanEntry } from "../plan.ts";
import type { ChangeState, Probing } from "./change-state.ts";

// A request names members, not stores. These functions find those whose node has lost its store while the change is
// probing, and plan their replacement (R58).

/** Returns the members that stay at their address, and have not answered a heartbeat. */
export function unverifiedMembers({ entries, reached }: Probing): readonly Member[] {
  const kept = entries.flatMap((entry) => (entry.kind === "keep" ? [entry.member] : []));
  return membersNotIn(kept, reached);
}

/** Ends the search when every member has answered, or the others have had time to. */
export function searchForWiped({ nowMs, limits }: ChangeState, stage: Probing): Probing {
  const isOver = nowMs - stage.sinceMs >= Math.min(limits.graceMs, limits.probeMs);
  if (stage.wiped === undefined || (!isOver && unverifiedMembers(stage).length > 0)) return stage;
  return { ...stage, wiped: { ...stage.wiped, isOpen: false } };
}

/**
 * Plans to replace the member at the probed address if the node there has its name, but no member's store. The response
 * is then validated like that of any new node. A node with another name only shows that the member is down.
 */
export function markIfWiped(stage: Probing, { address, answer }: EventOf<"probed">): Probing {
  const { wiped, current, joining } = stage;
  const present = current.configuration.members.find(({ node }) => node === answer.node);
  if (wiped === undefined || present === undefined || joining.has(address)) return stage;
  if (findMember(current.configuration, answer.store) !== undefined) return stage;
  // This node has missed the member's replacement. The heartbeats bring it the newer configuration.
  if (answer.cluster === stage.cluster && answer.stage === "member") return stage;
  const planned = stage.entries.find((entry) => {
    const target = entry.kind === "keep" ? entry.member : entry.target;
    return target.node === answer.node && target.address === address;
  });
  if (planned === undefined) return stage;
  // The members must not change after the search, because they may have been assessed.
  if (planned.kind === "keep" && !(wiped.isOpen && unverifiedMembers(stage).includes(planned.member))) return stage;
  const target = planned.kind === "keep" ? planned.member : planned.target;
  const replacement: PlanEntry = { kind: "probe", target, present, replaced: true };
  const entries = stage.entries.map((entry) => (entry === planned ? replacement : entry));
  return { ...stage, entries, probesOnly: wiped.isDryRun };
}
