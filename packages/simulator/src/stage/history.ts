import type { Model, Operation } from "@quorate/linearizability";
import { type CheckFailure, checkAgainstModel } from "../watching/history-check.ts";
import {
  type Content,
  type Input,
  type Output,
  applyOperation,
  describeInput,
  describeOutput,
} from "../watching/model.ts";
import { type Transfer, applyTransfer } from "./transfer.ts";

/** A client request: an operation on one key, or a transfer between two. */
export type ClientRequest = (Input & { readonly key: string }) | Transfer;

type State = ReadonlyMap<string, Content>;

/** Returns the keys that a request accesses. */
export function keysOf(request: ClientRequest): readonly string[] {
  return request.kind === "transfer" ? [request.from, request.to] : [request.key];
}

/** Formats a request without its keys. */
export function describeRequest(request: ClientRequest): string {
  return request.kind === "transfer" ? `transfer ${request.amount}` : describeInput(request);
}

/**
 * Checks that a history is linearizable. The keys of all transfers form one object, so that a partly applied transfer is
 * a violation. Every other key is checked on its own, which is much faster.
 */
export function checkClientHistory(history: readonly Operation<ClientRequest, Output>[]): CheckFailure | undefined {
  const accounts = new Set(history.flatMap(({ input }) => (input.kind === "transfer" ? keysOf(input) : [])));
  const objectOf = (request: ClientRequest): string =>
    request.kind === "transfer" || accounts.has(request.key) ? [...accounts].join(", ") : request.key;
  return checkAgainstModel(
    storeModel,
    history.map((operation) => ({ ...operation, key: objectOf(operation.input) })),
  );
}

const storeModel: Model<State, ClientRequest, Output> = {
  name: "store",
  initial: new Map(),
  step: (state, request, output) => {
    const expected = applyRequest(state, request);
    const fits =
      output === undefined || (output.done === expected.output.done && output.content === expected.output.content);
    return fits ? [new Map([...state, ...expected.writes])] : [];
  },
  stateKey: (state) => JSON.stringify(presentEntries(state)),
  isReadOnly: ({ kind }, output) => kind === "read" || output?.done === false,
  describeOperation: (request, output) =>
    `${describeRequest(request)} of ${keysOf(request).join(", ")} → ${output === undefined ? "?" : describeOutput(output)}`,
  describeState: (state) => JSON.stringify(Object.fromEntries(presentEntries(state))),
};

function applyRequest(state: State, request: ClientRequest): { readonly writes: State; readonly output: Output } {
  if (request.kind === "transfer") return applyTransfer(request, (key) => state.get(key));
  const { content, output } = applyOperation(state.get(request.key), request);
  return { writes: new Map([[request.key, content]]), output };
}

function presentEntries(state: State): readonly (readonly [string, Content])[] {
  return [...state].filter(([, content]) => content !== undefined).toSorted(([a], [b]) => (a < b ? -1 : 1));
}
