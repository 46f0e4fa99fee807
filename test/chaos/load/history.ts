import {
  checkHistory,
  type CounterInput,
  counterModel,
  type Model,
  type Operation,
  type Verdict,
} from "@quorate/linearizability";
import { type KeyInput, keyModel, type KeyOutput } from "./models.ts";

/** The operation history of one key or counter, with its counts of pending and unknown outcomes. */
interface ObjectHistory<Input, Output> {
  readonly operations: Operation<Input, Output>[];
  pending: number;
  unknown: number;
}

/** A history that is not linearizable. */
export interface Finding {
  readonly key: string;
  readonly verdict: Exclude<Verdict<unknown, unknown, unknown>, { readonly kind: "linearizable" }>;
}

/** How an operation ended. */
export type OperationResult<Output> =
  | { readonly outcome: "applied"; readonly output: Output }
  | { readonly outcome: "not-applied" | "unknown"; readonly reason: string };

/** Records the end of an operation that was called. */
export type RecordResult<Output> = (end: OperationResult<Output>) => void;

/** The checker's state limit, far above what the histories of a run need. */
const STATES_MAX = 5_000_000;

/** The histories of all keys or all counters. Times are those of `performance.now()`. */
export class Histories<State, Input extends { readonly kind: string }, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #objectHistories = new Map<string, ObjectHistory<Input, Output>>();
  /** Counts by operation, outcome and reason. */
  readonly outcomes = new Map<string, number>();
  #total = 0;

  constructor(model: Model<State, Input, Output>) {
    this.#model = model;
  }

  /** The number of operations in the retained histories. */
  get total(): number {
    return this.#total;
  }

  get size(): number {
    return this.#objectHistories.size;
  }

  keys(): readonly string[] {
    return [...this.#objectHistories.keys()];
  }

  /** Records the call of an operation, and returns a function that records its end. */
  recordCall(client: string, key: string, input: Input): RecordResult<Output> {
    const objectHistory = this.#objectHistories.getOrInsertComputed(key, () => ({
      operations: [],
      pending: 0,
      unknown: 0,
    }));
    const calledAt = performance.now();
    objectHistory.pending++;
    return (end) => {
      objectHistory.pending--;
      const reason = end.outcome === "applied" ? "" : ` ${end.reason}`;
      const counted = `${input.kind} ${end.outcome}${reason}`;
      this.outcomes.set(counted, (this.outcomes.get(counted) ?? 0) + 1);
      if (end.outcome === "not-applied") return;
      this.#total++;
      const common = { client, key, input, call: calledAt } as const;
      if (end.outcome === "applied") {
        objectHistory.operations.push({ ...common, output: end.output, return: performance.now(), outcome: "applied" });
        return;
      }
      objectHistory.unknown++;
      objectHistory.operations.push({ ...common, return: undefined, outcome: "unknown" });
    };
  }

  /** How many operations of a key took effect or may have. */
  operationCount(key: string): number {
    return this.#objectHistories.get(key)?.operations.length ?? 0;
  }

  unknownCount(key: string): number {
    return this.#objectHistories.get(key)?.unknown ?? 0;
  }

  pendingCount(key: string): number {
    return this.#objectHistories.get(key)?.pending ?? 0;
  }

  /** Checks the full history of a key; undefined if it is linearizable. The key must have no pending operations. */
  check(key: string): Finding | undefined {
    if (this.pendingCount(key) > 0) throw new Error(`${this.pendingCount(key)} operations on ${key} are pending`);
    const verdict = checkHistory(this.#model, this.history(key), { statesMax: STATES_MAX });
    return verdict.kind === "linearizable" ? undefined : { key, verdict };
  }

  history(key: string): readonly Operation<Input, Output>[] {
    return this.#objectHistories.get(key)?.operations ?? [];
  }

  forget(key: string): void {
    this.#total -= this.operationCount(key);
    this.#objectHistories.delete(key);
  }
}

/** The histories of keys. */
export type KeyHistories = Histories<string | null, KeyInput, KeyOutput>;
/** The histories of counters. */
export type CounterHistories = Histories<number, CounterInput, number | null>;

export function createKeyHistories(): KeyHistories {
  return new Histories(keyModel);
}

export function createCounterHistories(): CounterHistories {
  return new Histories(counterModel());
}
