import { isQuorum } from "@quorate/synod";
import { adoptedConfiguration } from "../encoding/durable-state.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import type { HighestBallot, QuorumContext } from "../peers/phase.ts";

export interface LateVoteOptions extends Pick<Dependencies, "self" | "clock" | "latencyMs"> {
  readonly host: Pick<Dependencies["host"], "recentVotes" | "state">;
}

/** Resolves with the value of the ballot if the local store's vote proves that it is chosen. */
export type LateVote = (
  asked: QuorumContext,
  key: string,
  highest: HighestBallot,
  deadline: number,
) => Promise<Uint8Array | undefined>;

/**
 * The local store replies to a read long before a distant one, so the two differ whenever the key is being written. By
 * then the accept that the distant store reports has usually arrived here too, and the read needs no round (R49).
 */
export function createLateVote({ self, host, clock, latencyMs }: LateVoteOptions): LateVote {
  return async ({ quorum, since, context }, key, { ballot, holders }, deadline) => {
    // A ballot from before the last change of members may reach the local store as a copy, which is not a vote (R7).
    if (ballot.epoch < since || ballot.epoch > context.epoch) return undefined;
    if (!isQuorum(quorum, [...holders, self])) return undefined;
    const waitMs = Math.min(Math.ceil(latencyMs() / 2), deadline - clock.now());
    const value = await host.recentVotes.valueOf(key, ballot, waitMs);
    // So may this ballot, once another change has begun.
    return adoptedConfiguration(host.state)?.id === context.configuration ? value : undefined;
  };
}
