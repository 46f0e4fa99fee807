import type { SessionAnswer, SessionFailure, SessionHeader, SessionOperation } from "@quorate/protos/contract";
import type { Kind } from "../failure.ts";

/** Why a call of a session has no answer. */
export type Unanswered =
  /** The request may have left, or the node refused it. */
  | { readonly kind: "refused"; readonly error: SessionFailure }
  /** The request certainly never left. */
  | { readonly kind: "unsent" }
  | { readonly kind: "late" }
  /** It was given up; `sent` tells whether it may have left. */
  | { readonly kind: "stopped"; readonly sent: boolean }
  /** The node has no sessions. */
  | { readonly kind: "unsupported" };

/** One operation on its way through a session, which keeps its books here. It ends by one of the two methods. */
export abstract class SessionCall {
  readonly operation: SessionOperation;
  readonly kind: Kind;
  /** Set if the session that was given the call was full and passed it on. */
  movedTo: { stop(call: SessionCall): void } | undefined;
  id = 0;
  beganAt = 0;
  deadline = 0;
  /** Whether it was handed to the stream. */
  sent = false;
  /** Whether nobody waits for it any more. */
  over = false;

  constructor(operation: SessionOperation, kind: Kind) {
    this.operation = operation;
    this.kind = kind;
  }

  abstract answered(answer: SessionAnswer, header: SessionHeader | null): void;
  abstract failed(why: Unanswered): void;
}

/** The bytes of an operation that may be many. */
export function sizeOf(operation: SessionOperation): number {
  switch (operation.kind) {
    case "put":
    case "compareAndSet":
      return operation.key.length + operation.value.length;
    case "execute":
      return operation.inputJson.length;
    case "get":
    case "delete":
    case "readState":
    case "deleteState":
    case "list":
    case "listStates":
      return 0;
    case "txn":
      return [...operation.success, ...operation.failure].reduce((sum, one) => sum + (one ? sizeOf(one) : 0), 0);
  }
}
