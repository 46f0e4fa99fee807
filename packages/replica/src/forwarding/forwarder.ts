import { roleIn } from "@quorate/membership";
import { ChurnMap, Timer } from "@quorate/primitives";
import { type Ballot, type StoreId, assert, ballotBefore, compareBallots, maxBallot, sameBallot } from "@quorate/synod";
import { batchMax } from "../operations/received-batch.ts";
import type { Applied } from "../api/change.ts";
import type { ResponseBody, ForwardReply } from "../api/frame.ts";
import { isTombstone } from "../encoding/envelope.ts";
import { ReplyBarrier } from "./reply-barrier.ts";
import { type KeyQueue, type Operation, hasUnknownOutcome } from "../operations/key-queue.ts";
import { withAttempt } from "../operations/operation.ts";
import { late } from "../peers/phase.ts";
import type { NodePlacement, WriteOwner } from "../placement/placement.ts";
import { type ForwardTimeouts, forwardTimeoutsFor } from "./timeouts.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";

/** The node that should apply a key's operations, and the highest known promise for the key. */
export interface Owner extends WriteOwner {
  readonly promised: Ballot;
}

/** The result of forwarding operations. Unless they were chosen, this node runs them itself immediately. */
export type ForwardResult =
  /** The result of each operation. Undefined for a read whose result is unknown, which is then repeated. */
  | { readonly kind: "chosen"; readonly results: readonly (Applied<unknown> | undefined)[] }
  | { readonly kind: "declined" }
  | { readonly kind: "late" };

export interface ForwarderOptions extends Dependencies {
  readonly placement: NodePlacement;
  /** Whether forwarding is enabled on this node. */
  readonly isEnabled: boolean;
  /** The size limit for the commands of one batch. */
  readonly batchBytesMax: number;
}

/** A batch of forwarded operations, and the replies received for it so far. */
interface OpenForward {
  readonly owner: Owner;
  readonly operations: readonly Operation[];
  readonly sentAtMs: number;
  /** The accept attempts that the receiving node reported. Each network duplicate of the batch can start another. */
  readonly attempts: { readonly ballot: Ballot; readonly results: readonly Applied<unknown>[] }[];
  readonly bytes: number;
  readonly timeouts: ForwardTimeouts;
  readonly onEnd: (end: ForwardResult, durationMs: number) => void;
}

/**
 * The maximum number of reported attempts kept per forwarded batch. Each network duplicate of the batch can add one.
 */
const attemptsMax = 8;

/**
 * The sending side of forwarding: sends single-key operations to their key's owner, and waits for the results. Ownership
 * is only a hint, and a wrong choice costs only time (`docs/internals/architecture.md`).
 */
export class Forwarder {
  readonly #options: ForwarderOptions;
  /** All waits share one timer, because nearly all end long before their timeout. */
  readonly #waiting = new ChurnMap<OpenForward, true>();
  /** For each node to which operations were forwarded, the total size of the commands that await its response. */
  readonly #pendingBytes = new Map<StoreId, number>();
  readonly #timer: Timer;
  /** Whether the last timeout check was postponed to read the messages that arrived during a stall. */
  #wasCheckPostponed = false;
  readonly #replyBarrier: ReplyBarrier;

