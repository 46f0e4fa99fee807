import type { AnyMachine, InputOf, Json, OutputOf, StateOf, TransitionName } from "@quorate/machine";
import type { TxnComparison, TxnStep, TxnStepAnswer } from "@quorate/protos/contract";
import { type Outcome, type QuorateError, createError } from "../error.ts";
import { decodeJson, encodeInput } from "../input/json.ts";
import { invalidArgument, rejectBareTtl, requireOnly, requireText, requireValue } from "../input/validate.ts";
import type { Entry } from "../kv.ts";
import { type Life, parseExpiry } from "../leases/leases.ts";
import { type Executed, type MachineState, decodeState } from "../machines.ts";

/**
 * The argument of a transaction function. Its writes are committed atomically when the function returns, or not at all.
 */
export interface Transaction {
  /** Reads a key, including the transaction's own writes. Resolves with undefined if the key does not exist. */
  get(key: string): Promise<Entry | undefined>;
  /** Writes a key when the transaction commits. Without options, a key that it has read keeps its TTL or lease. */
  put(key: string, value: string | Uint8Array, options?: Life): Promise<void>;
  /** Deletes a key when the transaction commits. */
  delete(key: string): Promise<void>;
  /**
   * Returns a handle for the instance `id` of a state machine in this transaction, typed by the machine's definition.
   */
  machine<Machine extends AnyMachine>(definition: Machine, id: string): TransactionMachine<Machine>;
  /** Returns an untyped handle for the instance `id` of the named state machine in this transaction. */
  machine(name: string, id: string): UntypedTransactionMachine;
}

/** A state machine instance in a transaction. A state that the transaction itself has changed has no revision yet. */
export interface TransactionMachine<Machine extends AnyMachine> {
  /** Runs a transition. A rejected transition aborts the whole transaction, even if the error is caught. */
  execute<Name extends TransitionName<Machine>>(
    transition: Name,
    ...rest: undefined extends InputOf<Machine, Name>
      ? [input?: InputOf<Machine, Name>]
      : [input: InputOf<Machine, Name>]
  ): Promise<Executed<OutputOf<Machine, Name>>>;
  /** Reads the state, including the effects of this transaction. */
  get(): Promise<MachineState<StateOf<Machine>>>;
  /** Resets the instance to its initial state when the transaction commits. */
  delete(): Promise<void>;
}

/** A state machine instance in a transaction, with untyped JSON inputs, outputs and state. */
export interface UntypedTransactionMachine {
  /** Runs a transition. A rejected transition aborts the whole transaction, even if the error is caught. */
  execute(transition: string, input?: unknown): Promise<Executed<Json>>;
  /** Reads the state, including the effects of this transaction. */
  get(): Promise<MachineState<Json>>;
  /** Resets the instance to its initial state when the transaction commits. */
  delete(): Promise<void>;
}

/** Dry-runs these operations atomically on a node and returns their results. */
export type Preview = (steps: readonly TxnStep[]) => Promise<readonly (TxnStepAnswer | undefined)[]>;

/** The results of one atomic read, keyed by the serialized name of each key or instance. */
export type ReadCache = ReadonlyMap<string, TxnStepAnswer>;

type Execute = Omit<TxnStep & { readonly kind: "execute" }, "moment"> & { moment?: string };

/** The reads and writes of one run on one key or instance. */
interface RegisterAccess {
  readonly name: Pick<TxnComparison, "key" | "machine" | "id">;
  /** The transaction operation that reads the key or instance. */
  readonly readStep: TxnStep & { readonly kind: "get" | "readState" };
  /** The revision at the first read. Empty if the key or instance did not exist. */
  readRevision: string | undefined;
  /** The result of the first read. */
  found: Promise<TxnStepAnswer> | undefined;
  readonly steps: TxnStep[];
  /** Whether the function has read its own write of the key. */
  isReadBack?: true;
}

/**
 * One run of a transaction function. It records the read set and buffers the writes. A transition's output comes from a
 * dry run on a node, which replays the earlier steps on the state that was read.
 */
export class TransactionRun implements Transaction {
  /** The buffered writes, in call order. */
  readonly steps: TxnStep[] = [];
  /** The first error. A run with an error is never committed. */
  failure: Error | undefined;
  /** Whether a value in the read set is known to have changed. */
  isStale = false;
  /** Whether the function has returned, and its writes can no longer be withheld. */
  isCommitting = false;
  private readonly preview: Preview;
  private readonly cache: ReadCache;
  private readonly subjects = new Map<string, RegisterAccess>();
  private readonly pending = new Set<Promise<unknown>>();
  private isOver = false;

  /** `cache` holds the values that the previous validation returned, which need not be read again. */
  constructor(preview: Preview, cache: ReadCache) {
    this.preview = preview;
    this.cache = cache;
  }

