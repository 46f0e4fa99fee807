import type { Position, Program, SourceLine, Thread, Value } from "../language/index.ts";

/** The two source texts on the page: the replication engine, and the state machine with the clients' program. */
export interface Texts {
  readonly engine: string;
  readonly machine: string;
}

/** The initial configuration of a run. */
export interface Scenario {
  readonly texts: Texts;
  /** The number of generals (clients, each with its own proposer), from 1 to 3. */
  readonly generals: number;
  /** The number of acceptors, from 3 to 5. */
  readonly acceptors: number;
}

/** An action chosen by the user or by a search. Processes are identified by index, and messages by id. */
export type Action =
  | { readonly kind: "start" | "step" | "give-up"; readonly general: number }
  | { readonly kind: "deliver" | "lose" | "duplicate"; readonly message: number }
  /** Moves a message right before another one in the list of those in flight, or to its end. */
  | { readonly kind: "move"; readonly message: number; readonly before: number | undefined }
  | { readonly kind: "crash-general" | "restart-general"; readonly general: number }
  | { readonly kind: "crash-acceptor"; readonly acceptor: number }
  | { readonly kind: "restart-acceptor"; readonly acceptor: number; readonly disk: "kept" | "wiped" };

/** A request to an acceptor, or its response. */
export interface Message {
  readonly id: number;
  readonly kind: "request" | "answer";
  /** The function of the engine that serves the request: `promise` or `accept`. */
  readonly handler: string;
  /** The names of the sending and the receiving process. */
  readonly from: string;
  readonly to: string;
  readonly body: Value;
  /** The request's ballot, if any. A response has the ballot of its request. */
  readonly ballot: number | undefined;
  /** A short description of the request in the paper's terms: `prepare 100`, `adopt epoch 2`. */
  readonly about: string;
  /** Identifies the client's request. Responses to an earlier request never count for a later one. */
  readonly attempt: number;
  /** For a duplicate, the id of the original message. */
  readonly copyOf: number | undefined;
}

/** A runtime error and its position. */
export interface Failure {
  readonly message: string;
  readonly position: Position | undefined;
}

/** The request whose responses a client is waiting for. */
export interface PendingRequest {
  readonly attempt: number;
  readonly handler: string;
  readonly recipients: readonly string[];
  /** The program's quorum predicate over acceptor names. */
  readonly isQuorum: Value;
  readonly answers: readonly { readonly from: string; readonly body: Value; readonly isRefusal: boolean }[];
}

/** The state of a client process: `ready` can step, and `waiting` needs messages first. */
export type Phase = "idle" | "ready" | "waiting" | "ended" | "failed" | "crashed";

/** A general: one process that runs a client program and its own proposer. */
export interface General {
  readonly name: string;
  readonly phase: Phase;
  /** The proposer id, which changes at each start of the process. */
  readonly proposer: number;
  /** The proposer's in-memory state, which the engine source accesses as `self`. */
  readonly memory: Value;
  readonly thread: Thread | undefined;
  readonly pendingRequest: PendingRequest | undefined;
  /** What the last program returned, once it ended. */
  readonly result: Value;
  readonly failure: Failure | undefined;
  /** The number of requests issued. */
  readonly attempts: number;
  /** The pending operation, and the nesting depth of `execute` calls. */
  readonly open: { readonly operation: number; readonly depth: number } | undefined;
}

/** An acceptor and its disk. */
export interface Acceptor {
  readonly name: string;
  readonly isUp: boolean;
  /** The durable slots by key, which the engine source accesses as `disk`. */
  readonly disk: Value;
  /** The source lines executed by its last delivery, in order. */
  readonly ran: readonly SourceLine[];
  /** The error of the last handler, if it ended without a response. */
  readonly failure: Failure | undefined;
}

/** One call of `execute`, as its caller observed it. Timestamps count the actions of the run. */
export interface Operation {
  readonly general: number;
  readonly key: string;
  /** The transition: the name of a top-level function, or else a description of it. */
  readonly action: string;
  readonly actionValue: Value;
  readonly message: Value;
  readonly called: number;
  /** Undefined while the operation runs, and permanently if its caller crashed. */
  readonly returned: number | undefined;
  readonly result: Value;
}

/** The complete simulation state at one point of a run. It is immutable plain data. */
export interface World {
  readonly generals: readonly General[];
  readonly acceptors: readonly Acceptor[];
  /** Messages in flight, in the order of the list on the page. */
  readonly network: readonly Message[];
  readonly operations: readonly Operation[];
  readonly moment: number;
  readonly nextMessage: number;
  readonly nextProposer: number;
}

/** An event caused by an action, for the space-time diagram and the feed. Messages are referenced by id. */
export type WorldEvent =
  | { readonly kind: "sent"; readonly message: Message }
  | { readonly kind: "delivered"; readonly message: Message; readonly counted: boolean }
  | { readonly kind: "lost"; readonly message: Message; readonly why: "chosen" | "down" }
  | { readonly kind: "duplicated"; readonly message: Message; readonly copy: Message }
  | { readonly kind: "called" | "returned"; readonly general: number; readonly operation: number }
  | {
      readonly kind: "decided";
      readonly general: number;
      readonly handler: string;
      readonly names: readonly string[];
      /** Whether a quorum agreed, a quorum became impossible, or the request timed out. */
      readonly as: "quorum" | "refused" | "gave-up";
    }
  | { readonly kind: "wrote"; readonly process: string; readonly key: string; readonly slot: Value }
  | { readonly kind: "crashed" | "restarted"; readonly process: string; readonly disk?: "kept" | "wiped" }
  | { readonly kind: "started" | "ended"; readonly general: number }
  | { readonly kind: "failed"; readonly process: string; readonly message: string };

/** The state after an action and its events, or the reason why the action is not currently possible. */
export type ActionResult =
  | { readonly kind: "applied"; readonly world: World; readonly events: readonly WorldEvent[] }
  | { readonly kind: "impossible"; readonly why: string };

/** The immutable parts of a run: the scenario and its compiled program. */
export interface CompiledScenario {
  readonly scenario: Scenario;
  readonly program: Program;
  /** The acceptor names, as programs see them. */
  readonly acceptors: readonly string[];
}
