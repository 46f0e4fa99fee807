import type { Ballot } from "@quorate/synod";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { type QuorumContext, competitorOf } from "../peers/phase.ts";
import type { Claim } from "./claims.ts";
import type { PromiseCache } from "./promise-cache.ts";

export interface PartialRoundOptions extends Pick<Dependencies, "ballots" | "phases"> {
  readonly promises: Pick<PromiseCache, "drop">;
  readonly claim: (keys: readonly string[]) => Promise<Claim | undefined>;
}

/**
 * Obtains the promises of the whole quorum, and has only `recipients` accept the value that they report (R55). That
 * does not choose the value, so nothing is cached or told to a client.
 *
 * Resolves with the accepted ballot, or with undefined if no quorum answered. A key that has no value, or that of an
 * unfinished transaction, needs an ordinary round.
 */
export async function runPartialRound(
  { ballots, phases, promises, claim }: PartialRoundOptions,
  key: string,
  quorumContext: QuorumContext,
  recipients: Pick<QuorumContext, "members" | "quorum">,
): Promise<Ballot | "needs-round" | "conflict" | undefined> {
  const claimed = await claim([key]);
  if (claimed === undefined) return "conflict";
  try {
    const ballot = ballots.draw(quorumContext.context.epoch);
    promises.drop(key);
    const prepared = await phases.prepare(quorumContext, key, ballot);
    if (prepared.kind !== "won") return competitorOf(prepared) && "conflict";
    const { value, unfinished } = prepared.found;
    if (value === undefined || unfinished !== undefined) return "needs-round";
    const accepted = await phases.accept({ ...quorumContext, ...recipients }, key, { ballot, value, next: undefined });
    return accepted.kind === "won" ? ballot : competitorOf(accepted) && "conflict";
  } finally {
    claimed.release();
  }
}
