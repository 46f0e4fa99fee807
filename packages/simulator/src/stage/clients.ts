import type { Operation } from "@quorate/linearizability";
import { OperationError } from "@quorate/replica";
import { runOperation } from "../operations.ts";
import { type ActorOptions, outcomeOf } from "../cluster.ts";
import { compareRevisions } from "../invariants/revisions-increase.ts";
import { checkKeyHistory } from "../watching/history-check.ts";
import { type Input, type Output, describeInput } from "../watching/model.ts";
import type { SimNode } from "../world/node.ts";
import type { Command } from "./command.ts";

type Operate = Extract<Command, { readonly kind: "operate" }>;

/** A client operation and its outcome, as seen by the client. */
export interface OperationView {
  readonly id: number;
  readonly node: string;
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
  readonly #history: Operation<Input, Output>[] = [];
  readonly #newest = new Map<string, string>();
  #timestamp = 0;

  constructor(options: ActorOptions) {
    this.#options = options;
  }

  get operations(): readonly OperationView[] {
    return [...this.#operations];
  }

  get count(): number {
    return this.#operations.length;
  }

  /** Starts an operation without waiting for it. The outcome is recorded when it arrives. */
  startOperation(node: SimNode, { key, operation, value }: Operate): void {
    const { cluster, trace, watch } = this.#options;
    const input = inputOf(operation, value);
    const id = this.#operations.length + 1;
    const call = this.#timestamp++;
    const since = this.#newest.get(key);
    const client = `client ${id}`;
    this.#operations.push({ id, node: node.name, key, asked: describeInput(input), state: "waiting", answer: "" });
    trace.note("call", client, call, () => `${describeInput(input)} of ${key} through ${node.name}`);
    cluster
      .call(node, (replica, nowMs) => runOperation(replica, key, input, undefined, nowMs + timeoutMs))
      .then(
        ({ output, revision, content, isNew }) => {
          this.#history.push({ client, key, input, output, call, return: this.#timestamp++, outcome: "applied" });
          watch.told({ key, revision, content, since, isNew });
          const newest = this.#newest.get(key);
          if (revision !== undefined && (newest === undefined || compareRevisions(revision, newest) > 0)) {
            this.#newest.set(key, revision);
          }
          this.#recordOutcome(id, client, output.done ? "applied" : "refused", output.content ?? "absent");
        },
        (error: unknown) => {
          const outcome = outcomeOf(error);
          this.#history.push({ client, key, input, call, outcome });
          const detail = error instanceof OperationError ? error.message : "the node crashed";
          this.#recordOutcome(id, client, outcome, detail);
        },
      );
  }

  #recordOutcome(id: number, client: string, state: OperationView["state"], answer: string): void {
    const { trace, watch } = this.#options;
    const operation = this.#operations[id - 1] as OperationView;
    this.#operations[id - 1] = { ...operation, state, answer };
    trace.note("return", client, id, () => `${operation.asked} of ${operation.key}: ${state}, ${answer}`);
    const failure = checkKeyHistory(this.#history);
    if (failure === undefined) return;
    watch.reportViolation("every history is linearizable", "R8, R15, R16, R17", failure.detail);
  }
}

function inputOf(operation: Operate["operation"], value: string): Input {
  switch (operation) {
    case "put":
      return { kind: "put", value };
    case "get":
      return { kind: "read" };
    case "increment":
    case "delete":
      return { kind: operation };
  }
}
