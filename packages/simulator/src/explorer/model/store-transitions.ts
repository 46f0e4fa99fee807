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

/** The result of a step that leaves the store unchanged. */
type Idle = undefined;

export type LocalStep = "sync" | "crash" | "sweep";
type Step = (before: StoreState) => StoreState;

/**
 * The store side of a model. Interns store states and memoizes their steps, which is valid because every step is pure.
 */
export class StoreTransitions {
  readonly #core: Core;
  readonly #syncs: boolean;
  readonly #storeStates = new Interner<StoreState>(keyOfStoreState);
  readonly #observableStates = new Interner<string>((key) => key);
  readonly #afterDelivery: (Map<number, StoreTransition | Idle> | undefined)[] = [];
  readonly #afterLocalStep = new Map<string, Map<number, StoreTransition | Idle>>();
  readonly #withoutClosedResponses = new Map<string, Map<number, number>>();
  readonly #observableStateIds = new Map<number, number>();

  constructor(core: Core, syncs: boolean) {
    this.#core = core;
    this.#syncs = syncs;
  }

  internState(state: StoreState): number {
    return this.#storeStates.intern(state);
  }

  lookupState(number: number): StoreState {
    return this.#storeStates.lookup(number);
  }

  /** Returns the transition caused by delivering a request to a store. */
  afterDelivery(number: number, requestId: number, isOpen: boolean, request: ModelRequest): StoreTransition | Idle {
    const index = requestId * 2 + (isOpen ? 1 : 0);
    const moves = (this.#afterDelivery[index] ??= new Map<number, StoreTransition | Idle>());
    return this.#cachedTransition(moves, number, (before) =>
      deliver(this.#core, before, { request, requestId, isOpen }, this.#syncs),
    );
  }

  /** Returns the transition caused by a local step: sync, crash or sweep. */
  afterLocalStep(number: number, kind: LocalStep): StoreTransition | Idle {
    const moves = this.#afterLocalStep.getOrInsertComputed(kind, () => new Map());
    return this.#cachedTransition(moves, number, localSteps[kind]);
  }

  /** Returns the store without its responses to closed requests. `owner` identifies the requester's state. */
  withoutClosedResponses(number: number, owner: string, isOpen: (requestId: number) => boolean): number {
    const known = this.#withoutClosedResponses.getOrInsertComputed(owner, () => new Map());
    return known.getOrInsertComputed(number, () =>
      this.#storeStates.intern(pruneResponses(this.lookupState(number), isOpen)),
    );
  }

  /** Returns the store without its votes for decided proposals. */
  withoutVotes(number: number, settled: readonly number[]): number {
    const before = this.lookupState(number);
    if (before.votes.length === 0) return number;
    const after = withoutVotes(before, settled);
    return after === before ? number : this.#storeStates.intern(after);
  }

  /** Returns an ID for the part of the store's state that a requester can observe. */
  observableStateId(number: number, requester: number, isOwnRequest: (requestId: number) => boolean): number {
    return this.#observableStateIds.getOrInsertComputed(number * 16 + requester, () => {
      const { responses, durable } = this.lookupState(number);
      const given = responses.filter(({ requestId }) => isOwnRequest(requestId)).map(keyOfSentResponse);
      return this.#observableStates.intern(`${keyOfHistory(durable.state.history)}|${given.toSorted().join(";")}`);
    });
  }

  #cachedTransition(cache: Map<number, StoreTransition | Idle>, number: number, step: Step): StoreTransition | Idle {
    return cache.getOrInsertComputed(number, () => this.#computeTransition(number, step));
  }

  #computeTransition(number: number, step: Step): StoreTransition | Idle {
    const before = this.lookupState(number);
    let after: StoreState;
    try {
      after = step(before);
    } catch (error) {
      // The store stopped with an error, which is a violation.
      return { next: number, votes: [], broken: messageOf(error) };
    }
    if (after === before) return undefined;
    const next = this.#storeStates.intern(after);
    if (next === number) return undefined;
    return { next, votes: after.votes.filter((vote) => !before.votes.includes(vote)), broken: undefined };
  }
}

const localSteps: Readonly<Record<LocalStep, Step>> = { sync, crash, sweep: dropPromiseRecord };
