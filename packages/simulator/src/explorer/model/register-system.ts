import type { StoreId } from "@quorate/synod";
import { Interner } from "../interner.ts";
import type { Emit, System, Label } from "../system.ts";
import { type AgentMove, AgentMoves } from "./agent-moves.ts";
import type { Agent } from "./agents.ts";
import type { InitialCluster } from "./build.ts";
import {
  type Chosen,
  type CheckResult,
  type Proposal,
  recordChosenValue,
  recordChosenConfiguration,
  highestChosenBallot,
  isChosenBy,
  checkRead,
  keyOfChosen,
  proposalOf,
  decidedProposals,
} from "./chosen.ts";
import { type StoreTransition, type LocalStep, StoreTransitions } from "./store-transitions.ts";
import type { StoreState } from "./store-state.ts";
import type { Core } from "./core.ts";
import { describeRequest } from "./request.ts";
import { ballotLabel } from "./text.ts";

/** A register on some stores, with the agents that use it. */
export interface RegisterModel extends InitialCluster {
  readonly core: Core;
  readonly agents: readonly Agent[];
  /** Stores that never respond. */
  readonly dead: readonly StoreId[];
  /** Whether a sync is a separate step, before which a store may crash. */
  readonly crashes: boolean;
  /** Whether stores remove records that hold only a promise, and raise their promise floor to cover them. */
  readonly sweeps: boolean;
  /** Identifies goal states. One must be reachable from every state. */
  readonly isGoal?: (chosen: Chosen) => boolean;
}

/** A state of the register model: the interned IDs of the stores' states, the agents' states and the chosen values. */
export type RegisterState = readonly number[];

/**
 * Converts a model to a system in which any request may arrive at any store it was sent to, and any agent may take a
 * step.
 */
export function registerSystem(model: RegisterModel): System<RegisterState> {
  const transitions = new RegisterTransitions(model);
  const { isGoal } = model;
  return {
    initial: [transitions.initial],
    expand: (state, emit) => transitions.expand(state, emit),
    key: (state) => transitions.key(state),
    invariant: () => undefined,
    ...(isGoal && { isGoal: (state: RegisterState) => isGoal(transitions.chosenValuesOf(state)) }),
  };
}

class RegisterTransitions {
  readonly initial: RegisterState;
  readonly #model: RegisterModel;
  readonly #stores: StoreTransitions;
  readonly #agents: AgentMoves;
  readonly #chosen = new Interner<Chosen>(keyOfChosen);
  readonly #initialProposals: readonly Proposal[];
  /** The end index of each range of interchangeable stores. */
  readonly #ends: readonly number[];
  readonly #key: number[] = [];

