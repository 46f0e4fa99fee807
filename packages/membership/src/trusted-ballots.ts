import { type Ballot, type StoreId, isQuorum } from "@quorate/synod";
import { membersUnchangedSince } from "./backup-snapshot.ts";
import { type Configuration, type Joint, membersNotIn, storesIn } from "./configuration.ts";
import type { ConfigurationHistory } from "./history.ts";
import { supports } from "./level.ts";
import { decidersOf, majorityOfVoters, votersIn } from "./roles.ts";

// A ballot is trusted if a quorum can hold it only when its value is chosen. These rules keep it so when the members
// change (R43).

/** Returns the first epoch whose ballots a read may return without a write phase (R8). */
export function firstTrustedEpoch(history: ConfigurationHistory): number {
  const last = history.at(-1)?.configuration;
  return supports(last, "trustedBallots") ? (last?.trustedSince ?? 1) : membersUnchangedSince(history);
}

/**
 * Returns whether a value may be copied to another store under its original ballot. Otherwise the copy could give an
 * unchosen value a quorum, and the key needs a round. `holders` are the stores that reported the ballot in this epoch.
 */
export function mayCopy(configuration: Configuration, { epoch }: Ballot, holders: readonly StoreId[] = []): boolean {
  const { since = 0, trustedSince = 1 } = configuration;
  if (!supports(configuration, "trustedBallots") || epoch < trustedSince) return true;
  // The current members have seen the promises of this epoch, so the copy is a delayed accept.
  if (epoch >= since) return true;
  return isQuorum(majorityOfVoters(votersIn(decidersOf(configuration))), holders);
}

/**
 * Returns whether a catch-up has read a range from enough stores. A majority of the old voters has every chosen value
 * (R5). A majority of the new voters has every value that could pass for chosen afterwards; added ones start empty.
 */
export function isScanComplete(joint: Joint, scanned: readonly StoreId[]): boolean {
  if (!isQuorum(majorityOfVoters(votersIn(joint.old)), scanned)) return false;
  if (!supports(joint, "trustedBallots")) return true;
  const added = storesIn(membersNotIn(joint.new, new Set(storesIn(joint.old))));
  return isQuorum(majorityOfVoters(votersIn(joint.new)), [...scanned, ...added]);
}

/** Returns the stores that a catch-up may read: the old voters, and a returning voter if they are not enough. */
export function scanSources(joint: Joint): readonly StoreId[] {
  const voters = storesIn(votersIn(joint.old));
  if (isScanComplete(joint, voters)) return voters;
  return [...voters, ...storesIn(joint.old.filter(({ role }) => role === "suspended"))];
}
