import type { ConfigurationId } from "@quorate/membership";
import { type AcceptVerdict, type Ballot, type RecordSummary, sameBallot, zeroBallot } from "@quorate/synod";
import { type RoundEnd, conditionalSkip, countersToSkip } from "./backoff.ts";
import { type ReceivedBatch, selectBatches, isSoleLastWriter } from "../operations/received-batch.ts";
import { type Batch, type BaseState, buildBatch, isBlocked, needsRound } from "../operations/round-batch.ts";
import { reportSlowStep } from "../api/delays.ts";
import { decodeEnvelope, encodeEnvelope } from "../encoding/envelope.ts";
import type { DominantOwner } from "../placement/dominant-owner.ts";
import type { NodePlacement } from "../placement/placement.ts";
import { runSpeculatively } from "./speculative-execution.ts";
import type { Forwarder } from "../forwarding/forwarder.ts";
import {
  type KeyQueue,
  type Operation,
  hasUnknownOutcome,
  isClaimed,
  moveInDoubtToFront,
  removeOperations,
  removeRoundOperations,
} from "../operations/key-queue.ts";
import { type QuorumContext, type InTime, type FailedVerdict, competitorOf } from "../peers/phase.ts";
import type { PrepareOptions } from "../peers/rounds.ts";
import type { CachedPromise, PromiseCache } from "./promise-cache.ts";
import type { Settlement } from "./settlement.ts";
import type { PendingDecision } from "../api/pending-decision.ts";
import type { Dependencies } from "../membership/dependencies.ts";

/** The counter for this process's operation numbers, shared by all keys (R17). */
export interface OperationCounter {
  /** The highest number assigned. Numbers are never reused. */
  last: number;
}

export interface KeyRoundsOptions extends Dependencies {
  readonly promises: PromiseCache;
  readonly settlement: Settlement;
  readonly forwarder: Pick<Forwarder, "awaitReplies">;
  readonly placement: Pick<NodePlacement, "recordWrite" | "isContended">;
  readonly dominantOwner: Pick<DominantOwner, "recordLocalRound">;
  readonly numbers: OperationCounter;
  /** Schedules the recovery of a transaction that a prepare phase found unfinished (M6). */
  readonly recover: (record: RecordSummary, queue: KeyQueue) => void;
  /** The size limit for the results of one forwarded batch. */
  readonly resultsBytesMax: number;
}

/** Constraints on which operations a round may apply. Usually there are none. */
interface RoundConstraints {
  /** The operations and batches that were queued before the prepare was sent. */
  readonly arrived: ReadonlySet<Operation | ReceivedBatch> | undefined;
  /** The operations and forwarded batches to apply, if this round selected them before it waited for a change. */
  readonly fixed: { readonly operations: readonly Operation[]; readonly batches: readonly ReceivedBatch[] } | undefined;
}

const noConstraints: RoundConstraints = { arrived: undefined, fixed: undefined };

/** A round whose accepts were sent. */
interface Proposed {
  readonly quorumContext: QuorumContext;
  readonly base: BaseState;
  readonly round: Batch;
  readonly proposal: { readonly ballot: Ballot; readonly value: Uint8Array; readonly next: Ballot };
}

/** The maximum number of operations in one round. The rest wait for the next. */
const roundOperationsMax = 1024;

/**
 * How long forwarded batches may wait for a change that is still computing its result. Their senders would time out
 * soon after.
 */
const blockedMsMax = 30;

const chosen: Promise<RoundEnd> = Promise.resolve("chosen");

/**
 * Runs the rounds of a key: obtains a promise, applies the pending operations to the register's value, and proposes the
 * result.
 */
export class KeyRounds {
  readonly #options: KeyRoundsOptions;

  constructor(options: KeyRoundsOptions) {
    this.#options = options;
  }

