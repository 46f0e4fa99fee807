import type { Current } from "../api/change.ts";
import type { Contents, Resolution, Transform } from "../api/transaction.ts";
import type { Ticket } from "../operations/ticket.ts";
import { isSameInput } from "./single-key.ts";
import type { OnKey } from "./lock-resolver.ts";
import { copyCurrent } from "../encoding/envelope.ts";

/** How one run of a transform ended. */
export type TransformOutcome =
  | { readonly kind: "resolved"; readonly resolution: Resolution<unknown> }
  | { readonly kind: "threw"; readonly error: unknown };

/**
 * What a transaction is waiting for. Only in the stage `committing` may its writes have been sent, so in every other
 * stage it can still be withdrawn.
 */
export type TransactionStage = "queued" | "locking" | "evaluating" | "committing" | "done";

/** A call of `Replica.transact`. */
export interface TransactionRequest {
  /** The transaction's keys, in sorted order. */
  readonly keys: readonly [string, ...string[]];
  readonly transform: Transform<unknown>;
  readonly deadline: number;
  readonly onKey: OnKey;
  readonly shouldYield?: (() => boolean) | undefined;
  readonly newKeys?: readonly string[] | undefined;
  readonly resolve: (output: unknown) => void;
  readonly reject: (error: unknown) => void;
}

type NextRevisionOf = (key: string) => string;

/** One run of a transform. */
export class TransformRun {
  readonly input: Contents;
  /** Undefined while the transform is running. */
  verdict: TransformOutcome | undefined;
  /** Called when an asynchronous transform ends. */
  onEnd: (() => void) | undefined;
  /** Whether the transform asked for the revisions of its writes, which are valid only in this group commit. */
  usesRevisions = false;

  constructor(transform: Transform<unknown>, input: Contents, nextRevisionOf: NextRevisionOf) {
    this.input = input;
    // Each run gets its own copies, because a transform may modify a payload in place.
    const contents = new Map<string, Current | undefined>();
    for (const [key, current] of input) contents.set(key, current && copyInput(current));
    const onResolved = (resolution: Resolution<unknown>) => this.#end({ kind: "resolved", resolution });
    const onError = (error: unknown) => this.#end({ kind: "threw", error });
    const useRevision: NextRevisionOf = (key) => {
      this.usesRevisions = true;
      return nextRevisionOf(key);
    };
    try {
      const result = transform(contents, useRevision);
      if ("then" in result) void Promise.resolve(result).then(onResolved, onError);
      else onResolved(result);
    } catch (error) {
      onError(error);
    }
  }

  #end(verdict: TransformOutcome): void {
    this.verdict = verdict;
    this.onEnd?.();
  }
}

/** A larger payload is copied only if the transform reads it. One that deletes its keys does not. */
const eagerCopyBytesMax = 64 * 1024;

function copyInput(current: Current): Current {
  if (current.payload.length <= eagerCopyBytesMax) return copyCurrent(current);
  const { version, revision, tag } = current;
  let copy: Uint8Array | undefined;
  return {
    get payload() {
      return (copy ??= copyCurrent(current).payload);
    },
    version,
    revision,
    tag,
  };
}

/** A transaction from its arrival until its result. It may belong to several groups before one of them commits it. */
export class PendingTransaction {
  readonly keys: TransactionRequest["keys"];
  readonly deadline: number;
  readonly arrival: number;
  readonly onKey: OnKey;
  readonly shouldYield: TransactionRequest["shouldYield"];
  readonly newKeys: readonly string[];
  stage: TransactionStage = "queued";
  /** How often another node has preempted its proposal. */
  lostBallots = 0;
  /** Its priority, from its first conflict (R39). */
  ticket: Ticket | undefined;
  /** The id of the last transaction whose lock prevented its proposal. */
  lastBlocker: string | undefined;
  /** Whether it cannot commit in one accept (M14). */
  needsLocks = false;
  /** How often one of its keys was locked by another transaction. */
  lockFailures = 0;
  /** How often another operation aborted its group. */
  lostCommits = 0;
  /** How often the timeout of its locks has doubled: once for each lost commit, and to suit its size. */
  aborts = 0;
  /** The maximum size of a group commit that this transaction may join. */
  groupSizeMax: number = Number.POSITIVE_INFINITY;
  /** How long its transform may keep other transactions waiting, if it is known to be slow. */
  allowanceMs = 0;
  /** A run of the transform that finished too late for its group commit. It is reused if the input is unchanged. */
  lateRun: TransformRun | undefined;
  readonly #request: TransactionRequest;
  readonly #onDone: (transaction: PendingTransaction, stage: TransactionStage) => void;

  /** `onDone` receives the stage in which the transaction ended. */
  constructor(
    request: TransactionRequest,
    arrival: number,
    onDone: (transaction: PendingTransaction, stage: TransactionStage) => void,
  ) {
    this.keys = request.keys;
    this.deadline = request.deadline;
    this.onKey = request.onKey;
    this.shouldYield = request.shouldYield;
    this.newKeys = request.newKeys ?? [];
    this.arrival = arrival;
    this.#request = request;
    this.#onDone = onDone;
  }

  isDone(): boolean {
    return this.stage === "done";
  }

  /** Runs the transform, or reuses `lateRun` if that had exactly this input (R15). */
  run(input: Contents, nextRevisionOf: NextRevisionOf): TransformRun {
    const late = this.lateRun;
    this.lateRun = undefined;
    if (late?.usesRevisions === false && this.keys.every((key) => isSameInput(late.input.get(key), input.get(key))))
      return late;
    return new TransformRun(this.#request.transform, input, nextRevisionOf);
  }

  /** Returns the output to the caller, unless the transaction has ended. */
  resolve(output: unknown): void {
    if (this.#end()) this.#request.resolve(output);
  }

  /** Returns an error to the caller, unless the transaction has ended. */
  reject(error: unknown): void {
    if (this.#end()) this.#request.reject(error);
  }

  #end(): boolean {
    const { stage } = this;
    if (stage === "done") return false;
    this.stage = "done";
    this.ticket?.close();
    this.#onDone(this, stage);
    return true;
  }
}
