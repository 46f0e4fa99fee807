import { type StoreId, isQuorum } from "@quorate/synod";
import type { Chain } from "./chain.ts";
import { type Configuration, type Stable, checked, dataQuorum, levelOf, withLineage } from "./configuration.ts";
import { cutLevel } from "./level.ts";

/**
 * Returns the stores that snapshot their data for a backup when they adopt this configuration. Empty unless the
 * configuration marks a backup snapshot (R25).
 */
export function cutOf(configuration: Configuration): readonly StoreId[] {
  return configuration.kind === "stable" ? (configuration.cut ?? []) : [];
}

/**
 * Returns whether data rounds may start in this configuration. If it marks a backup snapshot, all snapshotting stores
 * must have adopted it first; otherwise one snapshot could contain the effect of a write that is in none of the
 * snapshots (R25).
 */
export function mayBegin(configuration: Configuration, adopted: ReadonlySet<StoreId>): boolean {
  return cutOf(configuration).every((store) => adopted.has(store));
}

/**
 * Returns whether a backup snapshot is valid. `remained` are the stores that were still in its epoch after all
 * snapshotting stores had adopted it. If they are a majority of the voters, no later epoch can have started rounds
 * before the snapshots were taken (R25).
 */
export function countsAsCut(configuration: Configuration, remained: ReadonlySet<StoreId>): boolean {
  return configuration.kind === "stable" && isQuorum(dataQuorum(configuration), [...remained]);
}

/**
 * Returns a successor with the same members, in which the stores in `cut` take a snapshot: `stable(O)@k →
 * stable(O)@k+1`. An empty list ends the previous backup snapshot (R25).
 */
export function withCut(from: Stable, cut: readonly StoreId[], id: Configuration["id"]): Stable {
  const { epoch, members, level } = checked(from);
  const next: Stable = { kind: "stable", epoch: epoch + 1, id, parent: from.id, members };
  const leveled = level === undefined ? next : { ...next, level };
  return withLineage(from, cut.length === 0 ? leveled : { ...leveled, cut });
}

/**
 * Returns the first epoch with the current members. A value chosen since then is on a majority of them, so reads can
 * treat it as chosen in the current epoch (R8, R25). This relies on a format level at which all members know the rule.
 */
export function unchangedSince(chain: Chain): number {
  let at = chain.length - 1;
  const last = chain[at]?.configuration;
  if (last === undefined) return 0;
  if (last.since !== undefined) return last.since;
  if (levelOf(last) < cutLevel) return last.epoch;
  // Any change of members passes through a joint configuration, so consecutive stable ones have the same members.
  while (chain[at]?.configuration.kind === "stable" && chain[at - 1]?.configuration.kind === "stable") at--;
  return chain[at]?.configuration.epoch ?? last.epoch;
}
