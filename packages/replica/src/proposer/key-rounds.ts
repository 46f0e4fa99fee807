import type { ConfigurationId } from "@quorate/membership";
import { type AcceptVerdict, type Ballot, sameBallot, zeroBallot } from "@quorate/synod";
import type { AcceptorHost } from "../acceptor/acceptor-host.ts";
import { type RoundEnd, leapAfter } from "./backoff.ts";
import type { Ballots } from "../acceptor/ballots.ts";
import { type Batch, batchesFor, isOwnWork } from "../operations/batch.ts";
import { type Chain, type Ground, chainOf, isBlocked, needsRound } from "../operations/chain.ts";
import { type Delays, tellStep } from "../api/delays.ts";
import { decodeEnvelope, encodeEnvelope } from "../content/envelope.ts";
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
import type { Electorate, InTime } from "../rounds/phase.ts";
import type { Clock, Observer } from "../api/ports.ts";
import type { CachedPromise, PromiseCache } from "./promise-cache.ts";
import type { Rounds } from "../rounds/rounds.ts";
import type { Settlement } from "./settlement.ts";
import type { Unready } from "../api/unready.ts";

/** The numbers of this process's operations, over all keys (R17). */
export interface Numbers {
  /** The highest that was given; no other operation ever gets it. */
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
  readonly numbers: Numbers;
  readonly clock: Clock;
  readonly observe: Observer;
  /** The answers to one forwarded batch weigh no more than this. */
  readonly answersBytesMax: number;
  readonly delays?: Delays | undefined;
}

/** What is known of a round before its chain is made; mostly nothing. */
interface Known {
  /** The operations and batches that waited before the prepare was sent. */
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

/** Operations applied in one round; the rest waits for the next. */
const chainMax = 1024;

/** How long forwarded batches wait for changes that are not ready: after that their origins lose patience. */
const heldUpMs = 30;

const chosen: Promise<RoundEnd> = Promise.resolve("chosen");

/**
 * Makes the rounds of a key: gets a promise, chains the waiting operations onto the register's content, and proposes
 * the result.
 */
export class KeyRounds {
  readonly #options: KeyRoundsOptions;

  constructor(options: KeyRoundsOptions) {
    this.#options = options;
  }

  /** Makes one round of the waiting work of a queue. Chosen operations are answered; others stay in doubt (R16). */
  run(queue: KeyQueue): Promise<RoundEnd> {
    const electorate = this.#options.inForce.dataElectorate();
    // Batches forwarded in another configuration are declined (R2).
    this.#options.settlement.decline(queue, ({ configuration }) => configuration !== electorate.context.configuration);
    const promised = this.#promised(queue, electorate);
    return promised === undefined ? this.#find(queue, electorate) : this.#continue(queue, electorate, promised);
  }

  /** Finds out what the register holds, and goes on from there. */
  async #find(queue: KeyQueue, electorate: Electorate): Promise<RoundEnd> {
    const recalled = await this.#recall(queue, electorate);
    if (recalled !== undefined) return this.#continue(queue, electorate, recalled);
    const arrived = new Set<Operation | Batch>([...queue.operations, ...queue.batches]);
    const ground = await this.#prepare(queue, electorate);
    return typeof ground === "string"
      ? ground
      : this.#continue(queue, electorate, ground, { arrived, asked: undefined });
  }