  constructor(model: RegisterModel) {
    this.#model = model;
    this.#stores = new StoreTransitions(model.core, !model.crashes);
    this.#agents = new AgentMoves(model.core, model.stores, model.agents.length);
    const initialProposals =
      model.initialAccept && proposalOf(this.#agents.internRequest(-1, model.initialAccept), model.initialAccept);
    this.#initialProposals = initialProposals === undefined ? [] : [initialProposals];
    this.#ends = model.storeStates.flatMap(({ kind }, storeIndex) =>
      model.storeStates[storeIndex + 1]?.kind === kind ? [] : [storeIndex + 1],
    );
    this.initial = [
      ...model.storeStates.map((storeState) => this.#stores.states.intern(storeState)),
      ...model.agents.map((agent, index) => this.#agents.statesOf(index).intern(agent)),
      this.#chosen.intern({ proposals: this.#initialProposals, configurations: [] }),
    ];
  }

  /** Sorts interchangeable stores, so that states that differ only by a permutation of them have the same key. */
  key(state: RegisterState): readonly number[] {
    const key = this.#key;
    for (let index = 0; index < state.length; index++) key[index] = state[index] ?? 0;
    let start = 0;
    for (const end of this.#ends) {
      for (let index = start + 1; index < end; index++) {
        const each = key[index] ?? 0;
        let slot = index;
        for (; slot > start && (key[slot - 1] ?? 0) > each; slot--) key[slot] = key[slot - 1] ?? 0;
        key[slot] = each;
      }
      start = end;
    }
    return key;
  }

  expand(state: RegisterState, emit: Emit<RegisterState>): void {
    for (let index = 0; index < this.#model.agents.length; index++) this.#emitDeliveries(state, index, emit);
    for (let storeIndex = 0; storeIndex < this.#model.storeStates.length; storeIndex++)
      this.#stepStore(state, storeIndex, emit);
    for (let index = 0; index < this.#model.agents.length; index++) this.#stepAgent(state, index, emit);
  }

  #emitDeliveries(state: RegisterState, index: number, emit: Emit<RegisterState>): void {
    for (const { requestId, isOpen, places } of this.#agents.sentRequests(index, this.#agentIdAt(state, index))) {
      for (const storeIndex of places) {
        if (this.#isStoreDead(storeIndex)) continue;
        const request = this.#agents.lookupRequest(requestId);
        const move = this.#stores.afterDelivery(state[storeIndex] ?? 0, requestId, isOpen, request);
        if (move === undefined) continue;
        const label = (): string => `${this.#model.stores[storeIndex]} takes ${describeRequest(request)}`;
        this.#emitStoreTransition(state, storeIndex, move, label, emit);
      }
    }
  }

  #stepStore(state: RegisterState, storeIndex: number, emit: Emit<RegisterState>): void {
    const { crashes, sweeps, stores } = this.#model;
    const number = state[storeIndex] ?? 0;
    const emitLocalStep = (kind: LocalStep, what: string): void => {
      const move = this.#stores.afterLocalStep(number, kind);
      if (move) this.#emitStoreTransition(state, storeIndex, move, `${stores[storeIndex]} ${what}`, emit);
    };
    if (crashes) emitLocalStep("sync", "syncs and answers");
    if (crashes) emitLocalStep("crash", "dies before it synced");
    if (sweeps) emitLocalStep("sweep", "sweeps its promise into the floor");
  }

  #stepAgent(state: RegisterState, index: number, emit: Emit<RegisterState>): void {
    const { stores } = this.#model;
    const number = this.#agentIdAt(state, index);
    const highest = highestChosenBallot(this.chosenValuesOf(state));
    const isOwnRequest = (requestId: number): boolean => this.#agents.senderOf(requestId) === index;
    let viewKey = ballotLabel(highest);
    for (let storeIndex = 0; storeIndex < stores.length; storeIndex++) {
      viewKey += ` ${this.#stores.observableStateId(state[storeIndex] ?? 0, index, isOwnRequest)}`;
    }
    const storeStates = (): readonly StoreState[] =>
      stores.map((_, storeIndex) => this.#stores.states.lookup(state[storeIndex] ?? 0));
    const moves = this.#agents.possibleSteps(index, number, viewKey, () => ({ storeStates: storeStates(), highest }));
    for (const { next: agent, label, read, broken, taken } of moves) {
      const next = state.slice();
      next[stores.length + index] = agent;
      const { open } = this.#agents.statesOf(index).lookup(agent);
      const isOpen = (requestId: number): boolean => !isOwnRequest(requestId) || open.includes(requestId);
      for (let storeIndex = 0; storeIndex < stores.length; storeIndex++) {
        next[storeIndex] = this.#stores.withoutClosedResponses(next[storeIndex] ?? 0, `${index}/${agent}`, isOpen);
      }
      const judged =
        read && this.#storeCheckResult(next, checkRead(this.chosenValuesOf(state), read, this.#sentProposals(next)));
      emit(next, label, broken ?? judged ?? (taken && this.#deliverImmediately(next, taken)));
    }
  }

  /** Applies a request to the stores in the step that sends it. */
  #deliverImmediately(next: number[], { requestId, places }: NonNullable<AgentMove["taken"]>): string | undefined {
    const request = this.#agents.lookupRequest(requestId);
    let found: string | undefined;
    for (const storeIndex of places) {
      if (this.#isStoreDead(storeIndex)) continue;
      const move = this.#stores.afterDelivery(next[storeIndex] ?? 0, requestId, true, request);
      if (move === undefined) continue;
      next[storeIndex] = move.next;
      found ??= move.broken;
      for (const vote of move.votes) found ??= this.#countVote(next, vote);
    }
    return found;
  }

  #emitStoreTransition(
    state: RegisterState,
    storeIndex: number,
    { next: storeState, votes, broken }: StoreTransition,
    label: Label,
    emit: Emit<RegisterState>,
  ): void {
    const next = state.slice();
    next[storeIndex] = storeState;
    let found = broken;
    for (const vote of votes) found ??= this.#countVote(next, vote);
    if (broken === undefined && storeState !== state[storeIndex] && next.every((each, index) => each === state[index]))
      return;
    emit(next, label, found);
  }

  /** Counts a new vote, and returns a violation if choosing its value causes one. */
  #countVote(next: number[], vote: number): string | undefined {
    const { stores, core } = this.#model;
    const voters = stores.filter((_, storeIndex) =>
      this.#stores.states.lookup(next[storeIndex] ?? 0).votes.includes(vote),
    );
    const request = this.#agents.lookupRequest(vote);
    const chosen = this.chosenValuesOf(next);
    const proposal = proposalOf(vote, request);
    if (!isChosenBy(core, request, voters)) {
      this.#dropDecidedVotes(next);
      return undefined;
    }
    if (proposal !== undefined)
      return this.#storeCheckResult(next, recordChosenValue(chosen, proposal, this.#sentProposals(next)));
    const broken = this.#storeCheckResult(next, recordChosenConfiguration(chosen, request));
    this.#dropVotes(next, [vote]);
    return broken;
  }

  #storeCheckResult(next: number[], { chosen, broken }: CheckResult): string | undefined {
    next[next.length - 1] = this.#chosen.intern(chosen);
    this.#dropDecidedVotes(next);
    return broken;
  }

  #dropDecidedVotes(next: number[]): void {
    this.#dropVotes(next, decidedProposals(this.chosenValuesOf(next), this.#sentProposals(next)));
  }

  #dropVotes(next: number[], settled: readonly number[]): void {
    for (let storeIndex = 0; storeIndex < this.#model.stores.length; storeIndex++) {
      next[storeIndex] = this.#stores.withoutVotes(next[storeIndex] ?? 0, settled);
    }
  }

  #isStoreDead(storeIndex: number): boolean {
    const { dead, stores } = this.#model;
    return dead.includes(stores[storeIndex] as StoreId);
  }

  #sentProposals(state: RegisterState): readonly Proposal[] {
    const sent = [...this.#initialProposals];
    for (let index = 0; index < this.#model.agents.length; index++) {
      sent.push(...this.#agents.sentProposals(index, this.#agentIdAt(state, index)));
    }
    return sent;
  }

  #agentIdAt(state: RegisterState, index: number): number {
    return state[this.#model.stores.length + index] ?? 0;
  }

  chosenValuesOf(state: RegisterState): Chosen {
    return this.#chosen.lookup(state.at(-1) ?? 0);
  }
}
