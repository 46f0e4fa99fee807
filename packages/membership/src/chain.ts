import { type StoreId, compareBallots } from "@quorate/synod";
import {
  type Configuration,
  type Link,
  configurationProblem,
  joinedIn,
  levelOf,
  lineageAfter,
  sameMembers,
  withSoleVoter,
} from "./configuration.ts";
import { sameMembersLevel, truncationLevel } from "./level.ts";
import { canFailOver, votersIn } from "./roles.ts";

/** The most recent chosen configurations that a node has adopted, oldest first, with consecutive epochs (R3). */
export type Chain = readonly Link[];

/** The default number of configurations that a store retains in its history (T4). */
export const defaultRetainedLinks = 256;

/** The result of {@link extendHistory}. */
export type ChainStep =
  /** The entries were appended. After a jump, the history starts with the entry that was jumped to. */
  | { readonly kind: "extended"; readonly chain: Chain }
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
 * From {@link truncationLevel} on, an entry beyond a gap replaces the history, which is called a jump (T3). A different
 * configuration at a retained epoch is `forked`; an entry that does not follow the last one is `unfit`.
 */
export function extendChain(chain: Chain, links: readonly Link[]): ChainStep {
  let extended = [...chain];
  for (const link of links) {
    const { configuration } = link;
    const { epoch } = configuration;
    const last = extended.at(-1);
    if (last === undefined) return { kind: "gap" };
    const ahead = epoch - last.configuration.epoch;
    if (ahead <= 0) {
      const known = extended.at(ahead - 1);
      if (known !== undefined && known.configuration.id !== configuration.id) return { kind: "forked", epoch };
      continue;
    }
    if (ahead > 1 && !allowsJump(link)) return { kind: "gap" };
    const fits =
      ahead === 1 ? follows(last.configuration, configuration) : mayFollow(last.configuration, configuration);
    if (!fits) return { kind: "unfit", epoch };
    if (compareBallots(link.ballot, last.ballot) <= 0) return { kind: "unfit", epoch };
    if (ahead > 1) extended = [];
    extended.push(link);
  }
  return extended.at(-1) === chain.at(-1) ? { kind: "unchanged" } : { kind: "extended", chain: extended };
}

function allowsJump({ configuration }: Link): boolean {
  return levelOf(configuration) >= truncationLevel;
}

/** Performs those checks of `isValidSuccessor` that do not need the intermediate configurations. */
function mayFollow(ancestor: Configuration, descendant: Configuration): boolean {
  return configurationProblem(descendant) === undefined && levelOf(descendant) >= levelOf(ancestor);
}

/**
 * Returns the last `retained` entries (T4), or the entire history if a member may run a release that cannot jump (T5).
 */
export function truncateChain(chain: Chain, retained: number): Chain {
  const last = chain.at(-1);
  return last !== undefined && allowsJump(last) ? chain.slice(-retained) : chain;
}

/**
 * Returns whether a store that was last at `epoch` was removed and then added again before `configuration`. Such a
 * store may hold keys that were deleted and garbage-collected in its absence (T3).
 */
export function rejoinedAfter(configuration: Configuration, store: StoreId, epoch: number): boolean {
  return (joinedIn(configuration, store) ?? 0) > epoch;
}

/**
 * Returns at most `limit` entries for a node at `epoch`, starting with that epoch's entry so that the node can verify
 * that they connect. If the successor of `epoch` is no longer retained, returns only the last entry, for a jump (T3).
 */
export function linksFrom(chain: Chain, epoch: number, limit: number): readonly Link[] {
  const [first, last] = [chain[0], chain.at(-1)];
  if (first === undefined || last === undefined) return [];
  if (epoch > 0 && epoch + 1 < first.configuration.epoch && allowsJump(last)) return [last];
  const start = Math.max(0, epoch - first.configuration.epoch);
  return chain.slice(start, start + limit);
}

/**
 * Returns whether `child` is a valid successor of `parent`. The valid steps are stable to joint, and joint to stable by
 * commit or abort, at an unchanged format level; stable to stable with the same members, at the same or a higher
 * format level that permits it (R26); and a failover (W3).
 */
export function follows(parent: Configuration, child: Configuration): boolean {
  if (child.epoch !== parent.epoch + 1 || child.parent !== parent.id) return false;
  if (configurationProblem(child) !== undefined || !inherits(parent, child)) return false;
  if (isFailover(parent, child)) return true;
  const level = levelOf(child);
  if (parent.kind === "stable" && child.kind === "stable") {
    return level >= Math.max(sameMembersLevel, levelOf(parent)) && sameMembers(child.members, parent.members);
  }
  if (level !== levelOf(parent)) return false;
  if (parent.kind === "stable") return child.kind === "joint" && sameMembers(child.old, parent.members);
  if (child.kind !== "stable") return false;
  return sameMembers(child.members, parent.new) || sameMembers(child.members, parent.old);
}

/** Whether the lineage of `child` is the one that follows from `parent` (T1). */
function inherits(parent: Configuration, child: Configuration): boolean {
  const { since, joined = [] } = lineageAfter(parent, child, child.since);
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
