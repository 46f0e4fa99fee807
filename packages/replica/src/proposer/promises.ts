import type { ConfigurationId } from "@quorate/membership";
import { type AcceptVerdict, type Ballot, type RecordSummary, sameBallot, zeroBallot } from "@quorate/synod";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { decodeEnvelope } from "../encoding/envelope.ts";
import { type Operation, hasUnknownOutcome } from "../operations/key-queue.ts";
import type { ReceivedBatch } from "../operations/received-batch.ts";
import type { BaseState } from "../operations/round-batch.ts";
import type { InTime, QuorumContext } from "../peers/phase.ts";
import type { PrepareOptions } from "../peers/phases.ts";
import { type ActiveKey, isClaimed } from "./active-key.ts";
import { conditionalSkip, countersToSkip } from "./backoff.ts";
import type { CachedPromise, PromiseCache } from "./promise-cache.ts";
import { type RoundFailure, reportFailure } from "./round-end.ts";

export interface KeyPromisesOptions
  extends Pick<Dependencies, "host" | "ballots" | "phases" | "conditionalAccepts" | "observe"> {
  readonly cache: PromiseCache;
  /** Whether other proposers have recently competed for the key. */
  readonly isContended: (key: string) => boolean;
  /** Schedules the recovery of a transaction that a prepare phase found unfinished (M6). */
  readonly recover: (record: RecordSummary, queue: ActiveKey) => void;
}

/** A promised ballot, with the value to build on. */
export interface Promised extends BaseState {
  /** After a prepare phase, the operations and batches that were queued before it began. */
  readonly arrived?: ReadonlySet<Operation | ReceivedBatch>;
}

/**
 * Provides the promise for a key's round from the cheapest of four sources:
 *
 * 1. Cached: a quorum gave it together with the previous round's accept.
 * 2. Recovered: the same promise, read from the local store after its eviction from the cache.
 * 3. Conditional: only the local store gives it, and the others check the value when they accept (R50).
 * 4. Prepared: a prepare phase obtains it from a quorum.
 */
export class KeyPromises {
  readonly #options: KeyPromisesOptions;

  constructor(options: KeyPromisesOptions) {
    this.#options = options;
  }

  /** Takes the cached promise, if there is one. */
  take(key: string, { context }: QuorumContext): Promised | undefined {
    const cached = this.#options.cache.take(key, context.configuration as ConfigurationId);
    return cached && baseStateOf(cached);
  }

  /** Obtains a promise that is not cached. With `needsPrepare`, a conditional one does not suffice. */
  async obtain(queue: ActiveKey, quorum: QuorumContext, needsPrepare: boolean): Promise<Promised | RoundFailure> {
    let local = await this.#recover(queue.key, quorum);
    if (local === undefined && !needsPrepare && this.#prefersConditionalAccept(queue, quorum))
      local = await this.#promiseLocally(queue.key, quorum);
    return local ?? (await this.#prepare(queue, quorum));
  }

  /** Caches the promise for the next round, if the accept phase has obtained one. */
  record(
    key: string,
    { context }: QuorumContext,
    proposal: { readonly value: Uint8Array; readonly next: Ballot },
    verdict: InTime<AcceptVerdict>,
  ): void {
    const { cache, host } = this.#options;
    // The ballot of a failed accept must not be reused (R15).
    if (verdict.kind !== "won") return cache.drop(key);
    if (!verdict.nextPromised) return cache.drop(key);
    const { next, value } = proposal;
    const localPromise = host.cachedPromiseOf(key);
    const isOnDisk = localPromise !== undefined && sameBallot(localPromise, next);
    cache.put(key, { configuration: context.configuration as ConfigurationId, ballot: next, value }, isOnDisk);
  }

  async #recover(key: string, { context }: QuorumContext): Promise<Promised | undefined> {
    const { host, cache } = this.#options;
    if (!cache.isRecoverable(key)) return undefined;
    const recovered = cache.recover(key, await host.loadRegister(key), context.epoch);
    return recovered && baseStateOf(recovered);
  }

  /** Retries, identity rounds, lock steps and competitors suggest that the local value is stale (R50). */
  #prefersConditionalAccept({ key, contention, operations }: ActiveKey, quorum: QuorumContext): boolean {
    const { conditionalAccepts, isContended } = this.#options;
    if (contention.failures > 0 || !conditionalAccepts.areWorthwhile(quorum)) return false;
    return operations.every(isNewWrite) && !isContended(key);
  }

  async #promiseLocally(key: string, quorum: QuorumContext): Promise<Promised | undefined> {
    const { ballots, cache, conditionalAccepts } = this.#options;
    const ballot = ballots.draw(quorum.context.epoch, conditionalSkip);
    // The local register is about to look like that of an evicted promise, which a quorum has given.
    cache.drop(key);
    const [base] = (await conditionalAccepts.promise(quorum, [key], ballot)) ?? [];
    if (base === undefined) return undefined;
    const { value, floor, condition } = base;
    return { ballot, envelope: value && decodeEnvelope(value), floor, overlapsSince: quorum.overlapsSince, condition };
  }

  async #prepare(queue: ActiveKey, quorum: QuorumContext): Promise<Promised | RoundFailure> {
    const { ballots, phases, cache, observe } = this.#options;
    const arrived = new Set<Operation | ReceivedBatch>([...queue.operations, ...queue.batches]);
    // Skip ahead after conflicts. A busy competitor keeps generating ballots while this node backs off, and would
    // otherwise always win.
    const ballot = ballots.draw(quorum.context.epoch, countersToSkip(queue.contention.losses));
    cache.drop(queue.key);
    const verdict = await phases.prepare(quorum, queue.key, ballot, prepareOptionsOf(queue));
    queue.onArrival = undefined;
    if (verdict.kind !== "won") {
      queue.contention.recordCompetitor(verdict);
      return reportFailure(observe, "prepare", verdict);
    }
    const { value, floor, unfinished } = verdict.found;
    if (unfinished !== undefined) {
      this.#options.recover(unfinished, queue);
      return "unfinished";
    }
    return { ballot, envelope: value && decodeEnvelope(value), floor, overlapsSince: quorum.overlapsSince, arrived };
  }
}

function isNewWrite(operation: Operation): boolean {
  return operation.kind === "change" && operation.transactionStep === undefined && !hasUnknownOutcome(operation);
}

/** Repair waits for all members only while no other work needs the key, for which a majority must suffice (R29). */
function prepareOptionsOf(queue: ActiveKey): PrepareOptions | undefined {
  const { operations, batches } = queue;
  if (batches.length > 0 || isClaimed(queue) || !operations.every(({ needsAllMembers }) => needsAllMembers))
    return undefined;
  const { promise: until, resolve: interrupt } = Promise.withResolvers<void>();
  queue.onArrival = () => {
    // A series of local transactions could interrupt every retry, and run under its ticket meanwhile (R39).
    for (const operation of operations) operation.needsAllMembers = false;
    interrupt();
  };
  return { needsAllMembers: true, until };
}

/** The register exists, so the promise floor is irrelevant. */
function baseStateOf({ ballot, value }: Pick<CachedPromise, "ballot" | "value">): BaseState {
  return { ballot, envelope: decodeEnvelope(value), floor: zeroBallot };
}