  /**
   * Goes on from the register's content. Not an `async` function: nearly every round runs through it, and each promise
   * costs.
   */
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
      // Batches are asked on the content behind this node's own operations. The same operations are kept for the next
      // try: newer ones would change that content each time, and the batches would never get ready.
      const next = batches.length > 0 ? { operations: waiting, batches } : undefined;
      // After a long wait the promise may be out of date: its register may be collected, and an accept would stay in
      // doubt for ever. So the round begins anew.
      return this.#madeReady(queue, chain.unready).then((soon) =>
        soon ? this.#continue(queue, electorate, ground, { arrived, asked: next }) : chosen,
      );
    }
    const { operations } = chain;
    // No register, no write, no operation in doubt: the promises alone settle the round, and no trace is left.
    if (ground.envelope === undefined && !chain.changed && !operations.some(isDoubted)) {
      // Only for operations that arrived before the promises were asked for: these say nothing of any later moment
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
   * Waits for the answers from the node that applied a forwarded operation. It sent them before any store heard of the
   * round, but they may be read later than the stores' answers.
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
   * Waits until a change is ready; true if that was soon. If it takes longer and forwarded batches wait too, they are
   * declined, and the wait ends at once.
   */
  #madeReady(queue: KeyQueue, { ready }: Unready): Promise<boolean> {
    const { clock, settlement, delays } = this.#options;
    const startedAt = clock.now();
    // Not `queue.isHeldUp`: another wait for the same change may have reset that by then.
    let isLate = false;
    return new Promise((resolve) => {
      const cancel = clock.after(heldUpMs, () => {
        isLate = true;
        queue.isHeldUp = true;
        if (queue.batches.length === 0) return;
        settlement.decline(queue, () => true);
        resolve(false);
      });
      // Deferred by a turn: a change that says it is ready and is not would otherwise block the event loop.
      void ready.then(() =>
        clock.defer(() => {
          cancel();
          tellStep(delays, { key: queue.key, step: "machine", tookMs: clock.now() - startedAt });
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

  /** The cached promise of this round, if it came with the round before. */
  #promised(queue: KeyQueue, { context }: Electorate): Ground | undefined {
    const cached = this.#options.promises.take(queue.key, context.configuration as ConfigurationId);
    return cached && groundOf(cached);
  }

  /** The promise as this node's own store holds it, if the cache has dropped it. */
  async #recall({ key }: KeyQueue, { context }: Electorate): Promise<Ground | undefined> {
    const { host, promises } = this.#options;
    if (!promises.isSettled(key)) return undefined;
    const recalled = promises.recall(key, await host.registerOf(key), context.epoch);
    return recalled && groundOf(recalled);
  }

  /** Asks a quorum for promises, and for the register's content. */
  async #prepare(queue: KeyQueue, electorate: Electorate): Promise<Ground | "conflict" | "refused"> {
    const { ballots, rounds, promises } = this.#options;
    const { epoch } = electorate.context;
    // Leaps ahead after lost rounds: a busy rival draws further ballots while this node backs off, and would stay ahead
    // for ever.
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

  /** Like {@link #continue}, not asynchronous by itself. */
  #propose(queue: KeyQueue, electorate: Electorate, ground: Ground, chain: Chain): Promise<RoundEnd> {
    const { ballots, rounds } = this.#options;
    const { ballot } = ground;
    const { operations, own } = chain;
    for (let index = 0; index < operations.length; index++) {
      const [operation, step] = [operations[index], own.steps[index]];
      // From here on this round may apply it: the doubt must outlive the round (R16, R17).
      if (operation !== undefined && step?.kind === "answer") operation.doubt = step.doubt;
    }
    // Told before the accepts leave: if this process dies in between, no store knows more than the origin.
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
    // The ballot is burnt, and only the doubts of the round are kept (R15).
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

  /** Tells the origins of batches the answers of this attempt; they count if its ballot is chosen (R17). */
  #tellAttempt(ballot: Ballot, { batches }: Chain): void {
    for (const step of batches) {
      if (step.kind === "applied") step.batch.reply({ kind: "attempted", ballot, answers: step.answers });
    }
  }

  /** The round is chosen: its answers leave the node (R16). */
  #conclude(queue: KeyQueue, { ballot, envelope }: Ground, { operations, own, batches }: Chain): void {
    withdrawAll(queue, operations);
    operations.forEach((operation, index) => {
      const step = own.steps[index];
      if (step?.kind === "answer") this.#options.settlement.settle(operation, step.answer);
    });
    if (operations.some(({ kind }) => kind === "change")) {
      const { forwarder, ballots } = this.#options;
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

  /** R17's test could not tell: the operation is given up, its number burnt, and it is never carried again. */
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
   * Declines the batches that R17's test did not find "not in": only their origin knows its own attempts, and finds out
   * which counted.
   */
  #declineUntold(queue: KeyQueue, { batches }: Chain): void {
    if (batches.length === 0) return;
    const untold = new Set(batches.flatMap(({ kind, batch }) => (kind === "declined" ? [batch] : [])));
    if (untold.size > 0) this.#options.settlement.decline(queue, (batch) => untold.has(batch));
  }
}

/** What a round without a prepare starts from. The floor matters only for absent registers, and this one exists. */
function groundOf({ ballot, value }: Pick<CachedPromise, "ballot" | "value">): Ground {
  return { ballot, envelope: decodeEnvelope(value), floor: zeroBallot };
}

/** The ballot of another node's round that applied an operation whose answer is missing here. */
function untoldIn({ operations, own }: Chain): Ballot | undefined {
  for (const [index, step] of own.steps.entries()) {
    if (step.kind === "unknown" && operations[index]?.doubt?.hasTravelled === true) return step.appliedAt;
  }
  return undefined;
}
