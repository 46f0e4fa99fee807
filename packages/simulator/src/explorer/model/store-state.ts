import type { Core } from "./core.ts";
import type { ModelResponse, ModelRequest } from "./request.ts";
import { type Store, dropPromiseOf, keyOfStore } from "./store.ts";
import { ballotLabel, keyOfBytes, keyOfRegister } from "./text.ts";

/** The response to the request with this number. `response` is undefined once it is no longer awaited. */
export interface SentResponse {
  readonly requestId: number;
  readonly response: ModelResponse | undefined;
  /** Whether this response acknowledges an accept. */
  readonly isVote: boolean;
}

/**
 * All state of one store: its data, its responses to open requests, and the accepts it acknowledged. Keeping these
 * together lets interchangeable stores be permuted.
 */
export interface StoreState {
  /** Stores of one kind are interchangeable. */
  readonly kind: number;
  readonly durable: Store;
  /** The in-memory state, which equals `durable` after a sync. */
  readonly memory: Store;
  /** Responses that must wait for the next sync (R18), oldest first. */
  readonly held: readonly SentResponse[];
  readonly responses: readonly SentResponse[];
  /** Acknowledged accepts that are not yet known to have reached a quorum. */
  readonly votes: readonly number[];
}

/** Returns a key that identifies a store state. */
export function keyOfStoreState({ kind, durable, memory, held, responses, votes }: StoreState): string {
  const stepped = memory === durable ? "" : `~${keyOfStore(memory)}~${held.map(keyOfSentResponse).join(";")}`;
  const given = responses.map(keyOfSentResponse).toSorted().join(";");
  return `${kind}|${keyOfStore(durable)}${stepped}|${given}|${votes.toSorted((a, b) => a - b).join(",")}`;
}

interface Delivery {
  readonly request: ModelRequest;
  readonly requestId: number;
  readonly isOpen: boolean;
}

/**
 * Delivers a request. With `syncs`, the store syncs and responds in the same step; otherwise those are separate steps.
 */
export function deliver(
  core: Core,
  state: StoreState,
  { request, requestId, isOpen }: Delivery,
  syncs: boolean,
): StoreState {
  const { store, answer: response } = core.stepStore(state.memory, request);
  const isChanged = keyOfStore(store) !== keyOfStore(state.memory);
  const isVote = response?.kind === "accepted";
  const given: SentResponse = { requestId, response: isOpen ? response : undefined, isVote };
  const sendsResponse = response !== undefined && (isOpen || isVote);
  // A store with unsynced writes delays every response, even to a request that writes nothing.
  if (syncs || (!isChanged && state.memory === state.durable)) {
    const after = isChanged ? { ...state, durable: store, memory: store } : state;
    return sendsResponse ? withSentResponses(after, [given]) : after;
  }
  const isHeld = state.held.some((each) => keyOfSentResponse(each) === keyOfSentResponse(given));
  if (!isChanged && (!sendsResponse || isHeld)) return state;
  return {
    ...state,
    memory: isChanged ? store : state.memory,
    held: sendsResponse ? [...state.held, given] : state.held,
  };
}

/** Makes the pending batch durable and sends the responses that waited for it. */
export function sync(state: StoreState): StoreState {
  if (state.memory === state.durable) return state;
  return withSentResponses({ ...state, durable: state.memory, held: [] }, state.held);
}

/** Crashes the process. Unsynced writes, which were never acknowledged, are lost. */
export function crash(state: StoreState): StoreState {
  return state.memory === state.durable ? state : { ...state, memory: state.durable, held: [] };
}

/** Removes a record that holds only a promise, and raises the store's promise floor to cover it. */
export function dropPromiseRecord(state: StoreState): StoreState {
  const memory = dropPromiseOf(state.memory);
  return memory === state.memory ? state : { ...state, memory, durable: memory };
}

/** Drops the responses to requests that are no longer open. */
export function pruneResponses(state: StoreState, isOpen: (requestId: number) => boolean): StoreState {
  const responses = state.responses.filter(({ requestId }) => isOpen(requestId));
  const held = state.held.flatMap((given) => {
    if (given.response === undefined || isOpen(given.requestId)) return [given];
    return given.isVote ? [{ ...given, response: undefined }] : [];
  });
  if (responses.length === state.responses.length && held.every((given, index) => given === state.held[index])) {
    return state;
  }
  return { ...state, responses, held };
}

/** Drops the votes for decided proposals. */
export function withoutVotes(state: StoreState, settled: readonly number[]): StoreState {
  const votes = state.votes.filter((requestId) => !settled.includes(requestId));
  return votes.length === state.votes.length ? state : { ...state, votes };
}

function withSentResponses(state: StoreState, given: readonly SentResponse[]): StoreState {
  let { responses, votes } = state;
  for (const each of given) {
    if (each.isVote && !votes.includes(each.requestId)) votes = [...votes, each.requestId];
    // The response to a duplicate of the request may differ, and the requester may receive either.
    const isKnown = responses.some((other) => keyOfSentResponse(other) === keyOfSentResponse(each));
    if (each.response !== undefined && !isKnown) responses = [...responses, each];
  }
  return responses === state.responses && votes === state.votes ? state : { ...state, responses, votes };
}

/** Returns a key that identifies a response. */
export function keyOfSentResponse({ requestId, response, isVote }: SentResponse): string {
  return `${requestId}${isVote ? "!" : ":"}${response === undefined ? "" : keyOfResponse(response)}`;
}

function keyOfResponse(response: ModelResponse): string {
  switch (response.kind) {
    case "promised":
      return `${ballotLabel(response.accepted)}${keyOfBytes(response.value)},${ballotLabel(response.floor)}`;
    case "accepted":
      return `${response.nextPromised}`;
    case "observed":
      return `${ballotLabel(response.accepted)}${keyOfBytes(response.value)}`;
    case "page":
      return keyOfRegister(response.record);
    case "adopted":
      return `${response.epoch}`;
    default:
      return response.kind;
  }
}
