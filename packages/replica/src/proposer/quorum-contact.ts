import { isQuorum } from "@quorate/synod";
import { tuning } from "../api/tuning.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";

const { refreshMs, timeoutFactor, slowFactor } = tuning;

export type QuorumContactOptions = Pick<
  Dependencies,
  "self" | "clock" | "peers" | "phases" | "roundMs" | "currentConfiguration"
>;

/** Whether a quorum appears to be working. It only selects the explanation of a timeout. */
export function hasQuorumContact(options: QuorumContactOptions): boolean {
  const { clock, phases, roundMs } = options;
  // Members that cannot receive or sync still send frames.
  if (clock.now() - phases.timedOutAtMs < slowFactor * roundMs) return false;
  return hasHeardQuorum(options, Math.max(refreshMs, timeoutFactor * phases.latencyMs));
}

/** Whether a quorum has fallen silent. A busy one may be late, and an idle one silent, but not both. */
export function hasLostQuorum(options: QuorumContactOptions): boolean {
  const { clock, phases, roundMs } = options;
  // After a stall of this process, phases time out before the waiting frames are read.
  return clock.now() - phases.quorumMissedAtMs >= roundMs && !hasHeardQuorum(options, roundMs);
}

function hasHeardQuorum({ self, clock, peers, currentConfiguration }: QuorumContactOptions, withinMs: number): boolean {
  const { members, quorum } = currentConfiguration.dataQuorumContext();
  const sinceMs = clock.now() - withinMs;
  const stores = members.map(({ store }) => store);
  const active = stores.filter((store) => store === self || (peers.lastFrameAtMs(store) ?? sinceMs) > sinceMs);
  return isQuorum(quorum, active);
}
