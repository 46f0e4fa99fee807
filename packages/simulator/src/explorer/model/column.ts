import type { Core } from "./core.ts";
import type { Answer, Question } from "./question.ts";
import { type Store, dropPromiseOf, nameOfStore } from "./store.ts";
import { nameOfBallot, nameOfBytes, nameOfRegister } from "./text.ts";

/** The response to the request with this number. `answer` is undefined once it is no longer awaited. */
export interface Given {
  readonly question: number;
  readonly answer: Answer | undefined;
  /** Whether this response acknowledges an accept. */
  readonly isVote: boolean;
}

/**
 * All state of one store: its data, its responses to open requests, and the accepts it acknowledged. Keeping these
 * together lets interchangeable stores be permuted.
 */
export interface Column {
  /** Stores of one kind are interchangeable. */
  readonly kind: number;
  readonly durable: Store;
  /** The in-memory state, which equals `durable` after a sync. */
  readonly memory: Store;
  /** Responses that must wait for the next sync (R18), oldest first. */
  readonly held: readonly Given[];
  readonly answers: readonly Given[];
  /** Acknowledged accepts that are not yet known to have reached a quorum. */
  readonly votes: readonly number[];
}

/** Returns a key that identifies a store state. */
export function nameOfColumn({ kind, durable, memory, held, answers, votes }: Column): string {
  const stepped = memory === durable ? "" : `~${nameOfStore(memory)}~${held.map(nameOfGiven).join(";")}`;
  const given = answers.map(nameOfGiven).toSorted().join(";");
  return `${kind}|${nameOfStore(durable)}${stepped}|${given}|${votes.toSorted((a, b) => a - b).join(",")}`;
}

/**
 * Delivers a request. With `syncs`, the store syncs and responds in the same step; otherwise those are separate steps.
 */
export function deliver(
  core: Core,
  column: Column,
  { question, number, isOpen }: { readonly question: Question; readonly number: number; readonly isOpen: boolean },
  syncs: boolean,
): Column {
  const { store, answer } = core.stepStore(column.memory, question);
  const isChanged = nameOfStore(store) !== nameOfStore(column.memory);
  const isVote = answer?.kind === "accepted";
  const given: Given = { question: number, answer: isOpen ? answer : undefined, isVote };
  const isSaid = answer !== undefined && (isOpen || isVote);
  if (syncs) {
    const after = isChanged ? { ...column, durable: store, memory: store } : column;
    return isSaid ? told(after, [given]) : after;
  }
  const isHeld = column.held.some((each) => nameOfGiven(each) === nameOfGiven(given));
  // A store with unsynced writes delays every response, even to a request that writes nothing.
  if (!isChanged && column.memory === column.durable) return isSaid ? told(column, [given]) : column;
  if (!isChanged && (!isSaid || isHeld)) return column;
  return { ...column, memory: isChanged ? store : column.memory, held: isSaid ? [...column.held, given] : column.held };
}

/** Makes the pending batch durable and sends the responses that waited for it. */
export function sync(column: Column): Column {
  return told({ ...column, durable: column.memory, held: [] }, column.held);
}

/** Crashes the process. Unsynced writes, which were never acknowledged, are lost. */
export function crash(column: Column): Column {
  return { ...column, memory: column.durable, held: [] };
}

/** Folds a promise-only record into the floor. */
export function sweep(column: Column): Column {
  const memory = dropPromiseOf(column.memory);
  return memory === column.memory ? column : { ...column, memory, durable: memory };
}

/** Drops the responses to requests that are no longer open. */
export function prune(column: Column, isOpen: (question: number) => boolean): Column {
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
export function withoutVotes(column: Column, settled: readonly number[]): Column {
  const votes = column.votes.filter((question) => !settled.includes(question));
  return votes.length === column.votes.length ? column : { ...column, votes };
}

function told(column: Column, given: readonly Given[]): Column {
  let { answers, votes } = column;
  for (const each of given) {
    if (each.isVote && !votes.includes(each.question)) votes = [...votes, each.question];
    // The response to a duplicate of the request may differ, and the requester may receive either.
    const isKnown = answers.some((other) => nameOfGiven(other) === nameOfGiven(each));
    if (each.answer !== undefined && !isKnown) answers = [...answers, each];
  }
  return answers === column.answers && votes === column.votes ? column : { ...column, answers, votes };
}

/** Returns a key that identifies a response. */
export function nameOfGiven({ question, answer, isVote }: Given): string {
  return `${question}${isVote ? "!" : ":"}${answer === undefined ? "" : nameOfAnswer(answer)}`;
}

function nameOfAnswer(answer: Answer): string {
  switch (answer.kind) {
    case "promised":
      return `${nameOfBallot(answer.accepted)}${nameOfBytes(answer.value)},${nameOfBallot(answer.floor)}`;
    case "accepted":
      return `${answer.nextPromised}`;
    case "observed":
      return `${nameOfBallot(answer.accepted)}${nameOfBytes(answer.value)}`;
    case "page":
      return nameOfRegister(answer.record);
    case "adopted":
      return `${answer.epoch}`;
    default:
      return answer.kind;
  }
}