  /** The comparisons that validate the read set at commit. */
  get compare(): readonly TxnComparison[] {
    return this.readSet.map(({ name, readRevision = "" }) => ({
      ...name,
      result: "EQUAL",
      target: readRevision === "" ? { kind: "absent" } : { kind: "revision", revision: readRevision },
    }));
  }

  /** Whether every value that this run read came from the snapshot that was cached before it started. */
  get isSnapshot(): boolean {
    return this.readSet.every(({ name, readRevision }) => {
      const cached = this.cache.get(cacheKeyOf(name));
      return cached !== undefined && "revision" in cached && cached.revision === readRevision;
    });
  }

  /**
   * The operations of the commit. A node keeps the expiry of a key that the transaction compares or reads (R70), so a
   * read that the buffered writes have answered is repeated there if a put depends on it.
   */
  get commitSteps(): readonly TxnStep[] {
    const readBack = [...this.subjects.values()].filter(
      ({ isReadBack, readRevision, steps }) =>
        isReadBack === true && readRevision === undefined && steps.at(-1)?.kind === "put",
    );
    return [...this.steps, ...readBack.map(({ readStep }) => readStep)];
  }

  /** The operations that reread the read set. */
  get rereadSteps(): readonly TxnStep[] {
    return this.readSet.map(({ readStep }) => readStep);
  }

  /** Converts the results of {@link rereadSteps} into the cache for the next run. */
  toReadCache(results: readonly (TxnStepAnswer | undefined)[]): ReadCache {
    return new Map(
      this.readSet.flatMap(({ name }, index) => {
        const result = results[index];
        return result === undefined ? [] : [[cacheKeyOf(name), result] as const];
      }),
    );
  }

  private get readSet(): readonly RegisterAccess[] {
    return [...this.subjects.values()].filter(({ readRevision }) => readRevision !== undefined);
  }

  /**
   * Rejects further operations, and resolves when the pending ones have settled. Code that waited for one, as in
   * `forEach(async …)`, runs until `nextTurn`, so that its writes fail the transaction instead of missing the commit.
   */
  async end(nextTurn: () => Promise<void>): Promise<void> {
    this.isOver = true;
    if (this.pending.size === 0) return;
    await Promise.allSettled(this.pending);
    await nextTurn();
  }

  get(key: string, options?: object): Promise<Entry | undefined> {
    return this.startOperation(options, async () => {
      const access = this.getKeyAccess(key);
      const last = access.steps.at(-1);
      if (last !== undefined) {
        access.isReadBack = true;
        return "value" in last ? { value: new Uint8Array(last.value), revision: "", version: 0 } : undefined;
      }
      const found = await this.readCached(access);
      if (found.kind !== "get" || found.value === undefined) return undefined;
      return { value: new Uint8Array(found.value), revision: found.revision, version: found.version };
    });
  }

  put(key: string, value: string | Uint8Array, options: Life = {}): Promise<void> {
    return this.startOperation(undefined, async () => {
      rejectBareTtl(options);
      requireOnly(options, { ttlMs: true, lease: true });
      this.bufferWrite(this.getKeyAccess(key), toPutStep(key, value, options));
    });
  }

  delete(key: string, options?: object): Promise<void> {
    return this.startOperation(options, async () =>
      this.bufferWrite(this.getKeyAccess(key), { kind: "delete", key, ifRevision: undefined }),
    );
  }

  machine<Machine extends AnyMachine>(definition: Machine, id: string): TransactionMachine<Machine>;
  machine(name: string, id: string): UntypedTransactionMachine;
  machine(machine: AnyMachine | string, id: string): UntypedTransactionMachine | TransactionMachine<AnyMachine> {
    const name = typeof machine === "string" ? machine : machine.name;
    return {
      execute: (transition: string, input?: unknown, options?: object) =>
        this.startOperation(options, () => this.execute(name, id, transition, input)),
      get: (options?: object) => this.startOperation(options, () => this.readState(name, id)),
      delete: (options?: object) =>
        this.startOperation(options, async () =>
          this.bufferWrite(this.getInstanceAccess(name, id), {
            kind: "deleteState",
            machine: name,
            id,
            ifRevision: undefined,
          }),
        ),
    };
  }

  private async execute(machine: string, id: string, transition: string, input: unknown): Promise<Executed<Json>> {
    const access = this.getInstanceAccess(machine, id);
    const named = { machine, id, transition: requireText("transition", transition) };
    const step: Execute = { kind: "execute", ...named, inputJson: encodeInput(input) };
    this.bufferWrite(access, step);
    const result = await this.dryRun(access, access.steps);
    if (result?.kind !== "execute") throw mismatchedResponseError();
    // The commit must use the same time and random numbers as the dry run whose output the function saw.
    if (result.moment !== undefined) step.moment = result.moment;
    return {
      output: decodeJson(result.outputJson, "not-applied") as Json,
      revision: result.revision,
      version: result.version,
    };
  }

