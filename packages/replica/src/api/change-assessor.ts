import type { ChangeAssessment, ProposedChange } from "@quorate/membership";

/** Judges membership changes by more than the coordinator can see, such as the links between other nodes (R31). */
export interface ChangeAssessor {
  /**
   * Called before a change starts and before it commits, except while the cluster is being formed. It must settle in
   * bounded time. A rejection counts as an objection.
   */
  assess(change: ProposedChange): Promise<ChangeAssessment>;
  /**
   * Called once the new members have all data, while the old ones are still members, to pass on what is not in the
   * registers. The commit waits for it, so it must settle in bounded time. A rejection is reported as a `change` event, and the commit proceeds.
   */
  beforeCommit?(change: Pick<ProposedChange, "old" | "new">): Promise<void>;
  /**
   * Serves `PeerChannel.askNode` while this node's store is blank. The sender is not known to be a member, and a request
   * may arrive more than once.
   */
  serveAsCandidate(request: Uint8Array): Promise<Uint8Array>;
}
