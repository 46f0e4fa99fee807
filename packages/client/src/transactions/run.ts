import type { AnyMachine, InputOf, Json, OutputOf, StateOf, TransitionName } from "@quorate/machine";
import type { TxnComparison, TxnStep, TxnStepAnswer } from "@quorate/protos/contract";
import { QuorateError, badResponseError } from "../error.ts";
import { decodeJson, encodeInput } from "../input/json.ts";
import { type Significant, significant } from "../input/options.ts";
import { invalid, rejectBareTtl, requireOnly, requireText, requireValue } from "../input/validate.ts";
import type { Entry } from "../kv.ts";
import { type Life, requireExpiry } from "../leases/leases.ts";
import type { Executed, MachineState } from "../machines.ts";
import { status } from "../status.ts";

/**
 * The argument of a transaction function. Its writes are committed atomically when the function returns, or not at all.
 */
export interface Transaction {
  /** Reads a key, including the transaction's own writes. Resolves with undefined if the key does not exist. */
  get(key: string): Promise<Entry | undefined>;
  /** Writes a key when the transaction commits, optionally with a TTL or lease. */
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
export type Known = ReadonlyMap<string, TxnStepAnswer>;

type Execute = Omit<TxnStep & { readonly kind: "execute" }, "moment"> & { moment?: string };

/** The reads and writes of one run on one key or instance. */
interface Subject {
  readonly name: Pick<TxnComparison, "key" | "machine" | "id">;
  /** The operation that reads it. */
  readonly look: TxnStep & { readonly kind: "get" | "readState" };
  /** The revision at the first read. Empty if the key or instance did not exist. */
  seen: string | undefined;
  /** The result of the first read. */
  found: Promise<TxnStepAnswer> | undefined;
  readonly steps: TxnStep[];
}

/**
 * One run of a transaction function. It records the read set and buffers the writes. A transition's output comes from a
 * dry run on a node, which replays the earlier steps on the state that was read.
 */
export class Run implements Transaction {
  /** The buffered writes, in call order. */
  readonly steps: TxnStep[] = [];
  /** The first error. A run with an error is never committed. */
  failure: Error | undefined;
  /** Whether a value in the read set is known to have changed. */
  isStale = false;
  private readonly preview: Preview;
  private readonly known: Known;
  private readonly subjects = new Map<string, Subject>();
  private readonly pending = new Set<Promise<unknown>>();
  private isOver = false;

  /** `cache` holds the values that the previous validation returned, which need not be read again. */
  constructor(preview: Preview, known: Known) {
    this.preview = preview;
    this.known = known;
  }

  /** The comparisons that validate the read set at commit. */
  get compare(): readonly TxnComparison[] {
    return this.read.map(({ name, seen = "" }) => ({
      ...name,
      result: "EQUAL",
      target: seen === "" ? { kind: "absent" } : { kind: "revision", revision: seen },
    }));
  }

  /** Whether every value that the run read belongs to the atomic read with which it started. */
  get isSnapshot(): boolean {
    return this.read.every(({ name, seen }) => {
      const known = this.known.get(textOf(name));
      return known !== undefined && "revision" in known && known.revision === seen;
    });
  }

  /** The operations that reread the read set. */
  get looks(): readonly TxnStep[] {
    return this.read.map(({ look }) => look);
  }

  /** Converts the results of {@link rereadSteps} into the cache for the next run. */
  knownBy(answers: readonly (TxnStepAnswer | undefined)[]): Known {
    return new Map(
      this.read.flatMap(({ name }, index) => {
        const answer = answers[index];
        return answer === undefined ? [] : [[textOf(name), answer] as const];
      }),
    );
  }

  private get read(): readonly Subject[] {
    return [...this.subjects.values()].filter(({ seen }) => seen !== undefined);
  }

  /** Rejects further operations, and resolves when the pending ones have settled. */
  async end(): Promise<void> {
    this.isOver = true;
    await Promise.allSettled(this.pending);
  }

  get(key: string, options?: unknown): Promise<Entry | undefined> {
    return this.act(options, [], async () => {
      const subject = this.keyed(key);
      const last = subject.steps.at(-1);
      if (last !== undefined)
        return "value" in last ? { value: new Uint8Array(last.value), revision: "", version: 0 } : undefined;
      const found = await this.find(subject);
      if (found.kind !== "get" || found.value === undefined) return undefined;
      return { value: new Uint8Array(found.value), revision: found.revision, version: found.version };
    });
  }

  put(key: string, value: string | Uint8Array, options: Life = {}): Promise<void> {
    return this.act(undefined, [], async () => {
      rejectBareTtl(options);
      requireOnly(options, ["ttlMs", "lease"], significant.write);
      const [subject, put, expiry] = [
        this.keyed(key),
        { key, value: requireValue(value) },
        requireExpiry(options ?? {}),
      ];
      this.add(subject, expiry === undefined ? { kind: "put", ...put } : { kind: "expiringPut", ...put, expiry });
    });
  }

  delete(key: string, options?: unknown): Promise<void> {
    return this.act(options, significant.delete, async () =>
      this.add(this.keyed(key), { kind: "delete", key, ifRevision: undefined }),
    );
  }

