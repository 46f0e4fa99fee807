import type { ConfigurationId } from "@quorate/membership";
import { type AcceptVerdict, type Ballot, sameBallot, zeroBallot } from "@quorate/synod";
import type { AcceptorHost } from "../acceptor/acceptor-host.ts";
import { type RoundEnd, leapAfter } from "./backoff.ts";
import type { Ballots } from "../acceptor/ballots.ts";
import { type Batch, batchesFor, isOwnWork } from "../operations/batch.ts";
import { type Chain, type Ground, chainOf, isBlocked, needsRound } from "../operations/chain.ts";
import { type Delays, tellStep } from "../api/delays.ts";
import { decodeEnvelope, encodeEnvelope } from "../content/envelope.ts";
import type { DominantOwner } from "./dominant-owner.ts";
import { speculate } from "./speculative-execution.ts";
import type { Forwarder } from "../forwarding/forwarder.ts";
import type { ConfigurationInForce } from "../membership/configuration-in-force.ts";
import {
  type KeyQueue,
  type Operation,
  isDoubted,
  putDoubtedFirst,
  withdraw,
  withdrawAll,
} from "../operations/key-queue.ts";
import { TransactionUnready } from "../operations/operation.ts";
import type { Electorate, InTime } from "../rounds/phase.ts";
import type { Clock, Observer } from "../api/ports.ts";
import type { CachedPromise, PromiseCache } from "./promise-cache.ts";
import type { Rounds } from "../rounds/rounds.ts";
import type { Settlement } from "./settlement.ts";
import type { Unready } from "../api/unready.ts";

/** The counter for this process's operation numbers, shared by all keys (R17). */
export interface Numbers {
  /** The highest number assigned. Numbers are never reused. */
  last: number;
}

export interface KeyRoundsOptions {
  readonly host: Pick<AcceptorHost, "promisedOf" | "registerOf">;
  readonly inForce: ConfigurationInForce;
  readonly rounds: Rounds;
  readonly ballots: Ballots;
  readonly promises: PromiseCache;
  readonly settlement: Settlement;
  readonly forwarder: Pick<Forwarder, "awaitReplies" | "applied">;
  readonly dominantOwner: Pick<DominantOwner, "appliedHere">;
  readonly numbers: Numbers;
  readonly clock: Clock;
  readonly observe: Observer;
  /** The size limit for the results of one forwarded batch. */
  readonly answersBytesMax: number;
  readonly delays?: Delays | undefined;
}

/** Constraints on which operations a round may apply. Usually there are none. */
interface Known {
  /** The operations and batches that were queued before the prepare was sent. */
  readonly arrived: ReadonlySet<Operation | Batch> | undefined;
  /** The operations and batches to apply, if they are fixed already. */
  readonly asked: { readonly operations: readonly Operation[]; readonly batches: readonly Batch[] } | undefined;
}

const nothingKnown: Known = { arrived: undefined, asked: undefined };

/** A round whose accepts were sent. */
interface Proposed {
  readonly electorate: Electorate;
  readonly ground: Ground;
  readonly chain: Chain;
  readonly proposal: { readonly ballot: Ballot; readonly value: Uint8Array; readonly next: Ballot };
}

/** The maximum number of operations in one round. The rest wait for the next. */
const chainMax = 1024;

