import { type StoreId, isQuorum } from "@quorate/synod";
import type { ConfigurationHistory } from "./history.ts";
import { type Configuration, type Stable, assertValidConfiguration, dataQuorum, withLineage } from "./configuration.ts";
import { supports, levelFields } from "./level.ts";

/**
 * Returns the stores that snapshot their data for a backup when they adopt this configuration. Empty unless the
 * configuration marks a backup snapshot (R25).
 */
export function snapshotStoresOf(configuration: Configuration): readonly StoreId[] {
  return configuration.kind === "stable" ? (configuration.cut ?? []) : [];
}

/**
 * Returns whether Paxos rounds on data registers may start in this configuration. If it marks a backup snapshot, all
 * snapshotting stores must have adopted it first; otherwise one snapshot could contain the effect of a write that is in
 * none of the snapshots (R25).
 */
export function mayStartRounds(configuration: Configuration, adopted: ReadonlySet<StoreId>): boolean {
  return snapshotStoresOf(configuration).every((store) => adopted.has(store));
}

/**
 * Returns whether a backup snapshot is valid. `remained` are the stores that were still in its epoch after all
 * snapshotting stores had adopted it. If they are a majority of the voters, no later epoch can have started rounds
 * before the snapshots were taken (R25).
 */
export function isValidSnapshot(configuration: Configuration, remained: ReadonlySet<StoreId>): boolean {
  return configuration.kind === "stable" && isQuorum(dataQuorum(configuration), [...remained]);
}

/**
 * Returns a successor with the same members, in which the stores in `cut` take a snapshot: `stable(O)@k →
 * stable(O)@k+1`. An empty list ends the previous backup snapshot (R25).
 */
export function withSnapshot(from: Stable, cut: readonly StoreId[], id: Configuration["id"]): Stable {
  const { epoch, members, level } = assertValidConfiguration(from);
  const next: Stable = { kind: "stable", epoch: epoch + 1, id, parent: from.id, members };
  return withLineage(from, { ...next, ...levelFields(level), ...(cut.length > 0 && { cut }) });
}

/**
 * Returns the first epoch with the current members. A value chosen since then is on a majority of them, so reads can
 * treat it as chosen in the current epoch (R8, R25). Below the format level that supports backup snapshots, the
 * current epoch is returned.
 */
export function membersUnchangedSince(history: ConfigurationHistory): number {
  let at = history.length - 1;
  const last = history[at]?.configuration;
  if (last === undefined) return 0;
  if (last.since !== undefined) return last.since;
  if (!supports(last, "snapshots")) return last.epoch;
  // Any change of members passes through a joint configuration, so consecutive stable ones have the same members.
  while (history[at]?.configuration.kind === "stable" && history[at - 1]?.configuration.kind === "stable") at--;
  return history[at]?.configuration.epoch ?? last.epoch;
}
