import type { SessionAnswer, SessionFailure, SessionHeader, SessionOperation, TxnStep } from "@quorate/protos/contract";
import type { OperationKind } from "../classify-failure.ts";

/** The reason a session call has no response. */
export type CallFailure =
  /** The node returned an error, or the stream failed after the request may have been sent. */
  | { readonly kind: "refused"; readonly error: SessionFailure }
  /** The request was definitely not sent. */
  | { readonly kind: "unsent" }
  | { readonly kind: "late" }
  /** The call was cancelled; `sent` is true if the request may have been sent. */
  | { readonly kind: "stopped"; readonly sent: boolean }
  /** The node cannot serve a session. Nothing was applied. */
  | { readonly kind: "unsupported" };

/**
 * One pending operation of a session, with the session's bookkeeping. It ends with a call of `onResponse` or
 * `onFailure`.
 */
export abstract class SessionCall {
  readonly operation: SessionOperation;
  readonly kind: OperationKind;
  /** The session that took over the call because the original one was full. */
  movedTo: { stop(call: SessionCall): void } | undefined;
  id = 0;
  beganAt = 0;
  deadline = 0;
  /** How far a transfer on the connection may postpone `deadline`. */
  deadlineMax = 0;
  /** Whether the request was written to the stream. */
  sent = false;
  /** Whether the call has expired or was cancelled. */
  isAbandoned = false;

  constructor(operation: SessionOperation, kind: OperationKind) {
    this.operation = operation;
    this.kind = kind;
  }

  abstract onResponse(answer: SessionAnswer, header: SessionHeader | null): void;
  abstract onFailure(why: CallFailure): void;
}

/** A session call that reports its result to callbacks. */
export class CallbackCall extends SessionCall {
  readonly onResponse: SessionCall["onResponse"];
  readonly onFailure: SessionCall["onFailure"];

  constructor(operation: SessionOperation, kind: OperationKind, to: Pick<CallbackCall, "onResponse" | "onFailure">) {
    super(operation, kind);
    this.onResponse = to.onResponse;
    this.onFailure = to.onFailure;
  }
}

/** Whether the operation is a write that is safe to retry. */
export function isIdempotent(operation: SessionOperation): boolean {
  if (operation.kind === "completeEffect") return true;
  return (operation.kind === "txn" || operation.kind === "put") && operation.idempotencyKey !== undefined;
}

/** Returns the size in bytes of the potentially large fields of an operation. */
export function sizeOf(operation: SessionOperation | TxnStep): number {
  switch (operation.kind) {
    case "put":
    case "expiringPut":
    case "compareAndSet":
      return operation.key.length + operation.value.length;
    case "execute":
      return operation.inputJson.length;
    case "completeEffect":
      return operation.outputJson.length;
    case "pollEffects":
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