/** How long forwarded batches may wait for a pending change. Their origins would time out soon after. */
const heldUpMs = 30;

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
    const electorate = this.#options.inForce.dataElectorate();
    // Batches forwarded in another configuration are declined (R2).
    this.#options.settlement.decline(queue, ({ configuration }) => configuration !== electorate.context.configuration);
    const promised = this.#promised(queue, electorate);
    return promised === undefined ? this.#find(queue, electorate) : this.#continue(queue, electorate, promised);
  }

  /**
   * Obtains a promise and the register's value, from the local store or by a prepare phase, then continues the round.
   */
  async #find(queue: KeyQueue, electorate: Electorate): Promise<RoundEnd> {
    const recalled = await this.#recall(queue, electorate);
    if (recalled !== undefined) return this.#continue(queue, electorate, recalled);
    const arrived = new Set<Operation | Batch>([...queue.operations, ...queue.batches]);
    const ground = await this.#prepare(queue, electorate);
    return typeof ground === "string"
      ? ground
      : this.#continue(queue, electorate, ground, { arrived, asked: undefined });
  }

  /** Continues a round from the register's value. Not `async`, to avoid extra promises on the hot path. */
  #continue(
    queue: KeyQueue,
    electorate: Electorate,
    ground: Ground,
    { arrived, asked }: Known = nothingKnown,
  ): Promise<RoundEnd> {
    const waiting = asked?.operations.filter(({ settled }) => !settled) ?? queue.operations.slice(0, chainMax);
    const batches =
      asked?.batches.filter((batch) => queue.batches.includes(batch)) ?? batchesFor(ground.ballot, queue.batches);
    const chain = this.#chain(ground, waiting, batches);
    if (chain.unready !== undefined) queue.isSlow = true;
    if (chain.unready !== undefined && (isBlocked(chain) || batches.length > 0)) {
      // Batches run on the content that the local operations produce. Keep the same operations for the next try: new
      // ones would change that content each time, and the batches would never become ready.
      const next = batches.length > 0 ? { operations: waiting, batches } : undefined;
      // After a long wait, restart the round. The register may have been garbage-collected, and an accept under the
      // stale promise would remain in doubt forever.
      return this.#madeReady(queue, chain.unready).then((soon) =>
        soon ? this.#continue(queue, electorate, ground, { arrived, asked: next }) : chosen,
      );
    }
    const { operations } = chain;
    // If the register is absent, nothing is written and nothing is in doubt, the promises suffice: skip the accept
    // phase.
    if (ground.envelope === undefined && !chain.changed && !operations.some(isDoubted)) {
      // This holds only for operations that arrived before the prepare; the promises prove nothing about a later time
      // (R16).
      const isEarly = (waiting: Operation | Batch): boolean => arrived?.has(waiting) === true;
      const early = this.#chain(ground, operations.filter(isEarly), batches.filter(isEarly));
      this.#declineUntold(queue, early);
      this.#tellAttempt(ground.ballot, early);
      this.#conclude(queue, ground, early);
      return chosen;
    }
    for (const operation of operations) operation.rounds++;
    const untold = untoldIn(chain);
    if (untold !== undefined && !(queue.awaitedBallot && sameBallot(queue.awaitedBallot, untold))) {
      return this.#awaitReplies(queue, untold);
    }
    this.#options.numbers.last = chain.own.lastNumber;
    this.#answerUnknown(queue, chain);
    this.#declineUntold(queue, chain);
    return needsRound(chain) ? this.#propose(queue, electorate, ground, chain) : chosen;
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
  #madeReady(queue: KeyQueue, unready: Unready): Promise<boolean> {
    const { clock, settlement, delays } = this.#options;
    const step = unready instanceof TransactionUnready ? "transaction" : "machine";
    const startedAt = clock.now();
    // A local flag is needed, because another wait for the same change may already have reset `queue.isBlocked`.
    let isLate = false;
    return new Promise((resolve) => {
      const cancel = clock.after(heldUpMs, () => {
        isLate = true;
        queue.isHeldUp = true;
        if (queue.batches.length === 0) return;
        settlement.decline(queue, () => true);
        resolve(false);
      });
      // Defer, so that a change that keeps resolving `ready` without being ready cannot block the event loop.
      void unready.ready.then(() =>
        clock.defer(() => {
          cancel();
          tellStep(delays, { key: queue.key, step, tookMs: clock.now() - startedAt });
          queue.isHeldUp = false;
          resolve(!isLate);
        }),
      );
    });
  }

  #chain(ground: Ground, operations: readonly Operation[], batches: readonly Batch[]): Chain {
    const answersBytesMax = this.#options.answersBytesMax;
    return chainOf(ground, { operations, batches }, { lastNumber: this.#options.numbers.last, answersBytesMax });
  }

  /** Takes the promise that the previous round piggybacked, if it is cached. */
  #promised(queue: KeyQueue, { context }: Electorate): Ground | undefined {
    const cached = this.#options.promises.take(queue.key, context.configuration as ConfigurationId);
    return cached && groundOf(cached);
  }

  /** Recovers an evicted promise from the local store. */
  async #recall({ key }: KeyQueue, { context }: Electorate): Promise<Ground | undefined> {
    const { host, promises } = this.#options;
    if (!promises.isSettled(key)) return undefined;
    const recalled = promises.recall(key, await host.registerOf(key), context.epoch);
    return recalled && groundOf(recalled);
  }

  /** Runs the prepare phase, which also returns the register's value. */
  async #prepare(queue: KeyQueue, electorate: Electorate): Promise<Ground | "conflict" | "refused"> {
    const { ballots, rounds, promises } = this.#options;
    const { epoch } = electorate.context;
    // Skip ahead after conflicts. A busy competitor keeps generating ballots while this node backs off, and would
    // otherwise always win.
    const ballot = ballots.draw(epoch, leapAfter(queue.losses));
    promises.drop(queue.key);
    const isThorough = queue.operations.some((operation) => operation.isThorough);
    const verdict = await rounds.prepare(electorate, queue.key, ballot, isThorough ? { isThorough } : undefined);
    if (verdict.kind === "won") {
      const { value, floor } = verdict.found;
      return { ballot, envelope: value === undefined ? undefined : decodeEnvelope(value), floor };
    }
    if (verdict.kind === "lost" && verdict.highest.counter > 0) return this.#lost(queue, "prepare", verdict.highest);
    return "refused";
  }

  /** Runs the accept phase. Like `#continueRound`, it is not `async`. */
  #propose(queue: KeyQueue, electorate: Electorate, ground: Ground, chain: Chain): Promise<RoundEnd> {
    const { ballots, rounds } = this.#options;
    const { ballot } = ground;
    const { operations, own } = chain;
    for (let index = 0; index < operations.length; index++) {
      const [operation, step] = [operations[index], own.steps[index]];
      if (operation === undefined || step?.kind !== "answer") continue;
      // From here on the round may apply the operation, so it stays in doubt even if the round fails (R16, R17).
      operation.doubt = step.doubt;
      operation.onProposed?.(step.answer.output);
    }
    // Send the results before the accepts, so that after a crash no store knows more than the origin.
    this.#tellAttempt(ballot, chain);
    const next = ballots.draw(electorate.context.epoch);
    const proposal = { ballot, value: encodeEnvelope(chain.envelope), next };
    const decided = rounds.accept(electorate, queue.key, proposal);
    if (queue.isSlow) speculate(queue, chain, this.#options.clock);
    return decided.then((verdict) => {
      queue.onArrival = undefined;
      return this.#decided(queue, { electorate, ground, chain, proposal }, verdict);
    });
  }

  #decided(
    queue: KeyQueue,
    { electorate, ground, chain, proposal }: Proposed,
    verdict: InTime<AcceptVerdict>,
  ): RoundEnd {
    const { host, promises } = this.#options;
    const { key } = queue;
    if (verdict.kind === "won") {
      const { next, value } = proposal;
      if (verdict.nextPromised) {
        const configuration = electorate.context.configuration as ConfigurationId;
        const promisedHere = host.promisedOf(key);
        const isHere = promisedHere !== undefined && sameBallot(promisedHere, next);
        promises.put(key, { configuration, ballot: next, value }, isHere);
      } else promises.drop(key);
      this.#conclude(queue, ground, chain);
      return "chosen";
    }
    // The ballot must not be reused (R15). The round's operations remain in doubt.
    promises.drop(key);
    putDoubtedFirst(queue);
    if (verdict.kind === "lost" && verdict.highest.counter > 0) return this.#lost(queue, "accept", verdict.highest);
    return "refused";
  }

  #lost(queue: KeyQueue, phase: "prepare" | "accept", highest: Ballot): "conflict" {
    queue.rival = highest;
    this.#options.observe({ kind: "conflict", phase, highest });
    return "conflict";
  }

  /** Sends this attempt's results to the origins of forwarded batches. They are valid if its ballot is chosen (R17). */
  #tellAttempt(ballot: Ballot, { batches }: Chain): void {
    for (const step of batches) {
      if (step.kind === "applied") step.batch.reply({ kind: "attempted", ballot, answers: step.answers });
    }
  }

  /** Delivers the results of a chosen round (R16). */
  #conclude(queue: KeyQueue, { ballot, envelope }: Ground, { operations, own, batches }: Chain): void {
    withdrawAll(queue, operations);
    operations.forEach((operation, index) => {
      const step = own.steps[index];
      if (step?.kind === "answer") this.#options.settlement.settle(operation, step.answer);
    });
    if (operations.some(({ kind }) => kind === "change")) {
      const { forwarder, ballots, dominantOwner } = this.#options;
      dominantOwner.appliedHere();
      forwarder.applied(batches.length === 0 && isOwnWork({ origin: ballots.proposer }, envelope));
    }
    if (batches.length === 0) return;
    const carried = new Set(batches.map(({ batch }) => batch));
    this.#options.settlement.release(queue, (batch) => carried.has(batch));
    const isOnly = operations.length === 0 && batches.length === 1;
    for (const step of batches) {
      const { batch } = step;
      if (step.kind === "covered") batch.reply({ kind: "chosen", ballot: step.ballot, alone: false });
      if (step.kind !== "applied") continue;
      batch.reply({ kind: "chosen", ballot, alone: isOnly && isOwnWork(batch, envelope) });
    }
  }

  /**
   * Fails the operations for which duplicate detection was inconclusive (R17). They are never retried, and their
   * numbers are never reused.
   */
  #answerUnknown(queue: KeyQueue, { operations, own }: Chain): void {
    if (!own.steps.some(({ kind }) => kind === "unknown")) return;
    const lost = new Set(operations.filter((_, index) => own.steps[index]?.kind === "unknown"));
    for (const operation of withdraw(queue, (operation) => lost.has(operation)))
      this.#options.settlement.giveUp(
        operation,
        "later writes removed the record of this operation, so its outcome is unknown",
      );
  }

  /**
   * Declines the batches that may already have been applied (R17). Only their origin knows its attempts, and can tell
   * which one took effect.
   */
  #declineUntold(queue: KeyQueue, { batches }: Chain): void {
    if (batches.length === 0) return;
    const untold = new Set(batches.flatMap(({ kind, batch }) => (kind === "declined" ? [batch] : [])));
    if (untold.size > 0) this.#options.settlement.decline(queue, (batch) => untold.has(batch));
  }
}

/**
 * Returns the base state of a round that skips the prepare phase. The register exists, so the promise floor is
 * irrelevant.
 */
function groundOf({ ballot, value }: Pick<CachedPromise, "ballot" | "value">): Ground {
  return { ballot, envelope: decodeEnvelope(value), floor: zeroBallot };
}

/** Returns the ballot at which another node applied a forwarded operation whose result has not arrived yet. */
function untoldIn({ operations, own }: Chain): Ballot | undefined {
  for (let index = 0; index < own.steps.length; index++) {
    const step = own.steps[index];
    if (step?.kind === "unknown" && operations[index]?.doubt?.hasTravelled === true) return step.appliedAt;
  }
  return undefined;
}
