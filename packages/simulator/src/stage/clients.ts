import type { Model, Operation } from "@quorate/linearizability";
import { OperationError } from "@quorate/replica";
import { type ActorOptions, outcomeOf } from "../cluster.ts";
import { compareRevisions } from "../invariants/revisions-increase.ts";
import { runOperation } from "../operations.ts";
import { type CheckFailure, checkAgainstModel } from "../watching/history-check.ts";
import {
  type Content,
  type Input,
  type Output,
  applyOperation,
  describeInput,
  describeOutput,
} from "../watching/model.ts";
import type { SimNode } from "../world/node.ts";
import type { Command } from "./command.ts";
import { type Transfer, applyTransfer, runTransfer } from "./transfer.ts";

type ClientCommand = Extract<Command, { readonly kind: "operate" | "transfer" }>;

/** A client operation and its outcome, as seen by the client. */
export interface OperationView {
  readonly id: number;
  readonly node: string;
  /** The key, or `FROM → TO` for a transfer. */
  readonly key: string;
  /** A description of the request. */
  readonly asked: string;
  readonly state: "waiting" | "applied" | "refused" | "not-applied" | "unknown";
  /** The returned value or the error message. Empty while the operation is pending. */
  readonly answer: string;
}

/** The client timeout. An operation that times out may still be applied (R16). */
const timeoutMs = 5_000;

/** The clients of an interactive simulation. Records their history and checks linearizability after each operation. */
export class Clients {
  readonly #options: ActorOptions;
  readonly #operations: OperationView[] = [];
  readonly #history: Operation<ClientRequest, Output>[] = [];
  readonly #newest = new Map<string, string>();
  #timestamp = 0;

  constructor(options: ActorOptions) {
    this.#options = options;
  }

  get operations(): readonly OperationView[] {
    return [...this.#operations];
  }

  /** Starts an operation without waiting for it. The outcome is recorded when it arrives. */
  startOperation(node: SimNode, command: ClientCommand): void {
    const { trace } = this.#options;
    const input = requestOf(command);
    const id = this.#operations.length + 1;
    const call = this.#timestamp++;
    const client = `client ${id}`;
    const [key, asked] = [keysOf(input).join(" → "), describeRequest(input)];
    this.#operations.push({ id, node: node.name, key, asked, state: "waiting", answer: "" });
    // Other clients may see the effect of an operation before its own client gets the response.
    this.#history.push({ client, input, call, outcome: "unknown" });
    trace.note("call", client, call, () => `${asked} of ${key} through ${node.name}`);
    this.#send(node, input).then(
      (output) => {
        this.#history[id - 1] = { client, input, output, call, return: this.#timestamp++, outcome: "applied" };
        this.#recordOutcome(id, client, output.done ? "applied" : "refused", output.content ?? "absent");
      },
      (error: unknown) => {
        const outcome = outcomeOf(error);
        this.#history[id - 1] = { client, input, call, outcome };
        const detail = error instanceof OperationError ? error.message : "the node crashed";
        this.#recordOutcome(id, client, outcome, detail);
      },
    );
  }

  async #send(node: SimNode, request: ClientRequest): Promise<Output> {
    const { cluster, watch } = this.#options;
    if (request.kind === "transfer")
      return await cluster.call(node, (replica, nowMs) => runTransfer(replica, request, nowMs + timeoutMs));
    const { key } = request;
    const since = this.#newest.get(key);
    const { output, revision, content, isNew } = await cluster.call(node, (replica, nowMs) =>
      runOperation(replica, key, request, undefined, nowMs + timeoutMs),
    );
    watch.told({ key, revision, content, since, isNew });
    const newest = this.#newest.get(key);
    if (revision !== undefined && (newest === undefined || compareRevisions(revision, newest) > 0)) {
      this.#newest.set(key, revision);
    }
    return output;
  }

  #recordOutcome(id: number, client: string, state: OperationView["state"], answer: string): void {
    const { trace, watch } = this.#options;
    const operation = this.#operations[id - 1] as OperationView;
    this.#operations[id - 1] = { ...operation, state, answer };
    trace.note("return", client, id, () => `${operation.asked} of ${operation.key}: ${state}, ${answer}`);
    const failure = checkClientHistory(this.#history);
    if (failure === undefined) return;
    watch.reportViolation("every history is linearizable", "R8, R15, R16, R17", failure.detail);
  }
}

function requestOf(command: ClientCommand): ClientRequest {
  if (command.kind === "transfer") return command;
  const { operation, key, value } = command;
  switch (operation) {
    case "put":
      return { kind: "put", key, value };
    case "get":
      return { kind: "read", key };
    case "increment":
    case "delete":
      return { kind: operation, key };
  }
}

/** A client request: an operation on one key, or a transfer between two. */
export type ClientRequest = (Input & { readonly key: string }) | Transfer;

type State = ReadonlyMap<string, Content>;

/** Returns the keys that a request accesses. */
function keysOf(request: ClientRequest): readonly string[] {
  return request.kind === "transfer" ? [request.from, request.to] : [request.key];
}

/** Formats a request without its keys. */
function describeRequest(request: ClientRequest): string {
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
