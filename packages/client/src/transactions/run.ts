import type { AnyMachine, InputOf, Json, OutputOf, StateOf, TransitionName } from "@quorate/machine";
import type { TxnComparison, TxnStep, TxnStepAnswer } from "@quorate/protos/contract";
import { QuorateError } from "../error.ts";
import { decodeJson, encodeInput } from "../input/json.ts";
import { invalid, requireOnly, requireText, requireValue } from "../input/validate.ts";
import type { Entry } from "../kv.ts";
import type { Executed, MachineState } from "../machines.ts";
import { status } from "../status.ts";

/** What a transaction can do. All that it changes happens at one instant when its function has returned, or not at all. */
export interface Transaction {
  /** Reads a key as the transaction has left it; undefined if there is none. */
  get(key: string): Promise<Entry | undefined>;
  put(key: string, value: string | Uint8Array): Promise<void>;
  delete(key: string): Promise<void>;
  /** The instance `id` of a machine, typed by its definition, or untyped by its name. */
  machine<Machine extends AnyMachine>(definition: Machine, id: string): TransactionMachine<Machine>;
  machine(name: string, id: string): UntypedTransactionMachine;
}

/** One instance of a machine in a transaction. What the transaction itself has changed has no revision yet. */
export interface TransactionMachine<Machine extends AnyMachine> {
  /** Runs a transition. One that refuses ends the whole transaction, even where its error is caught. */
  execute<Name extends TransitionName<Machine>>(
    transition: Name,
    ...rest: undefined extends InputOf<Machine, Name>
      ? [input?: InputOf<Machine, Name>]
      : [input: InputOf<Machine, Name>]
  ): Promise<Executed<OutputOf<Machine, Name>>>;
  get(): Promise<MachineState<StateOf<Machine>>>;
  delete(): Promise<void>;
}

/** The same of which only the name is known. */
export interface UntypedTransactionMachine {
  execute(transition: string, input?: unknown): Promise<Executed<Json>>;
  get(): Promise<MachineState<Json>>;
  delete(): Promise<void>;
}

/** Asks a node what these operations would answer one after the other, at one instant. */
export type Preview = (steps: readonly TxnStep[]) => Promise<readonly (TxnStepAnswer | undefined)[]>;

/** What was found at one instant, by the texts of what names it. */
export type Known = ReadonlyMap<string, TxnStepAnswer>;

type Execute = Omit<TxnStep & { readonly kind: "execute" }, "moment"> & { moment?: string };

/** What a run knows of a key, or of an instance of a machine, and does to it. */
interface Subject {
  readonly name: Pick<TxnComparison, "key" | "machine" | "id">;
  /** Reads it. */
  readonly look: TxnStep & { readonly kind: "get" | "readState" };
  /** The revision that was there when it was first looked at; empty if nothing was. */
  seen: string | undefined;
  /** What the first look at it answered. */
  found: Promise<TxnStepAnswer> | undefined;
  readonly steps: TxnStep[];
}

/**
 * One run of a transaction's function: it remembers what it read and gathers what it writes. What a transition answers is
 * asked of a node, on the state that was read and with all that was done to it since.
 */
export class Run implements Transaction {
  /** What it changes, in the order in which that was asked for. */
  readonly steps: TxnStep[] = [];
  /** What went wrong first. Nothing of this run is done then. */
  failure: Error | undefined;
  /** Whether something that it read has changed since. */
  isStale = false;
  private readonly preview: Preview;
  private readonly known: Known;
  private readonly subjects = new Map<string, Subject>();
  private readonly pending = new Set<Promise<unknown>>();
  private isOver = false;

  /** `known` is what was there a moment ago, and need not be read again. */
  constructor(preview: Preview, known: Known) {
    this.preview = preview;
    this.known = known;
  }

  /** What has to be there still when its changes are made. */
  get compare(): readonly TxnComparison[] {
    return this.read.map(({ name, seen = "" }) => ({
      ...name,
      result: "EQUAL",
      target: seen === "" ? { kind: "absent" } : { kind: "revision", revision: seen },
    }));
  }

  /** Reads again all that it read. */
  get looks(): readonly TxnStep[] {
    return this.read.map(({ look }) => look);
  }

