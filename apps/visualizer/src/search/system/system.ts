import type { Emit, System } from "@quorate/simulator/explorer";
import { type CompiledScenario, initialWorld } from "../../world/index.ts";
import type { SearchOptions } from "../bounds.ts";
import { Acceptors } from "./acceptors.ts";
import type { Choice } from "./choice.ts";
import { type Move, Generals } from "./generals.ts";
import { Histories } from "./histories.ts";
import { Requests } from "./requests.ts";

/**
 * A search state: the ids of the client states, acceptor states and history, the used fault budgets, and then the
 * sorted in-flight requests.
 */
export type SearchState = readonly number[];

/** The prefixes of the reasons that end a search early. */
export const reasons = { violation: "violation: ", failure: "failure: " } as const;

/** Marks a state in which no acceptor is in a sequence of steps that deliver no response. */
const none = -1;

/**
 * The runs of a scenario as a transition system. A state consists of parts whose transitions are simulated once and
 * memoized, so only the first of many equal steps executes any code.
 *
 * Two reductions apply. A response is delivered immediately or never: a delayed response could have been delivered
 * immediately, because the effects of the general's reaction can still be delayed. Silent acceptor steps, which deliver
 * no response, are postponed until just before that acceptor responds: once such a chain of steps has started, only
 * steps at that acceptor are enabled.
 */
export class SearchSystem implements System<SearchState> {
  readonly initial: readonly SearchState[];
  /** The number of transitions pruned because a counter exceeded its bound. */
  prunedCount = 0;
  readonly #options: SearchOptions;
  readonly #requests = new Requests();
  readonly #acceptors: Acceptors;
  readonly #generals: Generals;
  readonly #histories: Histories;
  readonly #choices: Choice[] = [];
  readonly #counts: { readonly generals: number; readonly acceptors: number; readonly pending: number };

