import { type StoreId, compareBallots } from "@quorate/synod";
import {
  type Configuration,
  type Link,
  configurationProblem,
  joinedIn,
  levelOf,
  lineageAfter,
  sameMembers,
} from "./configuration.ts";
import { sameMembersLevel, truncationLevel } from "./level.ts";

/** The latest chosen configurations that a node has adopted, oldest first, epochs without gaps (R3). */
export type Chain = readonly Link[];

/** How many links a store retains by default (T4). */
export const defaultRetainedLinks = 256;

export type ChainStep =
  /** After a jump, the chain begins with the link that was jumped to. */
  | { readonly kind: "extended"; readonly chain: Chain }
  /** Nothing newer among the links. */
  | { readonly kind: "unchanged" }
  /** The links do not connect to the chain; ask for earlier ones. */
  | { readonly kind: "gap" }
  /** A link is no legal successor of the one before it: its sender is mistaken, and the chain stays as it was. */
  | { readonly kind: "unfit"; readonly epoch: number }
  /** One epoch, two configurations: the fatal alarm of R3. */
  | { readonly kind: "forked"; readonly epoch: number };

/**
 * Appends the links if each is a legal successor of the one before it (R3), or none of them. From `truncationLevel` on, a
 * link beyond a gap replaces the chain: a jump (T3). Only another configuration at an epoch that the chain retains is a
 * fork; a link that does not fit after the last one is `unfit`.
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

/** The checks of `follows` that need no link in between. */
function mayFollow(ancestor: Configuration, descendant: Configuration): boolean {
  return configurationProblem(descendant) === undefined && levelOf(descendant) >= levelOf(ancestor);
}

/** The last `retained` links (T4); the whole chain while a member may run a release that cannot jump (T5). */
export function truncateChain(chain: Chain, retained: number): Chain {
  const last = chain.at(-1);
  return last !== undefined && allowsJump(last) ? chain.slice(-retained) : chain;
}

/**
 * Whether a store that was last at `epoch` was left out, and then added again, on the way to a configuration that names
 * it. Such a store may hold keys that were deleted and collected without it (T3).
 */
export function rejoinedAfter(configuration: Configuration, store: StoreId, epoch: number): boolean {
  return (joinedIn(configuration, store) ?? 0) > epoch;
}

/**
 * The links a node at `epoch` needs, its own first so that it can check the connection; at most `limit`. If the successor
 * of `epoch` is no longer retained, only the last link, for a jump (T3).
 */
export function linksFrom(chain: Chain, epoch: number, limit: number): readonly Link[] {
  const [first, last] = [chain[0], chain.at(-1)];
  if (first === undefined || last === undefined) return [];
  if (epoch > 0 && epoch + 1 < first.configuration.epoch && allowsJump(last)) return [last];
  const start = Math.max(0, epoch - first.configuration.epoch);
  return chain.slice(start, start + limit);
}

/**
 * Whether `child` is a legal successor of `parent`: joint from stable, or stable from joint by commit or abort, all at one
 * level of formats; or the same members again, at the same level or a higher one that allows it (R26).
 */
export function follows(parent: Configuration, child: Configuration): boolean {
  if (child.epoch !== parent.epoch + 1 || child.parent !== parent.id) return false;
  if (configurationProblem(child) !== undefined || !inherits(parent, child)) return false;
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

/** Whether a stable successor of `parent` is its abort: the old set again and not the new one. */
export function isAbort(parent: Configuration, child: Configuration): boolean {
  return (
    parent.kind === "joint" &&
    child.kind === "stable" &&
    sameMembers(child.members, parent.old) &&
    !sameMembers(parent.old, parent.new)
  );
}
