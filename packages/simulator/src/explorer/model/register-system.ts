import type { StoreId } from "@quorate/synod";
import { Interner } from "../interner.ts";
import type { Emit, System } from "../system.ts";
import { type AgentMove, AgentMoves } from "./agent-moves.ts";
import type { Agent } from "./agents.ts";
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
import { type StoreTransition, StoreTransitions } from "./store-transitions.ts";
import type { StoreState } from "./store-state.ts";
import type { Core } from "./core.ts";
import { type ModelRequest, describeRequest } from "./request.ts";
import { ballotLabel } from "./text.ts";

/** A register on some stores, with the agents that use it. */
export interface RegisterModel {
  readonly core: Core;
  readonly stores: readonly StoreId[];
  /** The initial state of each store. Stores of the same kind are interchangeable and adjacent. */
  readonly columns: readonly StoreState[];
  readonly agents: readonly Agent[];
  /** The accept that wrote the stores' initial value, if they have one. */
  readonly initialAccept: ModelRequest | undefined;
  readonly chosen: Chosen;
  /** Stores that never respond. */
  readonly dead: readonly StoreId[];
  /** Whether a sync is a separate step, before which a store may crash. */
  readonly crashes: boolean;
  /** Whether stores garbage-collect promise-only records into the floor. */
  readonly sweeps: boolean;
  /** Identifies goal states. One must be reachable from every state. */
  readonly isGoal?: (agents: readonly Agent[], chosen: Chosen) => boolean;
}

/** A state of the register model: the interned IDs of the stores' states, the agents' states and the chosen values. */
export type RegisterState = readonly number[];

/**
 * Converts a model to a system in which any request may arrive at any store it was sent to, and any agent may take a
 * step.
 */
export function registerSystem(model: RegisterModel): System<RegisterState> {
  const world = new RegisterTransitions(model);
  const { isGoal } = model;
  return {
    initial: [world.initial],
    expand: (state, emit) => world.expand(state, emit),
    key: (state) => world.key(state),
    invariant: () => undefined,
    ...(isGoal && { isGoal: (state: RegisterState) => isGoal(...world.decodeState(state)) }),
  };
}

class RegisterTransitions {
  readonly initial: RegisterState;
  readonly #model: RegisterModel;
  readonly #columns: StoreTransitions;
  readonly #agents: AgentMoves;
  readonly #chosen = new Interner<Chosen>(keyOfChosen);
  readonly #initialProposals: readonly Proposal[];
  /** The end index of each range of interchangeable stores. */
  readonly #ends: readonly number[];
  readonly #key: number[] = [];