  constructor(compiled: CompiledScenario, options: SearchOptions) {
    const start = initialWorld(compiled);
    this.#options = options;
    this.#acceptors = new Acceptors(compiled, this.#requests);
    this.#generals = new Generals(compiled, this.#requests, options);
    this.#histories = new Histories(compiled, start);
    const [generals, acceptors] = [start.generals.length, start.acceptors.length];
    this.#counts = { generals, acceptors, pending: generals + acceptors + 5 };
    const state = start.generals.map((_, index) => this.#generals.initialState(index));
    for (const index of start.acceptors.keys()) state.push(this.#acceptors.initialState(index));
    state.push(this.#histories.emptyHistoryId(), 0, 0, 0, none);
    this.initial = [state];
  }

  readonly key = (state: SearchState): SearchState => state;

  readonly invariant = (state: SearchState): string | undefined => {
    const violation = this.#histories.findViolation(state[this.#historyIndex] as number);
    return violation && reasons.violation + violation;
  };

  readonly expand = (state: SearchState, emit: Emit<SearchState>): void => {
    if (!this.#canStillReturnResult(state)) return;
    if (state[this.#chain] === none) {
      for (let general = 0; general < this.#counts.generals; general++) this.#emitGeneralMoves(state, general, emit);
    }
    this.#emitDiskWipes(state, emit);
    let last = -1;
    for (let index = this.#counts.pending; index < state.length; index++) {
      const request = state[index] as number;
      if (request !== last) this.#deliver(state, index, request, emit);
      last = request;
    }
  };

  /** The reason why the first undecided history could not be checked. */
  get undecided(): string | undefined {
    return this.#histories.undecided;
  }

  /** Decodes a transition label into its choice. */
  decodeChoice(label: string): Choice {
    return this.#choices[Number(label)] as Choice;
  }

  /** Whether the last choice before this state was a silent step, which delivers no response. */
  followsSilentStep(state: SearchState): boolean {
    return state[this.#chain] !== none;
  }

  get #historyIndex(): number {
    return this.#counts.generals + this.#counts.acceptors;
  }

  get #chain(): number {
    return this.#historyIndex + 4;
  }

  /** Whether any client can still receive a result. Only a new result can violate linearizability. */
  #canStillReturnResult(state: SearchState): boolean {
    if ((state[this.#historyIndex + 1] as number) < this.#options.restarts) return true;
    for (let general = 0; general < this.#counts.generals; general++) {
      const { phase, runs } = this.#generals.at(state[general] as number);
      if (phase === "waiting" || phase === "ready" || runs < this.#options.runs) return true;
    }
    return false;
  }

  #createLabel(choice: Choice): () => string {
    return () => String(this.#choices.push(choice) - 1);
  }

  /**
   * Whether an acceptor may take a step, which requires that no other acceptor is in a sequence of steps that deliver
   * no response.
   */
  #mayAcceptorStep(state: SearchState, acceptor: number): boolean {
    const chain = state[this.#chain];
    return chain === none || chain === acceptor;
  }

  #emitGeneralMoves(state: SearchState, general: number, emit: Emit<SearchState>): void {
    const number = state[general] as number;
    const { phase, runs, giveUps } = this.#generals.at(number);
    const emitAction = (kind: "start" | "call" | "give-up"): void =>
      this.#emitStep(state, general, this.#generals.stepOnAction(number, kind), { kind, general }, emit);
    if ((phase === "idle" || phase === "ended") && runs < this.#options.runs) emitAction("start");
    if (phase === "ready") emitAction("call");
    if (phase === "waiting" && giveUps < this.#options.giveUps) emitAction("give-up");
    const restarts = state[this.#historyIndex + 1] as number;
    if (restarts >= this.#options.restarts || phase === "idle") return;
    const move = this.#generals.stepOnRestart(number, this.#counts.generals + restarts);
    const counted = (state as number[]).with(this.#historyIndex + 1, restarts + 1);
    this.#emitStep(counted, general, move, { kind: "restart", general }, emit);
  }

  #emitDiskWipes(state: SearchState, emit: Emit<SearchState>): void {
    const budgetIndex = this.#historyIndex + 2;
    const wipes = state[budgetIndex] as number;
    if (wipes >= this.#options.wipes) return;
    for (let acceptor = 0; acceptor < this.#counts.acceptors; acceptor++) {
      const index = this.#counts.generals + acceptor;
      const blank = this.#acceptors.initialState(acceptor);
      if (state[index] === blank || !this.#mayAcceptorStep(state, acceptor)) continue;
      const next = (state as number[]).with(index, blank);
      next[budgetIndex] = wipes + 1;
      next[this.#chain] = acceptor;
      emit(next, this.#createLabel({ kind: "wipe", acceptor }));
    }
  }

  #deliver(state: SearchState, index: number, request: number, emit: Emit<SearchState>): void {
    this.#serveRequest((state as number[]).toSpliced(index, 1), request, false, emit);
    const budgetIndex = this.#historyIndex + 3;
    const duplicates = state[budgetIndex] as number;
    if (duplicates >= this.#options.duplicates) return;
    this.#serveRequest((state as number[]).with(budgetIndex, duplicates + 1), request, true, emit);
  }

  /** Serves a request at an acceptor. The request has already been removed from the state, unless it is a copy. */
  #serveRequest(before: SearchState, request: number, isCopied: boolean, emit: Emit<SearchState>): void {
    const pendingRequest = this.#requests.at(request);
    const { general, acceptor, message } = pendingRequest;
    if (!this.#mayAcceptorStep(before, acceptor)) return;
    const index = this.#counts.generals + acceptor;
    const served = this.#acceptors.serve(before[index] as number, request);
    const state = (before as number[]).with(index, served.acceptor);
    const choice = { kind: "deliver", acceptor, message, general, isCopied } as const;
    const broken = served.failure && reasons.failure + served.failure;
    const silent = state.with(this.#chain, acceptor);
    // If nothing was written, this is equivalent to the request still being in flight.
    if (state[index] !== before[index] || broken)
      emit(silent, this.#createLabel({ ...choice, isAnswered: false }), broken);
    if (general < 0 || served.response === undefined) return;
    const response = this.#acceptors.responseAt(served.response);
    const move = this.#generals.stepOnResponse(state[general] as number, pendingRequest, served.response, response);
    this.#emitStep(state, general, move, { ...choice, isAnswered: true }, emit);
  }

  #emitStep(state: SearchState, general: number, move: Move, choice: Choice, emit: Emit<SearchState>): void {
    // A client's result is checked even if the client's next state is pruned.
    if (this.#generals.at(move.to).isPruned && !move.events.some(({ kind }) => kind === "returned")) {
      this.prunedCount++;
      return;
    }
    const next = [...state];
    next[general] = move.to;
    next[this.#chain] = none;
    next[this.#historyIndex] = this.#histories.extend(state[this.#historyIndex] as number, general, move);
    if (move.isDecided) this.#markRequestsLate(next, general);
    if (move.sent.length > 0) next.push(...move.sent);
    sortFrom(next, this.#counts.pending);
    emit(next, this.#createLabel(choice), move.failure && reasons.failure + move.failure);
  }

  /** Marks a client's earlier requests as late, so that their responses are ignored. */
  #markRequestsLate(state: number[], general: number): void {
    for (let index = this.#counts.pending; index < state.length; index++) {
      const request = this.#requests.at(state[index] as number);
      if (request.general === general) state[index] = request.late;
    }
  }
}

/** Sorts the end of a short list in place. */
function sortFrom(numbers: number[], first: number): void {
  for (let end = first + 1; end < numbers.length; end++) {
    const number = numbers[end] as number;
    let index = end;
    for (; index > first && (numbers[index - 1] as number) > number; index--)
      numbers[index] = numbers[index - 1] as number;
    numbers[index] = number;
  }
}
