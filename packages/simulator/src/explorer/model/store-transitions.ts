import { messageOf } from "@quorate/primitives";
import { Interner } from "../interner.ts";
import {
  type StoreState,
  crash,
  deliver,
  keyOfStoreState,
  keyOfSentResponse,
  pruneResponses,
  dropPromiseRecord,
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

export type LocalStep = "sync" | "crash" | "sweep";
/** The memoized results of one step, by store state. Undefined if the step leaves the store unchanged. */
type Transitions = Map<number, StoreTransition | undefined>;
type Step = (before: StoreState) => StoreState;

/**
 * The store side of a model. Interns store states and memoizes their steps, which is valid because every step is pure.
 */
export class StoreTransitions {
  readonly states: Interner<StoreState> = new Interner(keyOfStoreState);
  readonly #core: Core;
  readonly #syncs: boolean;
  readonly #observableStates = new Interner<string>((key) => key);
  readonly #afterDelivery: (Transitions | undefined)[] = [];
  readonly #afterLocalStep = new Map<string, Transitions>();
  readonly #withoutClosedResponses = new Map<string, Map<number, number>>();
  readonly #observableStateIds = new Map<number, number>();

  constructor(core: Core, syncs: boolean) {
    this.#core = core;
    this.#syncs = syncs;
  }

  /** Returns the transition caused by delivering a request to a store. */
  afterDelivery(
    number: number,
    requestId: number,
    isOpen: boolean,
    request: ModelRequest,
  ): StoreTransition | undefined {
    const index = requestId * 2 + (isOpen ? 1 : 0);
    const moves: Transitions = (this.#afterDelivery[index] ??= new Map());
    return moves.getOrInsertComputed(number, () =>
      this.#computeTransition(number, (before) =>
        deliver(this.#core, before, { request, requestId, isOpen }, this.#syncs),
      ),
    );
  }

  /** Returns the transition caused by a local step: sync, crash or sweep. */
  afterLocalStep(number: number, kind: LocalStep): StoreTransition | undefined {
    const moves = this.#afterLocalStep.getOrInsertComputed(kind, () => new Map());
    return moves.getOrInsertComputed(number, () => this.#computeTransition(number, localSteps[kind]));
  }

  /** Returns the store without its responses to closed requests. `owner` identifies the requester's state. */
  withoutClosedResponses(number: number, owner: string, isOpen: (requestId: number) => boolean): number {
    const known = this.#withoutClosedResponses.getOrInsertComputed(owner, () => new Map());
    return known.getOrInsertComputed(number, () =>
      this.states.intern(pruneResponses(this.states.lookup(number), isOpen)),
    );
  }

  /** Returns the store without its votes for decided proposals. */
  withoutVotes(number: number, settled: readonly number[]): number {
    const before = this.states.lookup(number);
    if (before.votes.length === 0) return number;
    const after = withoutVotes(before, settled);
    return after === before ? number : this.states.intern(after);
  }

  /** Returns an ID for the part of the store's state that a requester can observe. */
  observableStateId(number: number, requester: number, isOwnRequest: (requestId: number) => boolean): number {
    return this.#observableStateIds.getOrInsertComputed(number * 16 + requester, () => {
      const { responses, durable } = this.states.lookup(number);
      const given = responses.filter(({ requestId }) => isOwnRequest(requestId)).map(keyOfSentResponse);
      return this.#observableStates.intern(`${keyOfHistory(durable.state.history)}|${given.toSorted().join(";")}`);
    });
  }

  #computeTransition(number: number, step: Step): StoreTransition | undefined {
    const before = this.states.lookup(number);
    let after: StoreState;
    try {
      after = step(before);
    } catch (error) {
      // The store stopped with an error, which is a violation.
      return { next: number, votes: [], broken: messageOf(error) };
    }
    if (after === before) return undefined;
    const next = this.states.intern(after);
    if (next === number) return undefined;
    return { next, votes: after.votes.filter((vote) => !before.votes.includes(vote)), broken: undefined };
  }
}

const localSteps: Readonly<Record<LocalStep, Step>> = { sync, crash, sweep: dropPromiseRecord };