  /** Runs one round for a queue. If it is chosen, its operations complete; otherwise they remain in doubt (R16). */
  run(queue: KeyQueue): Promise<RoundEnd> {
    const quorumContext = this.#options.currentConfiguration.dataQuorumContext();
    // Batches forwarded in another configuration are declined (R2).
    this.#options.settlement.decline(
      queue,
      ({ configuration }) => configuration !== quorumContext.context.configuration,
    );
    const cached = this.#takeCachedPromise(queue, quorumContext);
    return cached === undefined
      ? this.#acquirePromise(queue, quorumContext)
      : this.#continueRound(queue, quorumContext, cached);
  }

  /**
   * Obtains a promise and the register's value, from the local store or by a prepare phase, then continues the round.
   */
  async #acquirePromise(queue: KeyQueue, quorumContext: QuorumContext, needsQuorum = false): Promise<RoundEnd> {
    let local = await this.#recoverPromise(queue, quorumContext);
    if (local === undefined && !needsQuorum && this.#prefersConditionalAccept(queue, quorumContext))
      local = await this.#promiseLocally(queue, quorumContext);
    if (local !== undefined) return this.#continueRound(queue, quorumContext, local);
    const arrived = new Set<Operation | ReceivedBatch>([...queue.operations, ...queue.batches]);
    const base = await this.#prepare(queue, quorumContext);
    return typeof base === "string"
      ? base
      : this.#continueRound(queue, quorumContext, base, { arrived, fixed: undefined });
  }

  /** Continues a round from the register's value. Not `async`, to avoid extra promises on the hot path. */
  #continueRound(
    queue: KeyQueue,
    quorumContext: QuorumContext,
    base: BaseState,
    { arrived, fixed }: RoundConstraints = noConstraints,
  ): Promise<RoundEnd> {
    const waiting =
      fixed?.operations.filter(({ settled }) => !settled) ?? queue.operations.slice(0, roundOperationsMax);
    const batches =
      fixed?.batches.filter((batch) => queue.batches.includes(batch)) ?? selectBatches(base.ballot, queue.batches);
    const round = this.#planBatch(base, waiting, batches);
    if (round.pending !== undefined) queue.isSlow = true;
    if (round.pending !== undefined && (isBlocked(round) || batches.length > 0)) {
      // Forwarded batches run on the content that the local operations produce. Keep the same operations for the next
      // try: new ones would change that content each time, and the batches would never become ready.
      const next = batches.length > 0 ? { operations: waiting, batches } : undefined;
      // After a long wait, restart the round. The register may have been garbage-collected, and an accept under the
      // stale promise would remain in doubt forever.
      return this.#waitUntilReady(queue, round.pending).then((isReadyInTime) =>
        isReadyInTime
          ? this.#continueRound(queue, quorumContext, base, { arrived, fixed: next })
          : this.#endLateRound(queue),
      );
    }
    const { operations } = round;
    // If the register is absent, nothing is written and nothing is in doubt, the promises suffice: skip the accept
    // phase.
    if (base.envelope === undefined && !round.changed && !operations.some(hasUnknownOutcome)) {
      // One store does not prove that the key is absent (R50).
      if (base.condition !== undefined) return this.#acquirePromise(queue, quorumContext, true);
      // Only operations that arrived before the prepare may skip the accept phase, because the promises prove nothing
      // about a later time (R16).
      const precedesPrepare = (waiting: Operation | ReceivedBatch): boolean => arrived?.has(waiting) === true;
      const early = this.#planBatch(base, operations.filter(precedesPrepare), batches.filter(precedesPrepare));
      this.#declineAmbiguous(queue, early);
      this.#reportAttempt(base.ballot, early);
      this.#deliverResults(queue, base, early);
      return chosen;
    }
    for (const operation of operations) operation.rounds++;
    const unreported = ballotOfUnreportedResult(round);
    if (unreported !== undefined && !(queue.awaitedBallot && sameBallot(queue.awaitedBallot, unreported))) {
      return this.#awaitReplies(queue, unreported);
    }
    this.#options.numbers.last = round.own.lastNumber;
    this.#failAmbiguous(queue, round);
    this.#declineAmbiguous(queue, round);
    return needsRound(round) ? this.#propose(queue, quorumContext, base, round) : chosen;
  }

  /** A slow change that another node has overtaken needs a ticket, although it has sent no accept that could lose. */
  #endLateRound({ key }: KeyQueue): RoundEnd {
    const { host, process } = this.#options;
    return (host.cachedPromiseOf(key)?.proposer ?? process) === process ? "chosen" : "conflict";
  }

  /**
   * Waits for the results from the node that applied a forwarded operation. It sent them before its accepts, but they
   * may be read after the stores' replies.
   */
  async #awaitReplies(queue: KeyQueue, ballot: Ballot): Promise<RoundEnd> {
    this.#options.settlement.decline(queue, () => true);
    queue.isForwarding = true;
    await this.#options.forwarder.awaitReplies(queue.key, ballot);
    queue.isForwarding = false;
    queue.awaitedBallot = ballot;
    return "refused";
  }

  /**
   * Waits until a change is ready, and resolves with true if that took less than `blockedMsMax`. After that time, any
   * waiting forwarded batches are declined, which ends the wait.
   */
  #waitUntilReady(queue: KeyQueue, pending: PendingDecision): Promise<boolean> {
    const { clock, settlement, delays } = this.#options;
    const startedAt = clock.now();
    // A local flag is needed, because another wait for the same change may already have reset `queue.isBlocked`.
    let isLate = false;
    return new Promise((resolve) => {
      const cancel = clock.after(blockedMsMax, () => {
        isLate = true;
        queue.isBlocked = true;
        for (const claim of queue.claims ?? []) claim.onBlocked();
        if (queue.batches.length === 0) return;
        settlement.decline(queue, () => true);
        resolve(false);
      });
      // Defer, so that a change that keeps resolving `ready` without being ready cannot block the event loop.
      void pending.ready.then(() =>
        clock.defer(() => {
          cancel();
          reportSlowStep(delays, { key: queue.key, step: "machine", tookMs: clock.now() - startedAt });
          queue.isBlocked = false;
          resolve(!isLate);
        }),
      );
    });
  }

  #planBatch(base: BaseState, operations: readonly Operation[], batches: readonly ReceivedBatch[]): Batch {
    const resultsBytesMax = this.#options.resultsBytesMax;
    return buildBatch(base, { operations, batches }, { lastNumber: this.#options.numbers.last, resultsBytesMax });
  }

  /** Takes the promise that the previous round piggybacked, if it is cached. */
  #takeCachedPromise(queue: KeyQueue, { context }: QuorumContext): BaseState | undefined {
    const cached = this.#options.promises.take(queue.key, context.configuration as ConfigurationId);
    return cached && baseStateOf(cached);
  }

  /** Recovers an evicted promise from the local store. */
  async #recoverPromise({ key }: KeyQueue, { context }: QuorumContext): Promise<BaseState | undefined> {
    const { host, promises } = this.#options;
    if (!promises.isRecoverable(key)) return undefined;
    const recovered = promises.recover(key, await host.loadRegister(key), context.epoch);
    return recovered && baseStateOf(recovered);
  }

  /** Retries, identity rounds, lock steps and competitors suggest that the local value is stale (R50). */
  #prefersConditionalAccept({ key, failures, operations }: KeyQueue, quorumContext: QuorumContext): boolean {
    const { conditionalAccepts, placement } = this.#options;
    if (failures > 0 || !conditionalAccepts.areWorthwhile(quorumContext)) return false;
    return operations.every(isNewWrite) && !placement.isContended(key);
  }

  async #promiseLocally({ key }: KeyQueue, quorumContext: QuorumContext): Promise<BaseState | undefined> {
    const { ballots, promises, conditionalAccepts } = this.#options;
    const ballot = ballots.draw(quorumContext.context.epoch, conditionalSkip);
    // The local register is about to look like that of an evicted promise, which a quorum has given.
    promises.drop(key);
    const [base] = (await conditionalAccepts.promise(quorumContext, [key], ballot)) ?? [];
    if (base === undefined) return undefined;
    const { value, floor, condition } = base;
    const { overlapsSince } = quorumContext;
    return { ballot, envelope: value && decodeEnvelope(value), floor, overlapsSince, condition };
  }

  /** Runs the prepare phase, which also returns the register's value. */
  async #prepare(queue: KeyQueue, quorumContext: QuorumContext): Promise<BaseState | Exclude<RoundEnd, "chosen">> {
    const { ballots, rounds, promises } = this.#options;
    const { epoch } = quorumContext.context;
    // Skip ahead after conflicts. A busy competitor keeps generating ballots while this node backs off, and would
    // otherwise always win.
    const ballot = ballots.draw(epoch, countersToSkip(queue.losses));
    promises.drop(queue.key);
    const verdict = await rounds.prepare(quorumContext, queue.key, ballot, prepareOptionsOf(queue));
    queue.onArrival = undefined;
    if (verdict.kind !== "won") return this.#recordFailure(queue, "prepare", verdict);
    const { value, floor, unfinished } = verdict.found;
    if (unfinished !== undefined) {
      this.#options.recover(unfinished, queue);
      return "unfinished";
    }
    const { overlapsSince } = quorumContext;
    return { ballot, envelope: value === undefined ? undefined : decodeEnvelope(value), floor, overlapsSince };
  }

  /** Runs the accept phase. It is not `async`, to avoid extra promises on the hot path. */
  #propose(queue: KeyQueue, quorumContext: QuorumContext, base: BaseState, round: Batch): Promise<RoundEnd> {
    const { ballots, rounds } = this.#options;
    const { ballot, condition } = base;
    const { operations, own } = round;
    for (let index = 0; index < operations.length; index++) {
      const operation = operations[index];
      const step = own.steps[index];
      if (operation === undefined || step?.kind !== "answer") continue;
      // From here on the round may apply the operation, so it stays in doubt even if the round fails (R16, R17).
      operation.doubt = step.doubt;
    }
    // Send the results of forwarded operations before the accepts, so that after a crash no store holds a proposal that
    // the forwarding node does not know of.
    this.#reportAttempt(ballot, round);
    const next = ballots.draw(quorumContext.context.epoch);
    const proposal = { ballot, value: encodeEnvelope(round.envelope), next };
    const accepting = rounds.accept(quorumContext, queue.key, proposal, condition && { conditions: [condition] });
    if (queue.isSlow) runSpeculatively(queue, round, this.#options.clock);
    return accepting.then((verdict) => {
      queue.onArrival = undefined;
      return this.#handleVerdict(queue, { quorumContext, base, round, proposal }, verdict);
    });
  }

  #handleVerdict(
    queue: KeyQueue,
    { quorumContext, base, round, proposal }: Proposed,
    verdict: InTime<AcceptVerdict>,
  ): RoundEnd {
    const { host, promises } = this.#options;
    const { key } = queue;
    if (verdict.kind === "won") {
      const { next, value } = proposal;
      if (verdict.nextPromised) {
        const configuration = quorumContext.context.configuration as ConfigurationId;
        const localPromise = host.cachedPromiseOf(key);
        const isPromisedLocally = localPromise !== undefined && sameBallot(localPromise, next);
        promises.put(key, { configuration, ballot: next, value }, isPromisedLocally);
      } else promises.drop(key);
      this.#deliverResults(queue, base, round);
      return "chosen";
    }
    // The ballot must not be reused (R15). The round's operations remain in doubt.
    promises.drop(key);
    moveInDoubtToFront(queue);
    return this.#recordFailure(queue, "accept", verdict);
  }

  #recordFailure(queue: KeyQueue, phase: "prepare" | "accept", verdict: FailedVerdict): "conflict" | "refused" {
    const highest = competitorOf(verdict);
    if (highest === undefined) return "refused";
    queue.competingBallot = highest;
    this.#options.observe({ kind: "conflict", phase, highest });
    return "conflict";
  }

  /**
   * Sends this round's tentative results to the nodes that forwarded batches. They are valid if its ballot is chosen
   * (R17).
   */
  #reportAttempt(ballot: Ballot, { batches }: Batch): void {
    for (const step of batches) {
      if (step.kind === "applied") step.batch.reply({ kind: "attempted", ballot, answers: step.results });
    }
  }

  /** Delivers the results of a chosen round (R16). */
  #deliverResults(queue: KeyQueue, { ballot, envelope }: BaseState, { operations, own, batches }: Batch): void {
    removeRoundOperations(queue, operations);
    operations.forEach((operation, index) => {
      const step = own.steps[index];
      if (step?.kind === "answer") this.#options.settlement.settle(operation, step.answer);
    });
    const { placement, process, dominantOwner } = this.#options;
    if (operations.some(({ kind }) => kind === "change")) {
      dominantOwner.recordLocalRound();
      placement.recordWrite(queue.key, process);
    }
    if (batches.length === 0) return;
    const applied = new Set(batches.map(({ batch }) => batch));
    this.#options.settlement.removeBatches(queue, (batch) => applied.has(batch));
    const isOnly = operations.length === 0 && batches.length === 1;
    for (const step of batches) {
      const { batch } = step;
      if (step.kind === "covered") batch.reply({ kind: "chosen", ballot: step.ballot, alone: false });
      if (step.kind !== "applied") continue;
      const isSoleUser = placement.recordWrite(queue.key, batch.origin);
      batch.reply({ kind: "chosen", ballot, alone: isOnly && (isSoleUser ?? isSoleLastWriter(batch, envelope)) });
    }
  }

  /**
   * Fails the operations for which duplicate detection was inconclusive (R17). They are never retried, and their
   * numbers are never reused.
   */
  #failAmbiguous(queue: KeyQueue, { operations, own }: Batch): void {
    if (!own.steps.some(({ kind }) => kind === "unknown")) return;
    const unknown = new Set(operations.filter((_, index) => own.steps[index]?.kind === "unknown"));
    const why = "later writes removed the record of this operation, so its outcome is unknown";
    for (const each of removeOperations(queue, (operation) => unknown.has(operation)))
      this.#options.settlement.abandon(each, why);
  }

  /**
   * Declines the forwarded batches that the round cannot apply, such as those that may already have been applied (R17).
   * Only the forwarding node knows their earlier attempts, and can tell which one took effect.
   */
  #declineAmbiguous(queue: KeyQueue, { batches }: Batch): void {
    if (!batches.some(({ kind }) => kind === "declined")) return;
    const declined = new Set(batches.flatMap(({ kind, batch }) => (kind === "declined" ? [batch] : [])));
    this.#options.settlement.decline(queue, (batch) => declined.has(batch));
  }
}

