import {
  type Chain,
  type Link,
  defaultRetainedLinks,
  extendChain,
  levelOf,
  membersOf,
  memberWith,
  newestLevel,
  rejoinedAfter,
  truncateChain,
} from "@quorate/membership";
import {
  type DurableState,
  type Retirement,
  adoptedIn,
  identityMeta,
  linkMeta,
  linkName,
  stageOf,
} from "../content/durable-state.ts";
import type { AnswerBody, ControlBody } from "../api/frame.ts";
import { type Reporters, absurdity, unfitLink } from "./reporters.ts";
import type { Transaction } from "./transaction.ts";
import { installLink } from "./vote.ts";

/** The result of {@link adopt}. */
export interface AdoptionStep {
  /** The durable state after the step. */
  readonly state: DurableState;
  /** The reply to send once the batch is durable. */
  readonly answer: AnswerBody;
  /** The newly adopted configuration, or undefined if it did not change. */
  readonly link: Link | undefined;
}

/**
 * Handles an `adopt` request (R3): validates the offered configurations and advances to the last one, or jumps across a
 * gap (T3). One batch writes the new entries, the identity and the configuration register, and deletes the entries that
 * are no longer retained (T4).
 *
 * Entries that are not valid successors, or have an implausible ballot (R20), are rejected and reported. Throws if two
 * configurations have the same epoch, which is fatal.
 */
export function adopt(
  transaction: Transaction,
  reporters: Reporters,
  state: DurableState,
  offer: { readonly cluster: string; readonly links: readonly Link[] },
  retainedLinks: number = defaultRetainedLinks,
): AdoptionStep {
  const { identity } = state;
  const start = state.chain.length === 0 ? firstLinks(state, offer.links) : state.chain;
  if (start === undefined) {
    const detail = `none of the received configurations includes store ${identity.store} and matches its bootstrap reservation`;
    return { state, answer: { kind: "refused", why: "not-voting", detail }, link: undefined };
  }
  const step = extendChain(start, offer.links);
  if (step.kind === "forked") throw new Error(`two different configurations exist for epoch ${step.epoch} (rule R3)`);
  const epoch = adoptedIn(state)?.epoch ?? 0;
  if (step.kind === "gap") return { state, answer: { kind: "refused", why: "behind", epoch }, link: undefined };
  if (step.kind === "unfit") {
    return { state, answer: unfitLink(reporters, step.epoch, adoptedIn(state)), link: undefined };
  }
  const extended = step.kind === "extended" ? step.chain : start;
  const chain = state.chain.length === 0 ? ownHistory(state, extended) : extended;
  const added = chain.filter(({ configuration }) => configuration.epoch > epoch);
  const link = added.at(-1);
  if (link === undefined) return { state, answer: answerIn(state), link: undefined };

  // A correct member never sends such an entry: all members record a level before it is used, and new members are
  // checked for it (R26).
  if (levelOf(link.configuration) > newestLevel) {
    const detail = `configuration ${link.configuration.id} uses format level ${levelOf(link.configuration)}; ${knownLevels}`;
    return { state, answer: { kind: "refused", why: "not-voting", detail }, link: undefined };
  }
  for (const { ballot } of added) {
    const refusal = absurdity(reporters, ballot);
    if (refusal !== undefined) return { state, answer: refusal, link: undefined };
  }
  const retained = truncateChain(chain, retainedLinks);
  replaceChain(transaction, state.chain, retained);
  installLink(transaction, link);
  const retired = retirementAfter(state, chain);
  const settled = { ...identity, cluster: offer.cluster, reservation: undefined, ...(retired && { retired }) };
  transaction.putMeta(identityMeta(settled));
  const after = noteLevel(transaction, { ...state, identity: settled, chain: retained }, levelOf(link.configuration));
  return { state: after, answer: answerIn(after), link };
}

/** Writes the difference between the stored configuration history and a later one. */
function replaceChain(transaction: Transaction, stored: Chain, next: Chain): void {
  const storedUntil = stored.at(-1)?.configuration.epoch ?? 0;
  const retainedFrom = next[0]?.configuration.epoch ?? 0;
  for (const link of stored)
    if (link.configuration.epoch < retainedFrom) transaction.putMeta([linkName(link), undefined]);
  for (const link of next) if (link.configuration.epoch > storedUntil) transaction.putMeta(linkMeta(link));
}

