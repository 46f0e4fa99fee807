import type { Ballot, Found, RecordSummary } from "@quorate/synod";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { decodeEnvelope } from "../encoding/envelope.ts";
import { type Operation, hasUnknownOutcome } from "../operations/key-queue.ts";
import type { ReceivedBatch } from "../operations/received-batch.ts";
import type { BaseState } from "../operations/round-batch.ts";
import type { QuorumContext } from "../peers/phase.ts";
import type { PrepareOptions } from "../peers/phases.ts";
import { type ActiveKey, contentionOf, isClaimed } from "./active-key.ts";
import type { KeyPromise, Promises } from "./promises.ts";
import { type RoundFailure, reportFailure } from "./round-end.ts";

export interface KeyPromisesOptions extends Pick<Dependencies, "phases" | "observe"> {
  readonly sources: Promises;
  /** Schedules the recovery of a transaction that a prepare phase found unfinished (M6). */
  readonly recover: (record: RecordSummary, queue: ActiveKey) => void;
}

/** A promised ballot, with the value to build on. */
export interface Promised extends BaseState {
  /** After a prepare phase, the operations and batches that were queued before it began. */
  readonly arrived?: ReadonlySet<Operation | ReceivedBatch> | undefined;
}

type Failed = { readonly kind: RoundFailure };

/** Provides the promise for the round of a key's queue. Each key has a prepare of its own, and so its own outcome. */
export class KeyPromises {
  readonly record: Promises["record"];
  readonly #options: KeyPromisesOptions;

  constructor(options: KeyPromisesOptions) {
    this.#options = options;
    this.record = options.sources.record.bind(options.sources);
  }

  /** Takes the cached promise, if there is one. */
  take(key: string, quorum: QuorumContext): Promised | undefined {
    const cached = this.#options.sources.take(key, quorum);
    return cached && decodePromise(cached, quorum, undefined);
  }

  /** Obtains a promise that is not cached. With `needsPrepare`, a conditional one does not suffice. */
  async obtain(queue: ActiveKey, quorum: QuorumContext, needsPrepare: boolean): Promise<Promised | RoundFailure> {
    const { failures = 0, losses = 0 } = queue.contention ?? {};
    let arrived: Promised["arrived"];
    const obtained = await this.#options.sources.obtain<Failed>(quorum, [queue.key], {
      losses,
      // Retries, identity rounds and lock steps suggest that the local value is stale (R50).
      mayBeConditional: () => !needsPrepare && failures === 0 && queue.operations.every(isNewWrite),
      prepare: (_, ballot) => {
        arrived = new Set<Operation | ReceivedBatch>([...queue.operations, ...queue.batches]);
        return this.#prepare(queue, quorum, ballot);
      },
    });
    return "kind" in obtained ? obtained.kind : decodePromise(obtained[0] as KeyPromise, quorum, arrived);
  }

  async #prepare(queue: ActiveKey, quorum: QuorumContext, ballot: Ballot): Promise<Found[] | Failed> {
    const { phases, observe, recover } = this.#options;
    const verdict = await phases.prepare(quorum, queue.key, ballot, prepareOptionsOf(queue));
    queue.onArrival = undefined;
    if (verdict.kind !== "won") {
      contentionOf(queue).recordCompetitor(verdict);
      return { kind: reportFailure(observe, "prepare", verdict) };
    }
    const { unfinished } = verdict.found;
    if (unfinished === undefined) return [verdict.found];
    recover(unfinished, queue);
    return { kind: "unfinished" };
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

function decodePromise(promise: KeyPromise, { overlapsSince }: QuorumContext, arrived: Promised["arrived"]): Promised {
  const { ballot, value, floor, condition } = promise;
  return { ballot, envelope: value && decodeEnvelope(value), floor, overlapsSince, condition, arrived };
}