function isNewWrite(operation: Operation): boolean {
  return operation.kind === "change" && operation.transactionStep === undefined && !hasUnknownOutcome(operation);
}

/** Repair waits for all members only while no other work needs the key, for which a majority must suffice (R29). */
function prepareOptionsOf(queue: KeyQueue): PrepareOptions | undefined {
  const { operations, batches } = queue;
  if (batches.length > 0 || isClaimed(queue) || !operations.every(({ needsAllMembers }) => needsAllMembers))
    return undefined;
  return { needsAllMembers: true, until: new Promise((resolve) => (queue.onArrival = resolve)) };
}

/**
 * Returns the base state of a round that skips the prepare phase. The register exists, so the promise floor is
 * irrelevant.
 */
function baseStateOf({ ballot, value }: Pick<CachedPromise, "ballot" | "value">): BaseState {
  return { ballot, envelope: decodeEnvelope(value), floor: zeroBallot };
}

/** Returns the ballot at which another node applied a forwarded operation whose result has not arrived yet. */
function ballotOfUnreportedResult({ operations, own }: Batch): Ballot | undefined {
  for (let index = 0; index < own.steps.length; index++) {
    const step = own.steps[index];
    if (step?.kind === "unknown" && operations[index]?.doubt?.wasForwarded === true) return step.appliedAt;
  }
  return undefined;
}