/**
 * Returns the store's retirement after it adopts the given untruncated history, or undefined if it may still vote
 * (R12).
 */
function retirementAfter(state: DurableState, chain: Chain): Retirement | undefined {
  const { identity } = state;
  const before = stageOf(state);
  if (before.kind === "retired") return { removed: before.removed };
  const wasMember = before.kind === "member" || before.kind === "forming";
  const [adopted, first] = [adoptedIn(state), chain[0]?.configuration];
  if (adopted !== undefined && first !== undefined && first.epoch > adopted.epoch) {
    // After a jump, the store may have been removed by one of the skipped configurations (T3).
    const isNamed = memberWith(first, identity.store) !== undefined;
    if (!isNamed || rejoinedAfter(first, identity.store, adopted.epoch)) return { removed: wasMember };
  }
  const after = stageOf({ identity, chain });
  return after.kind === "retired" ? { removed: wasMember || after.removed } : undefined;
}

const knownLevels = `this release supports levels up to ${newestLevel}`;

/** Handles a `note` request (R26). Releases that do not support the recorded level can no longer open the store. */
export function note(
  transaction: Transaction,
  state: DurableState,
  level: number,
): { readonly state: DurableState; readonly answer: AnswerBody } {
  if (level > newestLevel) {
    return { state, answer: { kind: "refused", why: "unknown-message", detail: knownLevels } };
  }
  const after = noteLevel(transaction, state, level);
  return { state: after, answer: { kind: "noted", level: after.level } };
}

/** A store's format level never decreases, because data written at that level remains. */
function noteLevel(transaction: Transaction, state: DurableState, level: number): DurableState {
  if (level <= state.level) return state;
  transaction.putLevel(level);
  return { ...state, level };
}

/**
 * Builds the response to an adoption. A retired store rejects it even if a later configuration includes the store
 * again. It never votes, so it must not count as having adopted (R10, R11, R12).
 */
function answerIn(state: DurableState): AnswerBody {
  const configuration = adoptedIn(state);
  const { store } = state.identity;
  const isNamed = configuration !== undefined && memberWith(configuration, store) !== undefined;
  if (isNamed && stageOf(state).kind === "retired") {
    const detail = `store ${store} was removed from the cluster; reformat it to join again`;
    return { kind: "refused", why: "not-voting", detail };
  }
  return { kind: "adopted", epoch: configuration?.epoch ?? 0 };
}

/**
 * Returns the first history entry for a store without a configuration. One offered entry must include this store, and
 * the store that reserved it, if any (R3). Earlier entries are kept so that lagging stores can be updated.
 */
function firstLinks({ identity }: DurableState, links: readonly Link[]): Chain | undefined {
  const former = identity.reservation?.former;
  const isNamed = links.some(({ configuration }) => {
    const respects = former === undefined || membersOf(configuration).some(({ store }) => store === former);
    return respects && memberWith(configuration, identity.store) !== undefined;
  });
  return isNamed ? links.slice(0, 1) : undefined;
}

/**
 * Selects the entries that a store keeps on its first adoption. An earlier attempt to add it that was aborted without
 * its knowledge must not retire it, because it never voted (R12). So if the last entry includes the store, such
 * attempts and all entries before them are dropped.
 */
function ownHistory({ identity }: DurableState, links: Chain): Chain {
  const names = (link: Link): boolean => memberWith(link.configuration, identity.store) !== undefined;
  const leftOut = links.findLastIndex((link) => !names(link));
  if (leftOut === links.length - 1) return links;
  return links.slice(links.slice(0, leftOut + 1).findLastIndex(names) + 1);
}

/** Handles a `reserve` request: a blank store promises the bootstrapping node not to form a cluster itself. */
export function reserve(
  transaction: Transaction,
  state: DurableState,
  { token, list, former }: Extract<ControlBody, { readonly kind: "reserve" }>,
): { readonly state: DurableState; readonly answer: AnswerBody } {
  const { identity } = state;
  const held = identity.reservation;
  if (held !== undefined && (held.token !== token || held.former !== former || held.list.join() !== list.join())) {
    const detail = `the store is already reserved by store ${held.former} to bootstrap a cluster with token ${held.token}`;
    return { state, answer: { kind: "refused", why: "reserved", detail } };
  }
  const reserved = { ...identity, reservation: { token, list, former } };
  transaction.putMeta(identityMeta(reserved));
  return { state: { ...state, identity: reserved }, answer: { kind: "reserved" } };
}
