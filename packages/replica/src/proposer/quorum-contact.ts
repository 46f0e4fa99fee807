import { isQuorum } from "@quorate/synod";
import { placementTuning } from "../api/placement.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";

const { refreshMs, timeoutFactor, slowFactor } = placementTuning;

export type QuorumContactOptions = Pick<
  Dependencies,
  "self" | "clock" | "peers" | "phases" | "roundMs" | "currentConfiguration"
>;

/** Whether a quorum appears to be working. It only selects the explanation of a timeout. */
export function hasQuorumContact(options: QuorumContactOptions): boolean {
  // Members that cannot receive or sync still send frames.
  return !hasTimedOutRecently(options) && hearsQuorum(options);
}

/** Whether a quorum has fallen silent. A busy one may be late, and an idle one silent, but not both. */
export function hasLostQuorum(options: QuorumContactOptions): boolean {
  return hasTimedOutRecently(options) && !hearsQuorum(options);
}

function hasTimedOutRecently({ clock, phases, roundMs }: QuorumContactOptions): boolean {
  return clock.now() - phases.timedOutAtMs < slowFactor * roundMs;
}

function hearsQuorum({ self, clock, peers, phases, currentConfiguration }: QuorumContactOptions): boolean {
  const { members, quorum } = currentConfiguration.dataQuorumContext();
  const sinceMs = clock.now() - Math.max(refreshMs, timeoutFactor * phases.latencyMs);
  const stores = members.map(({ store }) => store);
  const active = stores.filter((store) => store === self || (peers.lastFrameAtMs(store) ?? sinceMs) > sinceMs);
  return isQuorum(quorum, active);
}
