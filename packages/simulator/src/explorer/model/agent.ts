import type { ConfigurationHistory, Configuration } from "@quorate/membership";
import { type Answer, type Ballot, type Quorum, type StoreId, compareBallots, isQuorum } from "@quorate/synod";
import { subsetsOf } from "../../collections.ts";
import type { Core } from "./core.ts";
import type { ModelRequest, ModelRequestBody, ModelResponse, Round } from "./request.ts";
import { describeConfiguration } from "./text.ts";

/** The state that an agent can observe when it takes a step. */
export interface View {
  readonly core: Core;
  /** The stores, by index. */
  readonly stores: readonly StoreId[];
  /** Returns the responses to a request, each with the index of the store that sent it. */
  readonly responsesTo: (
    requestId: number,
  ) => readonly { readonly storeIndex: number; readonly response: ModelResponse }[];
  /** Every configuration history that some store has adopted. */
  readonly histories: readonly ConfigurationHistory[];
  /** The highest ballot chosen in the data register so far. An operation that starts now must be ordered after it. */
  readonly highest: Ballot | undefined;
  /** Interns a request and returns its ID. By default, it is addressed to the stores of the data quorum. */
  readonly internRequest: (
    attempt: string,
    history: ConfigurationHistory,
    body: ModelRequestBody,
    options?: { readonly to?: Quorum; readonly round?: Round },
  ) => number;
  readonly request: (id: number) => ModelRequest;
}

/**
 * The ballot counters that an agent may use in each epoch, in increasing order. It starts nothing in an epoch without
 * counters.
 */
export type Counters = Readonly<Record<number, readonly number[]>>;

/** The last ballot counter that an agent used, and its epoch. */
export interface LastCounter {
  readonly epoch: number;
  readonly counter: number;
}

export const noCounter: LastCounter = { epoch: 0, counter: 0 };

/** Returns the counters that are still available in an epoch. A process skips some when it sees a higher ballot. */
export function remainingCounters(counters: Counters, last: LastCounter, epoch: number): readonly number[] {
  return (counters[epoch] ?? []).filter((counter) => last.epoch !== epoch || counter > last.counter);
}

/** The state common to all agents. `sent` has every request sent, and `open` those that still await responses. */
export interface AgentState {
  readonly plan: { readonly name: string };
  readonly history: ConfigurationHistory;
  readonly sent: readonly number[];
  readonly open: readonly number[];
}

/** The result of a read, to be checked against the chosen values. */
export interface ReadResult {
  /** The highest ballot that was chosen when the read began. */
  readonly since: Ballot | undefined;
  /** The ballot of the value returned; undefined for absence. */
  readonly accepted: Ballot | undefined;
}

/** One possible step of an agent. */
export interface AgentStep<Agent> {
  readonly agent: Agent;
  readonly label: string;
  readonly read?: ReadResult;
  readonly broken?: string | undefined;
  /** A request that these stores process in the step that sends it, and that no other store ever receives. */
  readonly taken?: { readonly requestId: number; readonly places: readonly number[] };
}

/** Returns the agent after it sends a request. From then on it waits only for that request and those in `beside`. */
export function withRequest<Agent extends AgentState>(
  agent: Agent,
  requestId: number,
  beside: readonly number[] = [],
): Agent {
  const sent = agent.sent.includes(requestId) ? agent.sent : [...agent.sent, requestId].toSorted((a, b) => a - b);
  return { ...agent, sent, open: [...beside, requestId] };
}

/** Returns every minimal quorum, as store indexes. */
function smallestQuorums(view: View, quorum: Quorum): readonly (readonly number[])[] {
  const formsQuorum = (set: readonly number[]): boolean => isQuorum(quorum, storesAt(view, set));
  return subsetsOf(storeIndexesOf(view, quorum)).filter(
    (set) => formsQuorum(set) && !set.some((storeIndex) => formsQuorum(set.filter((each) => each !== storeIndex))),
  );
}

/**
 * Returns the steps that send a request. Normally it stays in the network forever. With `atOnce`, a minimal quorum
 * processes it in the same step and no other store ever does, which omits interleaved responses and late duplicates.
 */
export function stepsToSend<Agent extends AgentState>(
  agent: Agent,
  { requestId, quorum, atOnce }: { readonly requestId: number; readonly quorum: Quorum; readonly atOnce: boolean },
  label: string,
  view: View,
): readonly AgentStep<Agent>[] {
  if (!atOnce) return [{ agent: withRequest(agent, requestId, agent.open), label }];
  return smallestQuorums(view, quorum).map((places) => ({
    agent: { ...agent, open: [...agent.open, requestId] },
    label: `${label}, and ${storesAt(view, places).join(", ")} take it`,
    taken: { requestId, places },
  }));
}

