import type { Core } from "./core.ts";
import type { ModelResponse, ModelRequest } from "./request.ts";
import { type Store, dropPromiseOf, keyOfStore } from "./store.ts";
import { ballotLabel, keyOfBytes, keyOfRegister } from "./text.ts";

/** The response to the request with this number. `answer` is undefined once it is no longer awaited. */
export interface SentResponse {
  readonly question: number;
  readonly answer: ModelResponse | undefined;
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
  readonly answers: readonly SentResponse[];
  /** Acknowledged accepts that are not yet known to have reached a quorum. */
  readonly votes: readonly number[];
}

/** Returns a key that identifies a store state. */
export function keyOfStoreState({ kind, durable, memory, held, answers, votes }: StoreState): string {
  const stepped = memory === durable ? "" : `~${keyOfStore(memory)}~${held.map(keyOfSentResponse).join(";")}`;
  const given = answers.map(keyOfSentResponse).toSorted().join(";");
  return `${kind}|${keyOfStore(durable)}${stepped}|${given}|${votes.toSorted((a, b) => a - b).join(",")}`;
}

/**
 * Delivers a request. With `syncs`, the store syncs and responds in the same step; otherwise those are separate steps.
 */
export function deliver(
  core: Core,
  column: StoreState,
  { question, number, isOpen }: { readonly question: ModelRequest; readonly number: number; readonly isOpen: boolean },
  syncs: boolean,
): StoreState {
  const { store, answer } = core.stepStore(column.memory, question);
  const isChanged = keyOfStore(store) !== keyOfStore(column.memory);
  const isVote = answer?.kind === "accepted";
  const given: SentResponse = { question: number, answer: isOpen ? answer : undefined, isVote };
  const sendsResponse = answer !== undefined && (isOpen || isVote);
  if (syncs) {
    const after = isChanged ? { ...column, durable: store, memory: store } : column;
    return sendsResponse ? withSentResponses(after, [given]) : after;
  }
  const isHeld = column.held.some((each) => keyOfSentResponse(each) === keyOfSentResponse(given));
  // A store with unsynced writes delays every response, even to a request that writes nothing.
  if (!isChanged && column.memory === column.durable)
    return sendsResponse ? withSentResponses(column, [given]) : column;
  if (!isChanged && (!sendsResponse || isHeld)) return column;
  return {
    ...column,
    memory: isChanged ? store : column.memory,
    held: sendsResponse ? [...column.held, given] : column.held,
  };
}

/** Makes the pending batch durable and sends the responses that waited for it. */
export function sync(column: StoreState): StoreState {
  return withSentResponses({ ...column, durable: column.memory, held: [] }, column.held);
}

/** Crashes the process. Unsynced writes, which were never acknowledged, are lost. */
export function crash(column: StoreState): StoreState {
  return { ...column, memory: column.durable, held: [] };
}

/** Folds a promise-only record into the floor. */
export function sweep(column: StoreState): StoreState {
  const memory = dropPromiseOf(column.memory);
  return memory === column.memory ? column : { ...column, memory, durable: memory };
}

/** Drops the responses to requests that are no longer open. */
export function pruneResponses(column: StoreState, isOpen: (question: number) => boolean): StoreState {
  const answers = column.answers.filter(({ question }) => isOpen(question));
  const held = column.held.flatMap((given) => {
    if (given.answer === undefined || isOpen(given.question)) return [given];
    return given.isVote ? [{ ...given, answer: undefined }] : [];
  });
  if (answers.length === column.answers.length && held.every((given, index) => given === column.held[index])) {
    return column;
  }
  return { ...column, answers, held };
}

/** Drops the votes for decided proposals. */
export function withoutVotes(column: StoreState, settled: readonly number[]): StoreState {
  const votes = column.votes.filter((question) => !settled.includes(question));
  return votes.length === column.votes.length ? column : { ...column, votes };
}

function withSentResponses(column: StoreState, given: readonly SentResponse[]): StoreState {
  let { answers, votes } = column;
  for (const each of given) {
    if (each.isVote && !votes.includes(each.question)) votes = [...votes, each.question];
    // The response to a duplicate of the request may differ, and the requester may receive either.
    const isKnown = answers.some((other) => keyOfSentResponse(other) === keyOfSentResponse(each));
    if (each.answer !== undefined && !isKnown) answers = [...answers, each];
  }
  return answers === column.answers && votes === column.votes ? column : { ...column, answers, votes };
}

/** Returns a key that identifies a response. */
export function keyOfSentResponse({ question, answer, isVote }: SentResponse): string {
  return `${question}${isVote ? "!" : ":"}${answer === undefined ? "" : keyOfResponse(answer)}`;
}

function keyOfResponse(answer: ModelResponse): string {
  switch (answer.kind) {
    case "promised":
      return `${ballotLabel(answer.accepted)}${keyOfBytes(answer.value)},${ballotLabel(answer.floor)}`;
    case "accepted":
      return `${answer.nextPromised}`;
    case "observed":
      return `${ballotLabel(answer.accepted)}${keyOfBytes(answer.value)}`;
    case "page":
      return keyOfRegister(answer.record);
    case "adopted":
      return `${answer.epoch}`;
    default:
      return answer.kind;
  }
}
