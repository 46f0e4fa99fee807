import { majority } from "@quorate/synod";
import {
  type Engine,
  type EngineClient,
  type EnginePromise,
  type EngineScope,
  checkScope,
  checkStepResult,
  checkString,
  parseIsAccepted,
  parsePromise,
} from "./engine-scope.ts";
import type { Emit, System } from "./system.ts";

interface Sent {
  readonly client: number;
  readonly ballot: number;
  /** The proposed value of an accept request; undefined for a prepare request. */
  readonly value: string | undefined;
}

interface Cell<Slot> {
  readonly slot: Slot;
  /** The acceptor's response to each client's current request. */
  readonly answers: readonly (EnginePromise | "accepted" | undefined)[];
}

/** A state of an engine under exploration. */
export interface EngineState<Slot> {
  readonly cells: readonly Cell<Slot>[];
  /** For each client, the number of ballots used and its current request. */
  readonly clients: readonly { readonly used: number; readonly asks: Sent | undefined }[];
  /**
   * Every request ever sent. Requests are never removed, so each may arrive at any acceptor late, repeatedly or never.
   */
  readonly sent: readonly Sent[];
  readonly acknowledged: readonly string[];
}

/**
 * Builds a system with every execution of an engine in which messages are lost, delayed, duplicated or reordered and
 * clients give up at any time. Acceptors are interchangeable. Throws a TypeError if the scope is invalid. Exploring the
 * system throws a TypeError if a step mutates its slot or returns a malformed result.
 */
export function engineSystem<Slot>(scope: EngineScope<Slot>): System<EngineState<Slot>> {
  const { engine, acceptors, clients, invariant } = scope;
  checkScope(scope);
  const blank: Cell<Slot> = {
    slot: parseSlot<Slot>(JSON.stringify(engine.blank)),
    answers: clients.map(() => undefined),
  };
  const initial: EngineState<Slot> = {
    cells: Array.from({ length: acceptors }, () => blank),
    clients: clients.map(() => ({ used: 0, asks: undefined })),
    sent: [],
    acknowledged: [],
  };
  return {
    initial: [initial],
    expand: (state, emit) => {
      emitDeliveries(scope, state, emit);
      for (const [index, client] of clients.entries()) emitClientSteps(state, index, client, emit);
    },
    key: ({ cells, ...rest }) => {
      const names = cells.map((cell) => JSON.stringify(cell)).toSorted();
      return `${names.join("\n")}\n${JSON.stringify({ ...rest, sent: rest.sent.map((each) => JSON.stringify(each)).toSorted() })}`;
    },
    invariant: ({ cells, acknowledged }) => {
      const problem = invariant({ slots: cells.map(({ slot }) => slot), acknowledged });
      return problem === undefined ? undefined : checkString(problem, "the invariant");
    },
  };
}

/** Emits the delivery of every request ever sent to every acceptor. */
function emitDeliveries<Slot>(
  { engine, clients }: EngineScope<Slot>,
  state: EngineState<Slot>,
  emit: Emit<EngineState<Slot>>,
) {
  const texts = state.cells.map(({ slot }) => JSON.stringify(slot));
  for (const request of state.sent) {
    for (const [acceptorIndex, cell] of state.cells.entries()) {
      const text = texts[acceptorIndex] ?? "";
      const { slot, response } = applyRequest(engine, text, request);
      const asks = state.clients[request.client]?.asks;
      const isAwaited = asks !== undefined && asks.ballot === request.ballot && asks.value === request.value;
      // Only the first response counts. A rejection is equivalent to no response.
      const isFirstResponse = isAwaited && response !== undefined && cell.answers[request.client] === undefined;
      const answers = isFirstResponse ? cell.answers.with(request.client, response) : cell.answers;
      if (!isFirstResponse && slot === text) continue;
      const cells = state.cells.with(acceptorIndex, {
        slot: slot === text ? cell.slot : parseSlot<Slot>(slot),
        answers,
      });
      const what = `${request.value === undefined ? "prepare" : "accept"} ${request.ballot}`;
      const verb = response === undefined ? "refuses" : response === "accepted" ? "accepts" : "promises";
      const value = request.value === undefined ? "" : ` "${request.value}"`;
      emit(
        { ...state, cells },
        () => `acceptor ${acceptorIndex + 1} ${verb}: ${what}${value} of ${clients[request.client]?.name}`,
      );
    }
  }
}

/** Applies a request to an acceptor, and serializes its slot before and after. */
function applyRequest<Slot>(
  engine: Engine<Slot>,
  text: string,
  { ballot, value }: Sent,
): { readonly slot: string; readonly response: EnginePromise | "accepted" | undefined } {
  // Pass a copy, so that a step that mutates its slot affects neither other states nor the caller's initial slot.
  const given = parseSlot<Slot>(text);
  if (value === undefined) {
    const step = checkStepResult(engine.prepare(given, ballot), "prepare", given, text);
    return { slot: JSON.stringify(step.slot), response: parsePromise(step) };
  }
  const step = checkStepResult(engine.accept(given, ballot, value), "accept", given, text);
  return { slot: JSON.stringify(step.slot), response: parseIsAccepted(step) ? "accepted" : undefined };
}

function parseSlot<Slot>(text: string): Slot {
  return JSON.parse(text) as Slot;
}

function emitClientSteps<Slot>(
  state: EngineState<Slot>,
  index: number,
  client: EngineClient,
  emit: Emit<EngineState<Slot>>,
): void {
  const { used, asks } = state.clients[index] ?? { used: 0, asks: undefined };
  const ballot = client.ballots[used];
  if (ballot !== undefined) {
    const next = withRequest(state, index, used + 1, { client: index, ballot, value: undefined });
    emit(next, `${client.name} sends prepare ${ballot}`);
  }
  if (asks === undefined) return;
  const answers = state.cells.flatMap(({ answers }) => answers[index] ?? []);
  const needed = majority(state.cells.length);
  if (answers.length < needed) return;
  if (asks.value !== undefined) {
    const acknowledged = [...state.acknowledged, asks.value];
    emit(
      { ...withRequest(state, index, used, undefined), acknowledged },
      `${client.name} is told that "${asks.value}" is written`,
    );
    return;
  }
  // The client may receive any majority of the responses, and each may yield a different highest value.
  // Sorted by ballot, each promise from position `needed` onward has the highest ballot in at least one majority.
  const promises = answers.filter((each) => each !== "accepted").toSorted((a, b) => a.ballot - b.ballot);
  for (const value of new Set(promises.slice(needed - 1).map((promise) => promise.value))) {
    const changed = checkString(client.change(value, asks.ballot), `change of client ${client.name}`);
    const proposal = { client: index, ballot: asks.ballot, value: changed };
    const label = `${client.name} finds "${value}" and sends accept ${asks.ballot} "${proposal.value}"`;
    emit(withRequest(state, index, used, proposal), label);
  }
}

/** Sets the client's current request and discards responses to the previous one. */
function withRequest<Slot>(
  state: EngineState<Slot>,
  index: number,
  used: number,
  asks: Sent | undefined,
): EngineState<Slot> {
  const cells = state.cells.map((cell) => ({ ...cell, answers: cell.answers.with(index, undefined) }));
  const sent = asks === undefined ? state.sent : [...state.sent, asks];
  return { ...state, cells, sent, clients: state.clients.with(index, { used, asks }) };
}