/** Returns every set of responses that the agent may receive, with at most one per store. */
export function possibleResponseSets<Kind extends ModelResponse["kind"]>(
  view: View,
  requestId: number,
  kind: Kind,
): readonly (readonly Answer<Extract<ModelResponse, { readonly kind: Kind }>>[])[] {
  let sets: (readonly Answer<Extract<ModelResponse, { readonly kind: Kind }>>[])[] = [[]];
  const given = view.responsesTo(requestId).filter(({ response }) => response.kind === kind);
  for (const [storeIndex, from] of view.stores.entries()) {
    const own = given.filter((each) => each.storeIndex === storeIndex);
    const more = own.flatMap(({ response }) =>
      sets.map((set) => [...set, { from, reply: response as Extract<ModelResponse, { readonly kind: Kind }> }]),
    );
    sets = [...sets, ...more];
  }
  return sets.filter((set) => set.length > 0);
}

/** Returns the result of a prepare for each set of responses with which it succeeds. */
export function successfulPrepares(
  view: View,
  requestId: number,
  quorum: Quorum,
): readonly Won<"prepareVerdict">["found"][] {
  const verdicts = possibleResponseSets(view, requestId, "promised").map((set) =>
    view.core.prepareVerdict(quorum, set),
  );
  return verdicts.filter((verdict) => verdict.kind === "won").map(({ found }) => found);
}

/** Returns the verdict on an accept, once for each set of responses with which it succeeds. */
export function successfulAccepts(view: View, requestId: number, quorum: Quorum): readonly Won<"acceptVerdict">[] {
  const verdicts = possibleResponseSets(view, requestId, "accepted").map((set) => view.core.acceptVerdict(quorum, set));
  return verdicts.filter((verdict) => verdict.kind === "won");
}

type Won<Name extends "prepareVerdict" | "acceptVerdict"> = Extract<ReturnType<Core[Name]>, { readonly kind: "won" }>;

/** Returns a step for each longer history that a store has adopted, unless `adopt` returns undefined for it. */
export function adoptionSteps<Agent extends AgentState>(
  agent: Agent,
  { histories }: View,
  adopt: (history: ConfigurationHistory) => Agent | undefined,
): readonly AgentStep<Agent>[] {
  return histories.flatMap((history) => {
    const after = history.length > agent.history.length ? adopt(history) : undefined;
    if (after === undefined) return [];
    const label = `${agent.plan.name} adopts ${describeConfiguration(currentConfiguration(history))}`;
    return [{ agent: after, label }];
  });
}

/**
 * Adopts a longer configuration history, which ends the current round with an unknown outcome. An agent without ballot
 * counters for that epoch or a later one need not adopt it.
 */
export function roundEndingAdoptionSteps<Agent extends RoundState>(
  agent: Agent,
  view: View,
): readonly AgentStep<Agent>[] {
  const lastEpoch = Math.max(...Object.keys(agent.plan.counters).map(Number));
  return adoptionSteps(agent, view, (history) =>
    currentConfiguration(history).epoch > lastEpoch
      ? undefined
      : { ...agent, history, phase: { kind: "idle" }, open: [] },
  );
}

type RoundState = AgentState & { readonly plan: { readonly counters: Counters }; readonly phase: object };

/** Returns the stores with these indexes. */
export function storesAt({ stores }: View, indexes: readonly number[]): readonly StoreId[] {
  return indexes.map((index) => stores[index] as StoreId);
}

/** Returns the indexes of the stores that can be part of a quorum. */
export function storeIndexesOf({ stores }: Pick<View, "stores">, { groups }: Quorum): readonly number[] {
  return stores.flatMap((store, storeIndex) => (groups.some((group) => group.includes(store)) ? [storeIndex] : []));
}

/** Returns the last configuration of a history. */
export function currentConfiguration(history: ConfigurationHistory): Configuration {
  const last = history.at(-1);
  if (last === undefined) throw new Error("an agent of a model starts in a cluster");
  return last.configuration;
}

/** Whether a higher ballot is already chosen, so that a round that starts now with `ballot` is stale. */
export function isStale({ highest }: View, ballot: Ballot): boolean {
  return highest !== undefined && compareBallots(ballot, highest) < 0;
}
