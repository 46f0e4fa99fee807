import { type StoreId, compareBallots } from "@quorate/synod";
import {
  type Configuration,
  type ConfigurationEntry,
  validateConfiguration,
  joinEpochOf,
  levelOf,
  inheritLineage,
  sameMembers,
  withSoleVoter,
} from "./configuration.ts";
import { supports } from "./level.ts";
import { canFailOver, votersIn } from "./roles.ts";

/** The most recent chosen configurations that a node has adopted, oldest first, with consecutive epochs (R3). */
export type ConfigurationHistory = readonly ConfigurationEntry[];

/** The default number of configurations that a store retains in its history (T4). */
export const defaultRetainedEntries = 256;

/** The result of {@link extendConfigurationHistory}. */
export type HistoryUpdate =
  /** The entries were appended. If epochs were skipped, the history now starts with the first entry after the gap. */
  | { readonly kind: "extended"; readonly chain: ConfigurationHistory }
  /** None of the entries is newer than the history. */
  | { readonly kind: "unchanged" }
  /** The entries do not connect to the history. The caller must request earlier ones. */
  | { readonly kind: "gap" }
  /** An entry is not a valid successor of the previous one. The sender is faulty, and the history is unchanged. */
  | { readonly kind: "unfit"; readonly epoch: number }
  /** Two different configurations have the same epoch. This violates R3 and is fatal. */
  | { readonly kind: "forked"; readonly epoch: number };

/**
 * Appends entries to a configuration history, all or none: each must be a valid successor of the previous one (R3).
 * From format level 4 on, an entry may skip epochs, and then replaces the history (T3). The result is `forked` if a
 * retained epoch has a different configuration, and `unfit` if an entry is not a valid successor.
 */
export function extendConfigurationHistory(
  history: ConfigurationHistory,
  entries: readonly ConfigurationEntry[],
): HistoryUpdate {
  let extended = [...history];
  for (const entry of entries) {
    const { configuration } = entry;
    const { epoch } = configuration;
    const last = extended.at(-1);
    if (last === undefined) return { kind: "gap" };
    const ahead = epoch - last.configuration.epoch;
    if (ahead <= 0) {
      const known = extended.at(ahead - 1);
      if (known !== undefined && known.configuration.id !== configuration.id) return { kind: "forked", epoch };
      continue;
    }
    if (ahead > 1 && !allowsJump(entry)) return { kind: "gap" };
    const isValid =
      ahead === 1
        ? isValidSuccessor(last.configuration, configuration)
        : isValidDescendant(last.configuration, configuration);
    if (!isValid) return { kind: "unfit", epoch };
    if (compareBallots(entry.ballot, last.ballot) <= 0) return { kind: "unfit", epoch };
    if (ahead > 1) extended = [];
    extended.push(entry);
  }
  return extended.at(-1) === history.at(-1) ? { kind: "unchanged" } : { kind: "extended", chain: extended };
}

function allowsJump({ configuration }: ConfigurationEntry): boolean {
  return supports(configuration, "truncation");
}

/** Performs those checks of `isValidSuccessor` that do not need the intermediate configurations. */
function isValidDescendant(ancestor: Configuration, descendant: Configuration): boolean {
  return validateConfiguration(descendant) === undefined && levelOf(descendant) >= levelOf(ancestor);
}

/**
 * Returns the last `retained` entries (T4), or the entire history at a format level at which members cannot skip
 * missing epochs (T5).
 */
export function truncateHistory(history: ConfigurationHistory, retained: number): ConfigurationHistory {
  const last = history.at(-1);
  return last !== undefined && allowsJump(last) ? history.slice(-retained) : history;
}

/**
 * Returns whether a store that was last at `epoch` was removed and then added again before `configuration`. Such a
 * store may hold keys that were deleted and garbage-collected in its absence (T3).
 */
export function rejoinedAfter(configuration: Configuration, store: StoreId, epoch: number): boolean {
  return (joinEpochOf(configuration, store) ?? 0) > epoch;
}

/**
 * Returns at most `limit` entries for a node at `epoch`, starting with that epoch's entry so that the node can verify
 * that they connect. If the successor of `epoch` is no longer retained, returns only the last entry, to which the node
 * then skips (T3).
 */
export function entriesFrom(
  history: ConfigurationHistory,
  epoch: number,
  limit: number,
): readonly ConfigurationEntry[] {
  const [first, last] = [history[0], history.at(-1)];
  if (first === undefined || last === undefined) return [];
  if (epoch > 0 && epoch + 1 < first.configuration.epoch && allowsJump(last)) return [last];
  const start = Math.max(0, epoch - first.configuration.epoch);
  return history.slice(start, start + limit);
}

/**
 * Returns whether `child` is a valid successor of `parent`. The valid steps are stable to joint, and joint to stable by
 * commit or abort, at an unchanged format level; stable to stable with the same members, at the same or a higher
 * format level that permits it (R26); and a failover (W3).
 */
export function isValidSuccessor(parent: Configuration, child: Configuration): boolean {
  if (child.epoch !== parent.epoch + 1 || child.parent !== parent.id) return false;
  if (validateConfiguration(child) !== undefined || !inheritsLineage(parent, child)) return false;
  if (isFailover(parent, child)) return true;
  const level = levelOf(child);
  if (parent.kind === "stable" && child.kind === "stable") {
    return supports(child, "sameMembers") && level >= levelOf(parent) && sameMembers(child.members, parent.members);
  }
  if (level !== levelOf(parent)) return false;
  if (parent.kind === "stable") return child.kind === "joint" && sameMembers(child.old, parent.members);
  if (child.kind !== "stable") return false;
  return sameMembers(child.members, parent.new) || sameMembers(child.members, parent.old);
}

/** Whether the membership epochs of `child` are those that follow from `parent` (T1). */
function inheritsLineage(parent: Configuration, child: Configuration): boolean {
  const { since, joined = [], trustedSince } = inheritLineage(parent, child, child.since);
  if (child.trustedSince !== trustedSince) return false;
  return child.since === since && joined.every((epoch, index) => child.joined?.[index] === epoch);
}

/** Returns whether `child` suspends one of the two voters of `parent`, and changes nothing else (W3). */
export function isFailover(parent: Configuration, child: Configuration): boolean {
  if (parent.kind !== "stable" || child.kind !== "stable" || !canFailOver(parent.members)) return false;
  if (child.cut !== undefined || levelOf(child) !== levelOf(parent)) return false;
  return votersIn(parent.members).some(({ store }) => sameMembers(child.members, withSoleVoter(parent.members, store)));
}

/** Returns whether `child` aborts the joint configuration `parent`, by restoring its old members. */
export function isAbort(parent: Configuration, child: Configuration): boolean {
  return (
    parent.kind === "joint" &&
    child.kind === "stable" &&
    sameMembers(child.members, parent.old) &&
    !sameMembers(parent.old, parent.new)
  );
}
