import { Interner } from "../interner.ts";
import { type Column, crash, deliver, nameOfColumn, nameOfGiven, prune, sweep, sync, withoutVotes } from "./column.ts";
import type { Core } from "./core.ts";
import type { Question } from "./question.ts";
import { nameOfChain } from "./text.ts";

/** The result of one step of a store. `votes` are the accepts that the step acknowledged. */
export interface ColumnMove {
  readonly next: number;
  readonly votes: readonly number[];
  readonly broken: string | undefined;
}

/** A move that changes nothing. */
type Idle = undefined;

/**
 * The store side of a model. Interns store states and memoizes their steps, which is valid because every step is pure.
 */
export class ColumnMoves {
  readonly #core: Core;
  readonly #syncs: boolean;
  readonly #columns = new Interner<Column>(nameOfColumn);
  readonly #signs = new Interner<string>((sign) => sign);
  readonly #delivered: (Map<number, ColumnMove | Idle> | undefined)[] = [];
  readonly #other = new Map<string, Map<number, ColumnMove | Idle>>();
  readonly #pruned = new Map<string, Map<number, number>>();
  readonly #signOf = new Map<number, number>();

  constructor(core: Core, syncs: boolean) {
    this.#core = core;
    this.#syncs = syncs;
  }

  number(column: Column): number {
    return this.#columns.number(column);
  }

  column(number: number): Column {
    return this.#columns.thing(number);
  }

  /** Returns the transition caused by delivering a request to a store. */
  delivered(number: number, question: number, isOpen: boolean, asked: Question): ColumnMove | Idle {
    const index = question * 2 + (isOpen ? 1 : 0);
    const moves = (this.#delivered[index] ??= new Map<number, ColumnMove | Idle>());
    if (moves.has(number)) return moves.get(number);
    const before = this.column(number);
    const move = this.#move(number, () =>
      deliver(this.#core, before, { question: asked, number: question, isOpen }, this.#syncs),
    );
    moves.set(number, move);
    return move;
  }

  /** Returns the transition caused by a local step: sync, crash or sweep. */
  own(number: number, kind: keyof typeof ownSteps): ColumnMove | Idle {
    let moves = this.#other.get(kind);
    if (moves === undefined) this.#other.set(kind, (moves = new Map<number, ColumnMove | Idle>()));
    if (moves.has(number)) return moves.get(number);
    const before = this.column(number);
    const move = this.#move(number, () => ownSteps[kind](before));
    moves.set(number, move);
    return move;
  }

  /** Returns the store without its responses to closed requests. `owner` identifies the requester's state. */
  pruned(number: number, owner: string, isOpen: (question: number) => boolean): number {
    let known = this.#pruned.get(owner);
    if (known === undefined) this.#pruned.set(owner, (known = new Map<number, number>()));
    let after = known.get(number);
    if (after === undefined) {
      after = this.#columns.number(prune(this.column(number), isOpen));
      known.set(number, after);
    }
    return after;
  }

  /** Returns the store without its votes for decided proposals. */
  withoutVotes(number: number, settled: readonly number[]): number {
    const before = this.column(number);
    if (before.votes.length === 0) return number;
    const after = withoutVotes(before, settled);
    return after === before ? number : this.#columns.number(after);
  }

  /** Returns an ID for the part of the store's state that a requester can observe. */
  sign(number: number, asker: number, isAskers: (question: number) => boolean): number {
    const index = number * 16 + asker;
    let sign = this.#signOf.get(index);
    if (sign === undefined) {
      const { answers, durable } = this.column(number);
      const given = answers.filter(({ question }) => isAskers(question)).map(nameOfGiven);
      sign = this.#signs.number(`${nameOfChain(durable.state.chain)}|${given.toSorted().join(";")}`);
      this.#signOf.set(index, sign);
    }
    return sign;
  }

  #move(number: number, step: () => Column): ColumnMove | Idle {
    const before = this.column(number);
    let after: Column;
    try {
      after = step();
    } catch (error) {
      // The store stopped with an error, which is a violation.
      return { next: number, votes: [], broken: error instanceof Error ? error.message : String(error) };
    }
    if (after === before) return undefined;
    const next = this.#columns.number(after);
    if (next === number) return undefined;
    return { next, votes: after.votes.filter((vote) => !before.votes.includes(vote)), broken: undefined };
  }
}

const ownSteps = {
  /** The pending batch becomes durable. */
  sync: (column: Column): Column => (column.memory === column.durable ? column : sync(column)),
  /** The process crashes before the batch is durable. */
  crash: (column: Column): Column => (column.memory === column.durable ? column : crash(column)),
  /** Garbage collection drops a promise-only record. */
  sweep: (column: Column): Column => sweep(column),
} as const;
