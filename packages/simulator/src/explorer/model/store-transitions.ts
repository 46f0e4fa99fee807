import { Interner } from "../interner.ts";
import {
  type StoreState,
  crash,
  deliver,
  keyOfStoreState,
  keyOfSentResponse,
  pruneResponses,
  sweep,
  sync,
  withoutVotes,
} from "./store-state.ts";
import type { Core } from "./core.ts";
import type { ModelRequest } from "./request.ts";
import { keyOfHistory } from "./text.ts";

/** The result of one step of a store. `votes` are the accepts that the step acknowledged. */
export interface StoreTransition {
  readonly next: number;
  readonly votes: readonly number[];
  readonly broken: string | undefined;
}

/** A move that changes nothing. */
type Idle = undefined;

/**
 * The store side of a model. Interns store states and memoizes their steps, which is valid because every step is pure.
 */
export class StoreTransitions {
  readonly #core: Core;
  readonly #syncs: boolean;
  readonly #columns = new Interner<StoreState>(keyOfStoreState);
  readonly #observableStates = new Interner<string>((key) => key);
  readonly #afterDelivery: (Map<number, StoreTransition | Idle> | undefined)[] = [];
  readonly #other = new Map<string, Map<number, StoreTransition | Idle>>();
  readonly #pruned = new Map<string, Map<number, number>>();
  readonly #observableStateIds = new Map<number, number>();

  constructor(core: Core, syncs: boolean) {
    this.#core = core;
    this.#syncs = syncs;
  }

  number(column: StoreState): number {
    return this.#columns.intern(column);
  }

  column(number: number): StoreState {
    return this.#columns.lookup(number);
  }

  /** Returns the transition caused by delivering a request to a store. */
  afterDelivery(number: number, question: number, isOpen: boolean, request: ModelRequest): StoreTransition | Idle {
    const index = question * 2 + (isOpen ? 1 : 0);
    const moves = (this.#afterDelivery[index] ??= new Map<number, StoreTransition | Idle>());
    if (moves.has(number)) return moves.get(number);
    const before = this.column(number);
    const transition = this.#computeTransition(number, () =>
      deliver(this.#core, before, { question: request, number: question, isOpen }, this.#syncs),
    );
    moves.set(number, transition);
    return transition;
  }

  /** Returns the transition caused by a local step: sync, crash or sweep. */
  afterLocalStep(number: number, kind: keyof typeof localSteps): StoreTransition | Idle {
    let moves = this.#other.get(kind);
    if (moves === undefined) this.#other.set(kind, (moves = new Map<number, StoreTransition | Idle>()));
    if (moves.has(number)) return moves.get(number);
    const before = this.column(number);
    const transition = this.#computeTransition(number, () => localSteps[kind](before));
    moves.set(number, transition);
    return transition;
  }

  /** Returns the store without its responses to closed requests. `owner` identifies the requester's state. */
  pruned(number: number, owner: string, isOpen: (question: number) => boolean): number {
    let known = this.#pruned.get(owner);
    if (known === undefined) this.#pruned.set(owner, (known = new Map<number, number>()));
    let after = known.get(number);
    if (after === undefined) {
      after = this.#columns.intern(pruneResponses(this.column(number), isOpen));
      known.set(number, after);
    }
    return after;
  }

  /** Returns the store without its votes for decided proposals. */
  withoutVotes(number: number, settled: readonly number[]): number {
    const before = this.column(number);
    if (before.votes.length === 0) return number;
    const after = withoutVotes(before, settled);
    return after === before ? number : this.#columns.intern(after);
  }

  /** Returns an ID for the part of the store's state that a requester can observe. */
  observableStateId(number: number, requester: number, isRequesters: (question: number) => boolean): number {
    const index = number * 16 + requester;
    let id = this.#observableStateIds.get(index);
    if (id === undefined) {
      const { answers, durable } = this.column(number);
      const given = answers.filter(({ question }) => isRequesters(question)).map(keyOfSentResponse);
      id = this.#observableStates.intern(`${keyOfHistory(durable.state.history)}|${given.toSorted().join(";")}`);
      this.#observableStateIds.set(index, id);
    }
    return id;
  }

  #computeTransition(number: number, step: () => StoreState): StoreTransition | Idle {
    const before = this.column(number);
    let after: StoreState;
    try {
      after = step();
    } catch (error) {
      // The store stopped with an error, which is a violation.
      return { next: number, votes: [], broken: error instanceof Error ? error.message : String(error) };
    }
    if (after === before) return undefined;
    const next = this.#columns.intern(after);
    if (next === number) return undefined;
    return { next, votes: after.votes.filter((vote) => !before.votes.includes(vote)), broken: undefined };
  }
}

const localSteps = {
  /** The pending batch becomes durable. */
  sync: (column: StoreState): StoreState => (column.memory === column.durable ? column : sync(column)),
  /** The process crashes before the batch is durable. */
  crash: (column: StoreState): StoreState => (column.memory === column.durable ? column : crash(column)),
  /** Garbage collection drops a promise-only record. */
  sweep: (column: StoreState): StoreState => sweep(column),
} as const;
