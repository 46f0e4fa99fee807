import {
  type ConfigurationHistory,
  type ConfigurationEntry,
  decidersOf,
  extendConfigurationHistory,
  levelOf,
  membersOf,
  newestLevel,
  rejoinedAfter,
  truncateHistory,
} from "@quorate/membership";
import { defaultRetainedEntries, findMember } from "@quorate/membership/internal";
import {
  type DurableState,
  type Retirement,
  adoptedConfiguration,
  encodeIdentityMeta,
  encodeHistoryMeta,
  historyEntryName,
  stageOf,
} from "../encoding/durable-state.ts";
import type { ResponseBody, ControlBody } from "../api/frame.ts";
import { type PendingBatch, type Reporters, checkBallotCounter, rejectInvalidSuccessor } from "./pending-batch.ts";
import { installConfiguration } from "./vote.ts";

/** The result of {@link adopt}. */
export interface AdoptionStep {
  /** The durable state after the step. */
  readonly state: DurableState;
  /** The reply to send once the batch is durable. */
  readonly answer: ResponseBody;
  /** The newly adopted configuration, or undefined if it did not change. */
  readonly link: ConfigurationEntry | undefined;
}

/**
 * Handles an `adopt` request (R3): validates the received configurations and advances to the last one, possibly
 * skipping epochs (T3). One batch writes the new entries, the identity and the configuration register, and deletes the
 * entries that are no longer retained (T4).
 *
 * Entries that are not valid successors, or have an implausible ballot (R20), are rejected and reported. Throws if two
 * configurations have the same epoch, which is fatal.
 */
export function adopt(
  pending: PendingBatch,
  reporters: Reporters,
  state: DurableState,
  request: { readonly cluster: string; readonly entries: readonly ConfigurationEntry[] },
  retainedLinks: number = defaultRetainedEntries,
): AdoptionStep {
  const { identity } = state;
  const keepState = (answer: ResponseBody): AdoptionStep => ({ state, answer, link: undefined });
  const start = state.history.length === 0 ? initialHistory(state, request.entries) : state.history;
  if (start === undefined) {
    const detail = `none of the received configurations includes store ${identity.store} and matches its bootstrap reservation`;
    return keepState({ kind: "refused", why: "not-voting", detail });
  }
  const step = extendConfigurationHistory(start, request.entries);
  if (step.kind === "forked") throw new Error(`two different configurations exist for epoch ${step.epoch} (rule R3)`);
  const epoch = adoptedConfiguration(state)?.epoch ?? 0;
  if (step.kind === "gap") return keepState({ kind: "refused", why: "behind", epoch });
  if (step.kind === "unfit")
    return keepState(rejectInvalidSuccessor(reporters, step.epoch, adoptedConfiguration(state)));
  const extended = step.kind === "extended" ? step.chain : start;
  const history = state.history.length === 0 ? dropAbortedAttempts(state, extended) : extended;
  const added = history.filter(({ configuration }) => configuration.epoch > epoch);
  const entry = added.at(-1);
  if (entry === undefined) return keepState(buildAdoptionResponse(state));

  // A correct member never sends a format level that this release does not support: all members record a level above
  // `oldestServedLevel` before it is used, and new members are checked for it (R26).
  const level = levelOf(entry.configuration);
  if (level > newestLevel) {
    const detail = `configuration ${entry.configuration.id} uses format level ${level}; ${supportedLevelsMessage}`;
    return keepState({ kind: "refused", why: "not-voting", detail });
  }
  for (const { ballot } of added) {
    const rejection = checkBallotCounter(reporters, ballot);
    if (rejection !== undefined) return keepState(rejection);
  }
  const retained = truncateHistory(history, retainedLinks);
  replaceHistory(pending, state.history, retained);
  installConfiguration(pending, entry);
  const retired = computeRetirement(state, history);
  // The bootstrap ends in this batch, because the next configuration may leave the founder alone again (R44).
  const forming = identity.forming && hasCommittedOthers({ identity, history }) ? undefined : identity.forming;
  const { cluster } = request;
  const newIdentity = { ...identity, cluster, forming, reservation: undefined, ...(retired && { retired }) };
  pending.putMeta(encodeIdentityMeta(newIdentity));
  const after = raiseFormatLevel(pending, { ...state, identity: newIdentity, history: retained }, level);
  return { state: after, answer: buildAdoptionResponse(after), link: entry };
}

/** Whether any other store has been a committed member. */
export function hasCommittedOthers({ identity, history }: Pick<DurableState, "identity" | "history">): boolean {
  return history.some(({ configuration }) => decidersOf(configuration).some(({ store }) => store !== identity.store));
}

/** Writes the difference between the stored configuration history and a later one. */
function replaceHistory(pending: PendingBatch, stored: ConfigurationHistory, next: ConfigurationHistory): void {
  const storedUntil = stored.at(-1)?.configuration.epoch ?? 0;
  const retainedFrom = next[0]?.configuration.epoch ?? 0;
  for (const entry of stored)
    if (entry.configuration.epoch < retainedFrom) pending.putMeta([historyEntryName(entry), undefined]);
  for (const entry of next) if (entry.configuration.epoch > storedUntil) pending.putMeta(encodeHistoryMeta(entry));
}