  machine<Machine extends AnyMachine>(definition: Machine, id: string): TransactionMachine<Machine>;
  machine(name: string, id: string): UntypedTransactionMachine;
  machine(machine: AnyMachine | string, id: string): UntypedTransactionMachine | TransactionMachine<AnyMachine> {
    const name = typeof machine === "string" ? machine : machine.name;
    return {
      execute: (transition: string, input?: unknown, options?: unknown) =>
        this.act(options, significant.write, () => this.execute(name, id, transition, input)),
      get: (options?: unknown) => this.act(options, [], () => this.state(name, id)),
      delete: (options?: unknown) =>
        this.act(options, significant.delete, async () =>
          this.add(this.instance(name, id), { kind: "deleteState", machine: name, id, ifRevision: undefined }),
        ),
    };
  }

  private async execute(machine: string, id: string, transition: string, input: unknown): Promise<Executed<Json>> {
    const subject = this.instance(machine, id);
    const named = { machine, id, transition: requireText("transition", transition) };
    const step: Execute = { kind: "execute", ...named, inputJson: encodeInput(input) };
    this.add(subject, step);
    const answer = await this.ask(subject, subject.steps);
    if (answer?.kind !== "execute") throw misanswered();
    // The commit must use the same time and random numbers as the dry run whose output the function saw.
    if (answer.moment !== undefined) step.moment = answer.moment;
    return {
      output: decodeJson(answer.outputJson, "not-applied") as Json,
      revision: answer.revision,
      version: answer.version,
    };
  }

  private async state(machine: string, id: string): Promise<MachineState<Json>> {
    const subject = this.instance(machine, id);
    const { steps, look } = subject;
    const answer = steps.length === 0 ? await this.find(subject) : await this.ask(subject, [...steps, look]);
    if (answer?.kind !== "readState") throw misanswered();
    const { stateJson, revision, version } = answer;
    return {
      state: decodeJson(stateJson, "not-applied") as Json,
      revision: revision === "" ? undefined : revision,
      version,
    };
  }

  /** Repeatable read: every read returns the result of the first. */
  private find(subject: Subject): Promise<TxnStepAnswer> {
    const known = subject.seen === undefined ? this.known.get(textOf(subject.name)) : undefined;
    if (known !== undefined && "revision" in known) {
      subject.seen = known.revision;
      subject.found = Promise.resolve(known);
    }
    subject.found ??= this.ask(subject, []);
    return subject.found;
  }

  /** Dry-runs the steps and returns the result of the last. Without steps, returns the current value. */
  private async ask(subject: Subject, steps: readonly TxnStep[]): Promise<TxnStepAnswer> {
    const answers = await this.preview([subject.look, ...steps]);
    const [found, last] = [answers[0], answers.at(-1)];
    if (found === undefined || last === undefined || !("revision" in found)) throw misanswered();
    subject.seen ??= found.revision;
    if (subject.seen === found.revision) return last;
    this.isStale = true;
    throw changed();
  }

  private add(subject: Subject, step: TxnStep): void {
    subject.steps.push(step);
    this.steps.push(step);
  }

  private keyed(key: string): Subject {
    requireText("key", key);
    return this.subject({ key, machine: "", id: "" }, { kind: "get", key });
  }

  private instance(machine: string, id: string): Subject {
    requireText("machine name", machine);
    requireText("instance id", id);
    return this.subject({ key: "", machine, id }, { kind: "readState", machine, id });
  }

  private subject(name: Subject["name"], look: Subject["look"]): Subject {
    const text = textOf(name);
    const known = this.subjects.get(text);
    if (known !== undefined) return known;
    const subject = { name, look, seen: undefined, found: undefined, steps: [] };
    this.subjects.set(text, subject);
    return subject;
  }

  /**
   * Starts an operation immediately, so that operations keep the caller's order whether or not each is awaited. It
   * takes no options; `rejected` matches those that must not be ignored, such as `ifRevision`.
   */
  private act<Result>(options: unknown, rejected: Significant, act: () => Promise<Result>): Promise<Result> {
    if (this.isOver) return Promise.reject(tooLate());
    const result = this.guard(() => {
      requireOnly(options, [], rejected);
      return act();
    });
    this.pending.add(result);
    // If the function does not await the operation, the transaction itself reports the error.
    result.catch(() => undefined);
    return result;
  }

  private async guard<Result>(act: () => Promise<Result>): Promise<Result> {
    if (this.failure !== undefined) throw this.failure;
    try {
      return await act();
    } catch (error) {
      this.failure ??= error as Error;
      throw error;
    }
  }
}

function textOf({ key, machine, id }: Subject["name"]): string {
  return JSON.stringify([key, machine, id]);
}

function tooLate(): QuorateError {
  return invalid("the transaction has already ended: await all of its operations before its function returns");
}

function changed(): QuorateError {
  return new QuorateError("a value that the transaction read has changed; the transaction will be retried", {
    reason: "REVISION_MISMATCH",
    outcome: "not-applied",
    retryable: true,
    code: status.FAILED_PRECONDITION,
  });
}

function misanswered(): QuorateError {
  return badResponseError(
    "internal error: the node's response does not match the operations of the transaction",
    "not-applied",
  );
}