  /** What the answers to these tell the next run. */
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

  /** Takes nothing any more; resolves when all that was asked for is answered. */
  async end(): Promise<void> {
    this.isOver = true;
    await Promise.allSettled(this.pending);
  }

  get(key: string, options?: unknown): Promise<Entry | undefined> {
    return this.act(options, async () => {
      const subject = this.keyed(key);
      const last = subject.steps.at(-1);
      if (last !== undefined)
        return last.kind === "put" ? { value: new Uint8Array(last.value), revision: "", version: 0 } : undefined;
      const found = await this.find(subject);
      if (found.kind !== "get" || found.value === undefined) return undefined;
      return { value: new Uint8Array(found.value), revision: found.revision, version: found.version };
    });
  }

  put(key: string, value: string | Uint8Array, options?: unknown): Promise<void> {
    return this.act(options, async () => this.add(this.keyed(key), { kind: "put", key, value: requireValue(value) }));
  }

  delete(key: string, options?: unknown): Promise<void> {
    return this.act(options, async () => this.add(this.keyed(key), { kind: "delete", key, ifRevision: undefined }));
  }

  machine<Machine extends AnyMachine>(definition: Machine, id: string): TransactionMachine<Machine>;
  machine(name: string, id: string): UntypedTransactionMachine;
  machine(machine: AnyMachine | string, id: string): UntypedTransactionMachine | TransactionMachine<AnyMachine> {
    const name = typeof machine === "string" ? machine : machine.name;
    return {
      execute: (transition: string, input?: unknown, options?: unknown) =>
        this.act(options, () => this.execute(name, id, transition, input)),
      get: (options?: unknown) => this.act(options, () => this.state(name, id)),
      delete: (options?: unknown) =>
        this.act(options, async () =>
          this.add(this.instance(name, id), { kind: "deleteState", machine: name, id, ifRevision: undefined }),
        ),
    };
  }

  private async execute(machine: string, id: string, transition: string, input: unknown): Promise<Executed<Json>> {
    const subject = this.instance(machine, id);
    const named = { machine, id, transition: requireText("the transition", transition) };
    const step: Execute = { kind: "execute", ...named, inputJson: encodeInput(input) };
    this.add(subject, step);
    const answer = await this.ask(subject, subject.steps);
    if (answer?.kind !== "execute") throw misanswered();
    // Or it would be made with another time and other random numbers than the function has seen.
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

  /** However often it is read, it is what it was. */
  private find(subject: Subject): Promise<TxnStepAnswer> {
    const known = subject.seen === undefined ? this.known.get(textOf(subject.name)) : undefined;
    if (known !== undefined && "revision" in known) {
      subject.seen = known.revision;
      subject.found = Promise.resolve(known);
    }
    subject.found ??= this.ask(subject, []);
    return subject.found;
  }

  /** What the last of the steps answers after the others; without any what is there. */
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
    requireText("the key", key);
    return this.subject({ key, machine: "", id: "" }, { kind: "get", key });
  }

  private instance(machine: string, id: string): Subject {
    requireText("the machine's name", machine);
    requireText("the machine's id", id);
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
   * Starts an operation at once, so that operations keep the caller's order whether or not each is awaited. No operation of
   * a transaction has options; those that the same call takes outside of one, such as `ttlMs`, are rejected.
   */
  private act<Result>(options: unknown, act: () => Promise<Result>): Promise<Result> {
    if (this.isOver) return Promise.reject(tooLate());
    const result = this.guard(() => {
      if (options !== undefined) requireOnly(options, []);
      return act();
    });
    this.pending.add(result);
    // Whoever does not wait for it hears of it from the transaction.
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
  return invalid("this transaction is over: await what it does before its function returns");
}

function changed(): QuorateError {
  return new QuorateError("what the transaction read has changed; its function runs again", {
    reason: "REVISION_MISMATCH",
    outcome: "not-applied",
    retryable: true,
    code: status.FAILED_PRECONDITION,
  });
}

function misanswered(): QuorateError {
  return new QuorateError("the node did not answer what the transaction asked", {
    reason: "INTERNAL",
    outcome: "not-applied",
    retryable: false,
    code: status.INTERNAL,
  });
}