/**
 * Returns whether the store is retired from the cluster, and why, after it adopts the given untruncated history.
 * Undefined if it may still vote (R12).
 */
function computeRetirement(state: DurableState, history: ConfigurationHistory): Retirement | undefined {
  const { identity } = state;
  const before = stageOf(state);
  if (before.kind === "retired") return { removed: before.removed };
  const wasMember = before.kind === "member" || before.kind === "forming";
  const [adopted, first] = [adoptedConfiguration(state), history[0]?.configuration];
  if (adopted !== undefined && first !== undefined && first.epoch > adopted.epoch) {
    // If epochs were skipped, one of the skipped configurations may have removed this store (T3).
    const isIncluded = findMember(first, identity.store) !== undefined;
    if (!isIncluded || rejoinedAfter(first, identity.store, adopted.epoch)) return { removed: wasMember };
  }
  const after = stageOf({ identity, history });
  return after.kind === "retired" ? { removed: wasMember || after.removed } : undefined;
}

const supportedLevelsMessage = `this release supports levels up to ${newestLevel}`;

/**
 * Handles a request to record a format level durably (R26). Releases that do not support the recorded level can no
 * longer open the store.
 */
export function handleFormatLevel(
  pending: PendingBatch,
  state: DurableState,
  level: number,
): { readonly state: DurableState; readonly answer: ResponseBody } {
  if (level > newestLevel) {
    return { state, answer: { kind: "refused", why: "unknown-message", detail: supportedLevelsMessage } };
  }
  const after = raiseFormatLevel(pending, state, level);
  return { state: after, answer: { kind: "noted", level: after.level } };
}

/** A store's format level never decreases, because data written at that level remains. */
function raiseFormatLevel(pending: PendingBatch, state: DurableState, level: number): DurableState {
  if (level <= state.level) return state;
  pending.putLevel(level);
  return { ...state, level };
}

/**
 * Builds the response to an adoption. A retired store rejects it even if a later configuration includes the store
 * again. It never votes, so it must not count as having adopted (R10, R11, R12).
 */
function buildAdoptionResponse(state: DurableState): ResponseBody {
  const configuration = adoptedConfiguration(state);
  const { store } = state.identity;
  const isIncluded = configuration !== undefined && findMember(configuration, store) !== undefined;
  if (isIncluded && stageOf(state).kind === "retired") {
    const detail = `store ${store} was removed from the cluster; reformat it to join again`;
    return { kind: "refused", why: "not-voting", detail };
  }
  return { kind: "adopted", epoch: configuration?.epoch ?? 0 };
}

/**
 * Returns the first history entry for a store without a configuration. One received entry must include this store, and
 * the store that reserved it for a bootstrap, if any (R3). Earlier entries are kept so that lagging stores can be
 * updated.
 */
function initialHistory(
  { identity }: DurableState,
  entries: readonly ConfigurationEntry[],
): ConfigurationHistory | undefined {
  const former = identity.reservation?.former;
  const isIncluded = entries.some(({ configuration }) => {
    const matchesReservation = former === undefined || membersOf(configuration).some(({ store }) => store === former);
    return matchesReservation && findMember(configuration, identity.store) !== undefined;
  });
  return isIncluded ? entries.slice(0, 1) : undefined;
}

/**
 * Selects the entries that a store keeps on its first adoption. An earlier attempt to add it that was aborted without
 * its knowledge must not retire it, because it never voted (R12). So if the last entry includes the store, such
 * attempts and all entries before them are dropped.
 */
function dropAbortedAttempts({ identity }: DurableState, entries: ConfigurationHistory): ConfigurationHistory {
  const includesStore = (entry: ConfigurationEntry): boolean =>
    findMember(entry.configuration, identity.store) !== undefined;
  const lastExcluded = entries.findLastIndex((entry) => !includesStore(entry));
  if (lastExcluded === entries.length - 1) return entries;
  return entries.slice(entries.slice(0, lastExcluded + 1).findLastIndex(includesStore) + 1);
}

/**
 * Handles a `reserve` request: a blank store promises the founder not to form a cluster itself. A request with the same
 * token or founder replaces the reservation. That is safe because the store has not joined the earlier founder, which
 * cannot finish without it (R44).
 */
export function reserveForBootstrap(
  pending: PendingBatch,
  state: DurableState,
  { token, list, former }: Extract<ControlBody, { readonly kind: "reserve" }>,
): { readonly state: DurableState; readonly answer: ResponseBody } {
  const { identity } = state;
  const existing = identity.reservation;
  if (existing !== undefined && existing.token !== token && existing.former !== former) {
    const detail = `the store is already reserved by store ${existing.former} to bootstrap a cluster with token ${existing.token}`;
    return { state, answer: { kind: "refused", why: "reserved", detail } };
  }
  const reserved = { ...identity, reservation: { token, list, former } };
  pending.putMeta(encodeIdentityMeta(reserved));
  return { state: { ...state, identity: reserved }, answer: { kind: "reserved" } };
}
