import { graphKey, valueKey } from "../../language/index.ts";
import type { Operation, CompiledScenario, World } from "../../world/index.ts";
import type { OperationEvent, Move } from "./generals.ts";
import { InternTable, PairCache } from "./intern.ts";
import { checkLinearizability } from "../verdict.ts";

interface History {
  /** The operations in call order. Their timestamps count calls and returns. */
  readonly operations: readonly Operation[];
  readonly events: number;
}

/**
 * Interns operation histories. Two histories are equivalent if they have the same calls and results, and the same
 * returns precede each call. Nothing else affects linearizability.
 */
export class Histories {
  readonly #compiled: CompiledScenario;
  readonly #start: Pick<World, "generals">;
  readonly #histories = new InternTable<History>();
  readonly #extend = new PairCache<number>();
  readonly #violations = new Map<number, string | undefined>();
  /** The reason why the first undecided history could not be checked. */
  undecided: string | undefined;

  constructor(compiled: CompiledScenario, start: Pick<World, "generals">) {
    this.#compiled = compiled;
    this.#start = start;
  }

  /** The id of the empty history. */
  emptyHistoryId(): number {
    return this.#intern({ operations: [], events: 0 });
  }

  /** Returns the id of the history extended by the calls and returns of one atomic client step. */
  extend(history: number, general: number, move: Move): number {
    if (move.events.length === 0) return history;
    return this.#extend.get(history, move.number, () => {
      let next = this.#histories.at(history);
      for (const event of move.events) next = appendEvent(next, general, event);
      return this.#intern(next);
    });
  }

  /** Describes the violation in a history, if any. */
  findViolation(history: number): string | undefined {
    if (this.#violations.has(history)) return this.#violations.get(history);
    const { operations } = this.#histories.at(history);
    const verdict = checkLinearizability(this.#compiled, { generals: this.#start.generals, operations });
    if (verdict.kind === "undecided") this.undecided ??= verdict.words;
    const violation = verdict.kind === "violation" ? verdict.words : undefined;
    this.#violations.set(history, violation);
    return violation;
  }

  #intern(history: History): number {
    return this.#histories.intern(keyOfHistory(history.operations), () => history);
  }
}

function appendEvent({ operations, events }: History, general: number, event: OperationEvent): History {
  const moment = events + 1;
  if (event.kind === "called") {
    const operation = { ...event.operation, general, called: moment, returned: undefined, result: undefined };
    return { operations: [...operations, operation], events: moment };
  }
  const index = operations.findLastIndex((each) => each.general === general);
  const open = operations[index] as Operation;
  return { operations: operations.with(index, { ...open, returned: moment, result: event.result }), events: moment };
}

function keyOfHistory(operations: readonly Operation[]): string {
  return operations
    .map((operation, index) => {
      const { general, key, action, actionValue, message, called, returned, result } = operation;
      // A count per client suffices, because its operations are sequential. An "unknown" result does not count as a
      // return.
      const before: number[] = [];
      for (const other of operations) {
        if (other.returned === undefined || other.returned > called || other.result === "unknown") continue;
        before[other.general] = (before[other.general] ?? 0) + 1;
      }
      // A client's next result belongs to its last operation, so the key must identify that operation too.
      const place = operations.slice(0, index).filter((other) => other.general === general).length;
      const resultKey = returned === undefined || result === "unknown" ? "" : valueKey(result);
      return `${general} ${place} ${key} ${action} ${graphKey(actionValue)} ${valueKey(message)} ${resultKey} ${before.join()}`;
    })
    .toSorted()
    .join("\n");
}