  private async readState(machine: string, id: string): Promise<MachineState<Json>> {
    const access = this.getInstanceAccess(machine, id);
    const { steps, readStep } = access;
    const result = steps.length === 0 ? await this.readCached(access) : await this.dryRun(access, [...steps, readStep]);
    if (result?.kind !== "readState") throw mismatchedResponseError();
    return decodeState(result);
  }

  /** Repeatable read: every read returns the result of the first. */
  private readCached(access: RegisterAccess): Promise<TxnStepAnswer> {
    const cached = access.readRevision === undefined ? this.cache.get(cacheKeyOf(access.name)) : undefined;
    if (cached !== undefined && "revision" in cached) {
      access.readRevision = cached.revision;
      access.found = Promise.resolve(cached);
    }
    access.found ??= this.dryRun(access, []);
    return access.found;
  }

  /** Dry-runs the steps and returns the result of the last. Without steps, returns the current value. */
  private async dryRun(access: RegisterAccess, steps: readonly TxnStep[]): Promise<TxnStepAnswer> {
    const results = await this.preview([access.readStep, ...steps]);
    const [found, last] = [results[0], results.at(-1)];
    if (found === undefined || last === undefined || !("revision" in found)) throw mismatchedResponseError();
    access.readRevision ??= found.revision;
    if (access.readRevision === found.revision) return last;
    this.isStale = true;
    throw readChangedError();
  }

  private bufferWrite(access: RegisterAccess, step: TxnStep): void {
    access.steps.push(step);
    this.steps.push(step);
  }

  private getKeyAccess(key: string): RegisterAccess {
    requireText("key", key);
    return this.getOrCreateAccess({ key, machine: "", id: "" }, { kind: "get", key });
  }

  private getInstanceAccess(machine: string, id: string): RegisterAccess {
    requireText("machine name", machine);
    requireText("instance id", id);
    return this.getOrCreateAccess({ key: "", machine, id }, { kind: "readState", machine, id });
  }

  private getOrCreateAccess(name: RegisterAccess["name"], readStep: RegisterAccess["readStep"]): RegisterAccess {
    const text = cacheKeyOf(name);
    const access = this.subjects.get(text) ?? { name, readStep, readRevision: undefined, found: undefined, steps: [] };
    this.subjects.set(text, access);
    return access;
  }

  /**
   * Starts an operation immediately, so that operations keep the caller's order whether or not each is awaited. It
   * takes no options.
   */
  private startOperation<Result>(options: object | undefined, run: () => Promise<Result>): Promise<Result> {
    const result = this.recordFirstFailure(() => {
      if (this.isOver) throw this.rejectLateOperation();
      requireOnly(options, {});
      return run();
    });
    this.pending.add(result);
    // If the function does not await the operation, the transaction itself reports the error.
    const forget = (): void => void this.pending.delete(result);
    result.then(forget, forget);
    return result;
  }

  /** Before the commit, the error fails the transaction. Afterwards, nothing else may report the lost operation. */
  private rejectLateOperation(): QuorateError {
    const error = transactionEndedError();
    if (this.isCommitting) process.emitWarning(error.message, "QuorateWarning");
    return error;
  }

  private async recordFirstFailure<Result>(run: () => Promise<Result>): Promise<Result> {
    if (this.failure !== undefined) throw this.failure;
    try {
      return await run();
    } catch (error) {
      this.failure ??= error as Error;
      throw error;
    }
  }
}

/** Validates a put, and converts it to an operation of a transaction. */
export function toPutStep(key: string, value: string | Uint8Array, life: Life): TxnStep {
  const [put, expiry] = [{ key, value: requireValue(value) }, parseExpiry(life)];
  return expiry === undefined ? { kind: "put", ...put } : { kind: "expiringPut", ...put, expiry };
}

function cacheKeyOf({ key, machine, id }: RegisterAccess["name"]): string {
  return JSON.stringify([key, machine, id]);
}

function transactionEndedError(): QuorateError {
  return invalidArgument("the transaction has already ended: await all of its operations before its function returns");
}

function readChangedError(): QuorateError {
  const message = "a value that the transaction read has changed; the transaction will be retried";
  return createError("REVISION_MISMATCH", message, { retryable: true });
}

/** The error for a response that lacks the expected results. */
export function mismatchedResponseError(outcome: Outcome = "not-applied"): QuorateError {
  const message = "internal error: the node's response does not match the operations of the transaction";
  return createError("INTERNAL", message, { outcome });
}