  constructor(model: RegisterModel) {
    this.#model = model;
    this.#columns = new StoreTransitions(model.core, !model.crashes);
    this.#agents = new AgentMoves(model.core, model.stores, model.agents.length);
    const initialProposals =
      model.initialAccept && proposalOf(this.#agents.internRequest(-1, model.initialAccept), model.initialAccept);
    this.#initialProposals = initialProposals === undefined ? [] : [initialProposals];
    this.#ends = model.columns.flatMap(({ kind }, place) =>
      model.columns[place + 1]?.kind === kind ? [] : [place + 1],
    );
    this.initial = [
      ...model.columns.map((column) => this.#columns.number(column)),
      ...model.agents.map((agent, index) => this.#agents.number(index, agent)),
      this.#chosen.intern({ ...model.chosen, proposals: this.#initialProposals }),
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
        let place = index;
        for (; place > start && (key[place - 1] ?? 0) > each; place--) key[place] = key[place - 1] ?? 0;
        key[place] = each;
      }
      start = end;
    }
    return key;
  }

  decodeState(state: RegisterState): readonly [readonly Agent[], Chosen] {
    return [
      this.#model.agents.map((_, index) => this.#agents.agent(index, this.#agentIdAt(state, index))),
      this.#chosenValuesOf(state),
    ];
  }

  expand(state: RegisterState, emit: Emit<RegisterState>): void {
    for (let index = 0; index < this.#model.agents.length; index++) this.#emitDeliveries(state, index, emit);
    for (let place = 0; place < this.#model.columns.length; place++) this.#stepStore(state, place, emit);
    for (let index = 0; index < this.#model.agents.length; index++) this.#stepAgent(state, index, emit);
  }

  #emitDeliveries(state: RegisterState, index: number, emit: Emit<RegisterState>): void {
    for (const { question, isOpen, places } of this.#agents.sentRequests(index, this.#agentIdAt(state, index))) {
      for (const place of places) {
        if (this.#isDead(place)) continue;
        const request = this.#agents.question(question);
        const move = this.#columns.afterDelivery(state[place] ?? 0, question, isOpen, request);
        if (move === undefined) continue;
        const label = (): string => `${this.#model.stores[place]} takes ${describeRequest(request)}`;
        this.#emitMove(state, place, move, label, emit);
      }
    }
  }

  #stepStore(state: RegisterState, place: number, emit: Emit<RegisterState>): void {
    const { crashes, sweeps, stores } = this.#model;
    const number = state[place] ?? 0;
    if (crashes) {
      const [synced, crashed] = [
        this.#columns.afterLocalStep(number, "sync"),
        this.#columns.afterLocalStep(number, "crash"),
      ];
      if (synced) this.#emitMove(state, place, synced, `${stores[place]} syncs and answers`, emit);
      if (crashed) this.#emitMove(state, place, crashed, `${stores[place]} dies before it synced`, emit);
    }
    const swept = sweeps ? this.#columns.afterLocalStep(number, "sweep") : undefined;
    if (swept) this.#emitMove(state, place, swept, `${stores[place]} sweeps its promise into the floor`, emit);
  }

  #stepAgent(state: RegisterState, index: number, emit: Emit<RegisterState>): void {
    const { stores } = this.#model;
    const number = this.#agentIdAt(state, index);
    const highest = highestChosenBallot(this.#chosenValuesOf(state));
    const isOwn = (question: number): boolean => this.#agents.owner(question) === index;
    let viewKey = ballotLabel(highest);
    for (let place = 0; place < stores.length; place++) {
      viewKey += ` ${this.#columns.observableStateId(state[place] ?? 0, index, isOwn)}`;
    }
    const columns = (): readonly StoreState[] => stores.map((_, place) => this.#columns.column(state[place] ?? 0));
    const moves = this.#agents.moves(index, number, viewKey, () => ({ columns: columns(), highest }));
    for (const { next: agent, label, read, broken, taken } of moves) {
      const next = state.slice();
      next[stores.length + index] = agent;
      const { open } = this.#agents.agent(index, agent);
      const isOpen = (question: number): boolean => !isOwn(question) || open.includes(question);
      for (let place = 0; place < stores.length; place++) {
        next[place] = this.#columns.pruned(next[place] ?? 0, `${index}/${agent}`, isOpen);
      }
      const judged =
        read && this.#storeCheckResult(next, checkRead(this.#chosenValuesOf(state), read, this.#sentProposals(next)));
      emit(next, label, broken ?? judged ?? (taken && this.#deliverImmediately(next, taken)));
    }
  }

  /** Applies a request to the stores in the step that sends it. */
  #deliverImmediately(next: number[], { question, places }: NonNullable<AgentMove["taken"]>): string | undefined {
    let found: string | undefined;
    for (const place of places) {
      if (this.#isDead(place)) continue;
      const move = this.#columns.afterDelivery(next[place] ?? 0, question, true, this.#agents.question(question));
      if (move === undefined) continue;
      next[place] = move.next;
      found ??= move.broken;
      for (const vote of move.votes) found ??= this.#countVote(next, vote);
    }
    return found;
  }

  #emitMove(
    state: RegisterState,
    place: number,
    { next: column, votes, broken }: StoreTransition,
    label: string | (() => string),
    emit: Emit<RegisterState>,
  ): void {
    const next = state.slice();
    next[place] = column;
    let found = broken;
    for (const vote of votes) found ??= this.#countVote(next, vote);
    if (broken === undefined && column !== state[place] && next.every((each, index) => each === state[index])) return;
    emit(next, label, found);
  }

  /** Counts a new vote, and returns a violation if choosing its value causes one. */
  #countVote(next: number[], vote: number): string | undefined {
    const { stores, core } = this.#model;
    const voters = stores.filter((_, place) => this.#columns.column(next[place] ?? 0).votes.includes(vote));
    const question = this.#agents.question(vote);
    const chosen = this.#chosenValuesOf(next);
    const proposal = proposalOf(vote, question);
    if (!isChosenBy(core, question, voters)) {
      this.#dropDecidedVotes(next);
      return undefined;
    }
    if (proposal !== undefined)
      return this.#storeCheckResult(next, recordChosenValue(chosen, proposal, this.#sentProposals(next)));
    const broken = this.#storeCheckResult(next, recordChosenConfiguration(chosen, question));
    this.#dropVotes(next, [vote]);
    return broken;
  }

  #storeCheckResult(next: number[], { chosen, broken }: CheckResult): string | undefined {
    next[next.length - 1] = this.#chosen.intern(chosen);
    this.#dropDecidedVotes(next);
    return broken;
  }

  #dropDecidedVotes(next: number[]): void {
    this.#dropVotes(next, decidedProposals(this.#chosenValuesOf(next), this.#sentProposals(next)));
  }

  #dropVotes(next: number[], settled: readonly number[]): void {
    for (let place = 0; place < this.#model.stores.length; place++) {
      next[place] = this.#columns.withoutVotes(next[place] ?? 0, settled);
    }
  }

  #isDead(place: number): boolean {
    const { dead, stores } = this.#model;
    return dead.length > 0 && dead.includes(stores[place] ?? ("" as StoreId));
  }

  #sentProposals(state: RegisterState): readonly Proposal[] {
    const sent = [...this.#initialProposals];
    for (let index = 0; index < this.#model.agents.length; index++) {
      sent.push(...this.#agents.proposals(index, this.#agentIdAt(state, index)));
    }
    return sent;
  }

  #agentIdAt(state: RegisterState, index: number): number {
    return state[this.#model.stores.length + index] ?? 0;
  }

  #chosenValuesOf(state: RegisterState): Chosen {
    return this.#chosen.lookup(state.at(-1) ?? 0);
  }
}