  constructor(options: ForwarderOptions) {
    this.#options = options;
    this.#timer = new Timer(options.clock, (dueMs) => this.#checkTimeouts(dueMs));
    this.#replyBarrier = new ReplyBarrier(options);
    // A voter that only sends is never silent, and on a slow network its timeout can far outlast the failover.
    options.currentConfiguration.onAdopted(({ configuration }) => {
      for (const forwarded of this.#waiting.keys())
        if (roleIn(configuration, forwarded.owner.member.store) === "suspended") this.#end(forwarded, late);
    });
  }

  /** Returns the owner of a key, or undefined if this node should propose itself. */
  selectOwner(key: string, competingBallot: Ballot | undefined, staysWithOwner: boolean): Owner | undefined {
    const { host, placement, isEnabled } = this.#options;
    if (!isEnabled) return undefined;
    const cachedPromise = host.cachedPromiseOf(key);
    // Do not forward because of a competing ballot alone, which may be just a store's minimum promise for absent keys.
    // If the register is absent and the operation's lower-bound ballot is below that minimum, its outcome could not be
    // determined.
    if (cachedPromise === undefined) return undefined;
    const promised = competingBallot === undefined ? cachedPromise : maxBallot(cachedPromise, competingBallot);
    // The winner of a ballot is in the middle of its rounds, so moving the key now would only cause another conflict.
    const owner = placement.ownerOfWrites(key, promised, staysWithOwner || competingBallot !== undefined);
    // A member that was asked to take the key over, and did not, is not asked again.
    if (owner === undefined || (owner.isNew && staysWithOwner)) return undefined;
    if (competingBallot === undefined && this.#mayBeCollected(key)) return undefined;
    return { member: owner.member, isNew: owner.isNew, promised };
  }

  /**
   * The promise on a tombstone may be that of its collector, who would decline the operations. The removal would then
   * raise the floor above their lower bound, and leave their outcome unknown (R14, R17).
   */
  #mayBeCollected(key: string): boolean {
    const value = this.#options.host.cachedRegisterOf(key)?.value;
    return value !== undefined && isTombstone(value);
  }

  /** Whether this node becomes the proposer for keys that several nodes write, when they forward operations to it. */
  get takesOverSharedKeys(): boolean {
    const { self, placement, isEnabled } = this.#options;
    return isEnabled && placement.preferred() === self;
  }

  /** Selects the queued operations that can be forwarded in one batch to the given node. */
  selectBatch({ operations }: KeyQueue, { promised }: Owner): ForwardedBatch {
    return selectForwardable(operations, promised, this.#options.batchBytesMax);
  }

  /**
   * Forwards operations that are already marked as in doubt, and passes the result to `onEnd`. Attempts that the
   * receiving node reports later are still recorded, until the returned function is called.
   */
  forward(
    owner: Owner,
    key: string,
    { operations, commands, bytes, lowerBound }: ForwardedBatch,
    onEnd: OpenForward["onEnd"],
  ): () => void {
    const { exchange, currentConfiguration, clock } = this.#options;
    const { member } = owner;
    const sentAtMs = clock.now();
    const timeouts = forwardTimeoutsFor(this.#options, member.store, this.#addPendingBytes(member.store, bytes));
    const forwarded: OpenForward = { owner, operations, sentAtMs, attempts: [], bytes, timeouts, onEnd };
    const sent = operations.map(({ doubt }, index) => ({ number: doubt?.number ?? 0, command: commands[index] }));
    const body = { kind: "forward", key, birth: lowerBound, operations: sent } as const;
    this.#waiting.set(forwarded, true);
    this.#timer.fireBy(sentAtMs + timeouts.silentMs);
    const { context } = currentConfiguration.dataQuorumContext();
    return exchange.forward(member, context, body, (_, reply) => this.#handleReply(forwarded, key, reply));
  }

  /** Resolves when all earlier messages from the ballot's proposer have arrived, or after a timeout. */
  awaitReplies(key: string, ballot: Ballot): Promise<void> {
    return this.#replyBarrier.awaitReplies(key, ballot);
  }

  /** Ends all pending waits with a timeout. */
  stop(): void {
    this.#replyBarrier.stop();
    this.#timer.stop();
    for (const forwarded of this.#waiting.keys()) this.#end(forwarded, late);
  }

  /** Ends a wait, unless it has ended. */
  #end(forwarded: OpenForward, result: ForwardResult): void {
    if (!this.#waiting.delete(forwarded)) return;
    this.#addPendingBytes(forwarded.owner.member.store, -forwarded.bytes);
    forwarded.onEnd(result, this.#options.clock.now() - forwarded.sentAtMs);
  }

  #handleReply(forwarded: OpenForward, key: string, reply: ResponseBody): void {
    switch (reply.kind) {
      case "attempted":
        return this.#recordAttempt(forwarded, reply);
      case "chosen": {
        const { peers, clock, placement } = this.#options;
        const results = resultsAt(forwarded, reply.ballot);
        // The operations were chosen, but their results are unknown here. Duplicate detection must resolve them (R17).
        if (results === undefined) return this.#end(forwarded, late);
        peers.recordForwardLatency(forwarded.owner.member.store, forwarded.sentAtMs, clock.now());
        placement.recordWriteReport(key, reply.alone);
        return this.#end(forwarded, { kind: "chosen", results });
      }
      default:
        // The batch was declined or rejected.
        this.#options.placement.recordDeclined(key, forwarded.owner);
        return this.#end(forwarded, { kind: "declined" });
    }
  }

  /**
   * Records the results of an attempt that the remote proposer reported. It may now apply the operations, so they are
   * in doubt as after a local accept (R17).
   */
  #recordAttempt(
    { operations, attempts }: OpenForward,
    reply: Extract<ForwardReply, { readonly kind: "attempted" }>,
  ): void {
    if (reply.answers.length !== operations.length || attempts.length >= attemptsMax) return;
    const { ballot } = reply;
    const results = decodeResults(operations, reply);
    if (results === undefined) return;
    attempts.push({ ballot, results });
    this.#replyBarrier.onResults(ballot);
    operations.forEach((operation, index) => {
      const answer = results[index];
      if (operation.doubt === undefined || answer === undefined) return;
      operation.doubt = withAttempt(operation.doubt, ballot, answer);
    });
  }

  /** Adjusts the total size of the unanswered commands forwarded to a store, and returns the new total. */
  #addPendingBytes(owner: StoreId, bytes: number): number {
    const total = (this.#pendingBytes.get(owner) ?? 0) + bytes;
    if (total === 0) this.#pendingBytes.delete(owner);
    else this.#pendingBytes.set(owner, total);
    return total;
  }

  /** Times out the batches that were forwarded to unresponsive or slow nodes. */
  #checkTimeouts(dueMs: number): void {
    const { clock, peers, exchange, placement } = this.#options;
    const nowMs = clock.now();
    // If the timer is late, this process may have stalled, so first read the messages that arrived in the meantime.
    // Postpone only once in a row, because the process may stall constantly.
    const isStalled = nowMs > dueMs && !this.#wasCheckPostponed;
    let nextMs = Number.POSITIVE_INFINITY;
    this.#wasCheckPostponed = isStalled;
    if (isStalled) return this.#timer.fireBy(nowMs + 1);
    for (const forwarded of this.#waiting.keys()) {
      const [{ sentAtMs, timeouts }, { store }] = [forwarded, forwarded.owner.member];
      const endMs = Math.min(peers.silentSinceMs(store, sentAtMs) + timeouts.silentMs, sentAtMs + timeouts.longestMs);
      if (nowMs < endMs) {
        nextMs = Math.min(nextMs, endMs);
        continue;
      }
      peers.markUnresponsive(store, exchange.lastAttempt);
      placement.avoid(store, "late");
      this.#end(forwarded, late);
    }
    this.#timer.fireBy(nextMs);
  }
}

/**
 * Returns the results of operations that were applied at this ballot. Returns undefined if none is known, or if the
 * result of a change is missing.
 */
function resultsAt(
  { operations, attempts }: OpenForward,
  ballot: Ballot,
): readonly (Applied<unknown> | undefined)[] | undefined {
  const reported = attempts.find((attempt) => sameBallot(attempt.ballot, ballot))?.results;
  const answers = operations.map(
    ({ doubt }, index) =>
      reported?.[index] ?? doubt?.attempts.find((attempt) => sameBallot(attempt.ballot, ballot))?.result,
  );
  const isKnown = operations.every(({ kind }, index) => kind === "read" || answers[index] !== undefined);
  // Without at least one result, a batch of reads would be forwarded indefinitely.
  return isKnown && answers.some((answer) => answer !== undefined) ? answers : undefined;
}

/** Decodes the results of forwarded operations. Returns undefined if any result is invalid for its operation. */
function decodeResults(
  operations: readonly Operation[],
  { answers }: Extract<ForwardReply, { readonly kind: "attempted" }>,
): readonly Applied<unknown>[] | undefined {
  try {
    return answers.map(({ output, revision, version, tag }, index) => {
      const { codec } = operations[index] ?? {};
      assert(codec !== undefined, "a forwarded operation must have a decoder for its result");
      return { output: codec.decode(output, revision, version, tag), revision, version };
    });
  } catch {
    return undefined;
  }
}

/** Operations that are forwarded in one request. */
export interface ForwardedBatch {
  readonly operations: readonly Operation[];
  /** The encoded command of each operation, or undefined for a read. */
  readonly commands: readonly (Uint8Array | undefined)[];
  /** The total size of the commands. */
  readonly bytes: number;
  /** A ballot lower than that of every round that has carried or will carry one of the operations (R17). */
  readonly lowerBound: Ballot;
}

/**
 * Selects the operations at the front of a queue that can be forwarded in one batch to the holder of `promised`, with
 * at most `bytesMax` of commands. The batch is empty if the first operation cannot be forwarded.
 */
function selectForwardable(operations: readonly Operation[], promised: Ballot, bytesMax: number): ForwardedBatch {
  const [first] = operations;
  const startsInDoubt = first !== undefined && hasUnknownOutcome(first);
  // The receiving node's next round has at least the ballot `promised`, so a lower bound just below it is low enough.
  const lowerBound = startsInDoubt ? sharedLowerBound(operations) : ballotBefore(promised);
  const taken: Operation[] = [];
  const commands: (Uint8Array | undefined)[] = [];
  // Every node declines operations whose lower-bound ballot is from another epoch (R2).
  if (lowerBound.epoch !== promised.epoch) return { operations: taken, commands, bytes: 0, lowerBound };
  let bytes = 0;
  for (const operation of operations) {
    const { codec } = operation;
    if (codec === undefined || taken.length === batchMax) break;
    // In-doubt operations are not forwarded together with new ones, because a batch is applied entirely or not at all.
    if (hasUnknownOutcome(operation) !== startsInDoubt || !allowsLowerBound(operation, lowerBound)) break;
    const command = codec.encode();
    const length = command?.length ?? 0;
    if (bytes + length > bytesMax) break;
    bytes += length;
    taken.push(operation);
    commands.push(command);
  }
  return { operations: taken, commands, bytes, lowerBound };
}

/**
 * Returns a lower-bound ballot that the in-doubt operations can share. Operations that were forwarded before keep
 * theirs, because duplicates of them may still arrive. Otherwise the lowest is used.
 */
function sharedLowerBound(inDoubt: readonly Operation[]): Ballot {
  const lowerBounds = inDoubt.flatMap(({ doubt }) => (doubt === undefined ? [] : [doubt.lowerBound]));
  const forwarded = inDoubt.find(({ doubt }) => doubt?.wasForwarded === true)?.doubt;
  return (
    forwarded?.lowerBound ?? lowerBounds.reduce((lowest, each) => (compareBallots(each, lowest) < 0 ? each : lowest))
  );
}

/**
 * Whether an operation may use this lower-bound ballot. It must be below all of the operation's rounds, and unchanged
 * if the operation was forwarded before.
 */
function allowsLowerBound({ doubt }: Operation, lowerBound: Ballot): boolean {
  if (doubt === undefined) return true;
  const order = compareBallots(lowerBound, doubt.lowerBound);
  return order === 0 || (order < 0 && !doubt.wasForwarded);
}
