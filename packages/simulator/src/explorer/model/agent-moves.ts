import { type StoreId, formatBallot } from "@quorate/synod";
import { Interner } from "../interner.ts";
import { type AgentStep, type View, currentConfiguration, storeIndexesOf } from "./agent.ts";
import { type Agent, keyOfAgent, stepsOfAgent } from "./agents.ts";
import { type Proposal, proposalOf } from "./chosen.ts";
import type { StoreState } from "./store-state.ts";
import type { Core } from "./core.ts";
import { type ModelRequest, keyOfRequest } from "./request.ts";

/** The result of one step of an agent. */
export interface AgentMove extends Omit<AgentStep<Agent>, "agent"> {
  readonly next: number;
}

/** A request that an agent sent, and whether the agent still waits for responses. */
export interface SentRequest {
  readonly requestId: number;
  readonly isOpen: boolean;
  readonly places: readonly number[];
}

/** The part of a model state that an agent's steps depend on. */
interface Observable extends Pick<View, "highest"> {
  readonly storeStates: readonly StoreState[];
}

/**
 * Interns the agents (the processes that send requests) of a model and their requests, and memoizes each agent's steps.
 */
export class AgentMoves {
  readonly #core: Core;
  readonly #stores: readonly StoreId[];
  readonly #agents: readonly Interner<Agent>[];
  readonly #requests = new Interner<ModelRequest>(keyOfRequest);
  readonly #owners: number[] = [];
  readonly #possibleSteps = new Map<string, readonly AgentMove[]>();
  readonly #sentRequests: (readonly SentRequest[] | undefined)[][] = [];
  readonly #sentProposals: (readonly Proposal[] | undefined)[][] = [];

  constructor(core: Core, stores: readonly StoreId[], count: number) {
    this.#core = core;
    this.#stores = stores;
    this.#agents = Array.from({ length: count }, () => new Interner<Agent>(keyOfAgent));
  }

  /** Returns the interned states of the agent with this index. */
  statesOf(index: number): Interner<Agent> {
    const found = this.#agents[index];
    if (found === undefined) throw new Error(`a model has no agent ${index}`);
    return found;
  }

  lookupRequest(number: number): ModelRequest {
    return this.#requests.lookup(number);
  }

  /** Interns a request. `owner` is the index of the agent that sent it, or -1 for none. */
  internRequest(owner: number, request: ModelRequest): number {
    const number = this.#requests.intern(request);
    this.#owners[number] ??= owner;
    return number;
  }

  senderOf(requestId: number): number {
    return this.#owners[requestId] ?? -1;
  }

  /** Returns every request that the agent has sent. */
  sentRequests(index: number, number: number): readonly SentRequest[] {
    return ((this.#sentRequests[index] ??= [])[number] ??= this.#listSentRequests(this.statesOf(index).lookup(number)));
  }

  /** Returns the accept requests for the data register that the agent has sent. */
  sentProposals(index: number, number: number): readonly Proposal[] {
    return ((this.#sentProposals[index] ??= [])[number] ??= this.statesOf(index)
      .lookup(number)
      .sent.flatMap((requestId) => proposalOf(requestId, this.lookupRequest(requestId)) ?? []));
  }

  /** Returns an agent's steps. `viewKey` is the cache key for the view that `buildView` returns. */
  possibleSteps(index: number, number: number, viewKey: string, buildView: () => Observable): readonly AgentMove[] {
    return this.#possibleSteps.getOrInsertComputed(`${index}/${number}/${viewKey}`, () =>
      this.#computeSteps(index, number, buildView()),
    );
  }

  #computeSteps(index: number, number: number, { storeStates, highest }: Observable): readonly AgentMove[] {
    const histories = new Map(storeStates.map(({ durable }) => [durable.state.history.length, durable.state.history]));
    const view: View = {
      core: this.#core,
      stores: this.#stores,
      responsesTo: (requestId) =>
        storeStates.flatMap(({ responses }, storeIndex) =>
          responses.flatMap((given) =>
            given.requestId === requestId && given.response !== undefined
              ? [{ storeIndex, response: given.response }]
              : [],
          ),
        ),
      histories: [...histories.values()],
      highest,
      internRequest: (attempt, history, body, { to, round } = {}) => {
        const configuration = currentConfiguration(history);
        const places = storeIndexesOf(view, to ?? this.#core.dataQuorum(configuration));
        return this.internRequest(index, { attempt, configuration, places, body, round });
      },
      request: (id) => this.lookupRequest(id),
    };
    const before = this.statesOf(index).lookup(number);
    const moves = new Map<string, AgentMove>();
    for (const { agent, ...step } of stepsOfAgent(before, view)) {
      const { label, read, broken, taken } = step;
      const next = this.statesOf(index).intern(agent);
      // Different sets of responses may lead to the same step.
      const name = `${next}/${read === undefined ? "" : label}/${broken}/${taken?.places.join()}`;
      if (moves.has(name) || (next === number && broken === undefined && taken === undefined)) continue;
      moves.set(name, { ...step, next, broken: broken ?? this.#findBallotReuse(agent) });
    }
    return [...moves.values()];
  }

  #listSentRequests(agent: Agent): readonly SentRequest[] {
    return agent.sent.map((requestId) => ({
      requestId,
      isOpen: agent.open.includes(requestId),
      places: this.lookupRequest(requestId).places,
    }));
  }

  /** Checks that a ballot never carries two values (R15). */
  #findBallotReuse(agent: Agent): string | undefined {
    const accepts = agent.sent.flatMap((number) => {
      const { body } = this.lookupRequest(number);
      return body.kind === "accept" ? [body] : [];
    });
    const values = new Map<string, string>();
    const again = accepts.some(
      ({ key, ballot, value }) => values.getOrInsert(`${key} ${formatBallot(ballot)}`, String(value)) !== String(value),
    );
    return again ? "one ballot carries two values" : undefined;
  }
}
