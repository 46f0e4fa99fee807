import { type StoreId, isQuorum, quorumOf } from "@quorate/synod";
import type { Chain } from "./chain.ts";
import { type Configuration, type Stable, checked, levelOf, storesIn, withLineage } from "./configuration.ts";
import { cutLevel } from "./level.ts";

/** The stores that keep what they held when they adopted this configuration, for a backup; none if it is no cut (R25). */
export function cutOf(configuration: Configuration): readonly StoreId[] {
  return configuration.kind === "stable" ? (configuration.cut ?? []) : [];
}

/**
 * Whether rounds on data may begin in this configuration: once all that keep something for its cut have adopted it. Else what
 * one of them keeps may have the effect of a write that is on none of the others (R25).
 */
export function mayBegin(configuration: Configuration, adopted: ReadonlySet<StoreId>): boolean {
  return cutOf(configuration).every((store) => adopted.has(store));
}

/**
 * Whether a cut counts, from the stores that were still in its epoch after all that it names had adopted it: no later epoch,
 * in which rounds may begin at once, was in force before (R25).
 */
export function countsAsCut(configuration: Configuration, remained: ReadonlySet<StoreId>): boolean {
  return configuration.kind === "stable" && isQuorum(quorumOf(storesIn(configuration.members)), [...remained]);
}

/** `stable(O)@k → stable(O)@k+1`, a cut through what these stores hold; without any store it ends the cut before it (R25). */
export function withCut(from: Stable, cut: readonly StoreId[], id: Configuration["id"]): Stable {
  const { epoch, members, level } = checked(from);
  const next: Stable = { kind: "stable", epoch: epoch + 1, id, parent: from.id, members };
  const leveled = level === undefined ? next : { ...next, level };
  return withLineage(from, cut.length === 0 ? leveled : { ...leveled, cut });
}

/**
 * The first epoch with the members in force. A value that was chosen since is on a majority of them, so that it counts in
 * every later epoch as one of that very epoch does (R8, R25). While the level is lower, some members may not know this.
 */
export function unchangedSince(chain: Chain): number {
  let at = chain.length - 1;
  const last = chain[at]?.configuration;
  if (last === undefined) return 0;
  if (last.since !== undefined) return last.since;
  if (levelOf(last) < cutLevel) return last.epoch;
  // Between two sets there is always a joint configuration.
  while (chain[at]?.configuration.kind === "stable" && chain[at - 1]?.configuration.kind === "stable") at--;
  return chain[at]?.configuration.epoch ?? last.epoch;
}
