import type { ConfigurationHistory, Configuration } from "@quorate/membership";
import { type Answer as Heard, type Ballot, type Quorum, type StoreId, compareBallots, isQuorum } from "@quorate/synod";
import type { Core } from "./core.ts";
import type { ModelResponse, ModelRequest } from "./request.ts";

/** The state that an agent can observe when it takes a step. */
export interface View {
  readonly core: Core;
  /** The stores, by index. */
  readonly stores: readonly StoreId[];
  /** Returns the responses to a request, each with the index of the store that sent it. */
  readonly responsesTo: (question: number) => readonly { readonly place: number; readonly answer: ModelResponse }[];
  /** Every configuration history that some store has adopted. */
  readonly histories: readonly ConfigurationHistory[];
  /** The highest ballot chosen in the data register so far. An operation that starts now must be ordered after it. */
  readonly highest: Ballot | undefined;
  /** Interns a request and returns its number. */
  readonly internRequest: (question: ModelRequest) => number;
  readonly question: (number: number) => ModelRequest;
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

/** Returns the counters that are still available in an epoch. A process skips some when it sees a higher ballot. */
export function remainingCounters(counters: Counters, last: LastCounter, epoch: number): readonly number[] {
  return (counters[epoch] ?? []).filter((counter) => last.epoch !== epoch || counter > last.counter);
}

/**
 * Whether an agent has counters in this epoch or a later one. If not, it does not matter whether it reaches the epoch.
 */
export function hasCountersFrom(counters: Counters, epoch: number): boolean {
  return Object.keys(counters).some((each) => Number(each) >= epoch);
}

/** The state common to all agents: every request sent, and those whose responses are still awaited. */
export interface RequestState {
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
  readonly broken?: string;
  /** A request that these stores process in the step that sends it, and that no other store ever receives. */
  readonly taken?: { readonly question: number; readonly places: readonly number[] };
}

/** Returns the agent after it sends a request. From then on it waits only for that request and those in `beside`. */
export function withRequest<Agent extends RequestState>(
  agent: Agent,
  question: number,
  beside: readonly number[] = [],
): Agent {
  const sent = agent.sent.includes(question) ? agent.sent : [...agent.sent, question].toSorted((a, b) => a - b);
  return { ...agent, sent, open: [...beside, question] };
}

/** Returns every minimal quorum, as store indexes. */
function smallestQuorums(view: View, quorum: Quorum): readonly (readonly number[])[] {
  let sets: (readonly number[])[] = [[]];
  for (const place of storeIndexesOf(view, quorum)) sets = [...sets, ...sets.map((set) => [...set, place])];
  const isEnough = (set: readonly number[]): boolean =>
    isQuorum(
      quorum,
      view.stores.filter((_, place) => set.includes(place)),
    );
  return sets.filter((set) => isEnough(set) && !set.some((place) => isEnough(set.filter((each) => each !== place))));
}

/**
 * Returns the steps that send a request. Normally it stays in the network forever. With `atOnce`, a minimal quorum
 * processes it in the same step and no other store ever does, which omits interleaved responses and late duplicates.
 */
export function sendSteps<Agent extends RequestState>(
  agent: Agent,
  { question, quorum, atOnce }: { readonly question: number; readonly quorum: Quorum; readonly atOnce: boolean },
  label: string,
  view: View,
): readonly AgentStep<Agent>[] {
  if (!atOnce) return [{ agent: withRequest(agent, question, agent.open), label }];
  return smallestQuorums(view, quorum).map((places) => ({
    agent: { ...agent, open: [...agent.open, question] },
    label: `${label}, and ${places.map((place) => view.stores[place]).join(", ")} take it`,
    taken: { question, places },
  }));
}

/** Returns every set of responses that the agent may receive, with at most one per store. */
export function possibleResponseSets<Kind extends ModelResponse["kind"]>(
  view: View,
  question: number,
  kind: Kind,
): readonly (readonly Heard<Extract<ModelResponse, { readonly kind: Kind }>>[])[] {
  let sets: (readonly Heard<Extract<ModelResponse, { readonly kind: Kind }>>[])[] = [[]];
  const given = view.responsesTo(question).filter(({ answer }) => answer.kind === kind);
  for (const [place, from] of view.stores.entries()) {
    const own = given.filter((each) => each.place === place);
    const more = own.flatMap(({ answer }) =>
      sets.map((set) => [...set, { from, reply: answer as Extract<ModelResponse, { readonly kind: Kind }> }]),
    );
    sets = [...sets, ...more];
  }
  return sets.filter((set) => set.length > 0);
}

/** Returns the indexes of the stores that can be part of a quorum. */
export function storeIndexesOf(view: View, { groups }: Quorum): readonly number[] {
  return view.stores.flatMap((store, place) => (groups.some((group) => group.includes(store)) ? [place] : []));
}

/** Returns the last configuration of a history. */
export function currentConfiguration(chain: ConfigurationHistory): Configuration {
  const last = chain.at(-1);
  if (last === undefined) throw new Error("an agent of a model starts in a cluster");
  return last.configuration;
}

/** Whether a round of this ballot, whose operations begin now, begins after a higher one was chosen. */
export function isStale({ highest }: View, ballot: Ballot): boolean {
  return highest !== undefined && compareBallots(ballot, highest) < 0;
}
