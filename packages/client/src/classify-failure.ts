import { unknownOutcomeAdvice } from "@quorate/primitives";
import type { SessionFailure } from "@quorate/protos/contract";
import type { Json } from "@quorate/machine";
import { QuorateError, type MachineRefusal, type Outcome, createError } from "./error.ts";
import { status, statusName } from "./status.ts";

/** Whether an operation can change data. A read is always safe to retry. */
export type OperationKind = "read" | "write";

/** The classification of a failed call: whether to retry the operation, and how to treat the endpoint. */
export interface FailureClassification {
  readonly error: QuorateError;
  readonly shouldRetry: boolean;
  /**
   * `failed`: avoid the endpoint for a while. `dropped`: avoid it until it serves again. `foreign`: it belongs to another
   * cluster. `fine`: keep using it.
   */
  readonly endpoint: "fine" | "failed" | "dropped" | "foreign";
  /** Whether to back off before retrying, even on another endpoint. */
  readonly pause: boolean;
  /** Whether the error came from the node, as opposed to a broken connection. */
  readonly fromServer: boolean;
}

/** Reasons for which a retry on another endpoint, or later, may succeed. */
const retryableReasons: ReadonlySet<string> = new Set([
  "NO_QUORUM",
  "NOT_READY",
  "DRAINING",
  "NOT_A_MEMBER",
  "MACHINE_OUTDATED",
  "BALLOT_CONFLICT",
  "OVERLOADED",
  "STALE_EPOCH",
]);
const outOfServiceReasons: ReadonlySet<string> = new Set(["DRAINING", "NOT_A_MEMBER"]);
const contentionReasons: ReadonlySet<string> = new Set(["BALLOT_CONFLICT", "OVERLOADED"]);

/** These errors are the same on every node and may be shown to end users, so their messages omit the endpoint. */
const userFacingReasons: ReadonlySet<string> = new Set(["REJECTED_BY_TRANSITION", "INVALID_ARGUMENT"]);

/** Status codes that indicate a broken connection or a stopping server when they carry no reason. */
const transientCodes: ReadonlySet<number> = new Set([
  status.CANCELLED,
  status.UNKNOWN,
  status.DEADLINE_EXCEEDED,
  status.ABORTED,
  status.INTERNAL,
  status.UNAVAILABLE,
]);

/** Status codes with which a server or proxy rejects a call before running it. */
const rejectedBeforeRunCodes: ReadonlySet<number> = new Set([
  status.UNIMPLEMENTED,
  status.UNAUTHENTICATED,
  status.PERMISSION_DENIED,
]);

/** Whether the node lacks a state machine that another node may have. An error that an idempotency record holds is final. */
export function isMachineMissing({ reason, outcome, metadata }: QuorateError): boolean {
  return reason === "UNKNOWN_MACHINE" && outcome === "not-applied" && metadata["recorded"] !== "true";
}

/**
 * Classifies a call that was sent and failed. A write is retried only if it is known not to have been applied (R16).
 */
export function classifyFailure(error: SessionFailure, kind: OperationKind, url: string): FailureClassification {
  const { reason, message, metadata } = error;
  if (reason === "") return classifyTransportFailure(error, kind, url);
  // A membership change reports this reason without `expected`, about the new node.
  if (reason === "CLUSTER_ID_MISMATCH" && "expected" in metadata) {
    const facts = { metadata: { ...metadata, endpoint: url }, cause: error };
    return classifyMismatch(createError(reason, `${message} (from ${url})`, facts));
  }
  // A read changes nothing, even if the outcome of its consensus round is unknown.
  const outcome: Outcome = kind === "read" ? "not-applied" : parseOutcome(error.outcome);
  const transient = retryableReasons.has(reason) || (kind === "read" && reason === "OUTCOME_UNKNOWN");
  const shouldRetry = outcome === "not-applied" && transient;
  const source = ` (from ${url}${outcome === "unknown" ? "; the outcome is unknown" : ""})`;
  return {
    error: new QuorateError(userFacingReasons.has(reason) ? message : `${message}${source}`, {
      reason,
      outcome,
      retryable: shouldRetry,
      code: error.code,
      metadata,
      refusal: reason === "REJECTED_BY_TRANSITION" ? parseRejection(metadata) : undefined,
      cause: error,
    }),
    shouldRetry,
    endpoint: outOfServiceReasons.has(reason)
      ? "dropped"
      : transient && !contentionReasons.has(reason)
        ? "failed"
        : "fine",
    pause: contentionReasons.has(reason),
    fromServer: true,
  };
}

/** Classifies the error that a node of another cluster has applied nothing. Another endpoint may serve the call. */
export function classifyMismatch(error: QuorateError): FailureClassification {
  return { error, shouldRetry: true, endpoint: "foreign", pause: false, fromServer: true };
}

function parseRejection({ code, details }: Readonly<Record<string, string>>): MachineRefusal | undefined {
  if (code === undefined) return undefined;
  return { code, details: details === undefined ? undefined : parseJsonOrText(details) };
}

function parseJsonOrText(text: string): Json {
  try {
    return JSON.parse(text) as Json;
  } catch {
    return text;
  }
}

/** Whether the error came from the node, as opposed to a broken connection. */
export function isFromServer(error: SessionFailure): boolean {
  return error.reason !== "" || !transientCodes.has(error.code);
}

/**
 * Classifies a failure without quorate's trailers, which comes from a broken connection, a proxy or the gRPC library.
 */
function classifyTransportFailure(error: SessionFailure, kind: OperationKind, url: string): FailureClassification {
  const transient = transientCodes.has(error.code);
  const name = statusName(error.code);
  const certain = kind === "read" || rejectedBeforeRunCodes.has(error.code);
  const shouldRetry = kind === "read" && transient;
  const reason = name === "DEADLINE_EXCEEDED" ? "DEADLINE" : certain ? name : "OUTCOME_UNKNOWN";
  const shown = reason === name ? "" : `${name} `;
  const advice = certain
    ? error.code === status.UNIMPLEMENTED
      ? "; check that this is a quorate node, and that it runs the release of the client"
      : ""
    : `; the request may have been sent, so the outcome is unknown: ${unknownOutcomeAdvice}`;
  return {
    error: new QuorateError(`${error.message} (${shown}from ${url}${advice})`, {
      reason,
      outcome: certain ? "not-applied" : "unknown",
      retryable: shouldRetry,
      code: error.code,
      cause: error,
    }),
    shouldRetry,
    endpoint: transient ? "failed" : "fine",
    pause: false,
    fromServer: isFromServer(error),
  };
}

function parseOutcome(text: string): Outcome {
  return text === "applied" || text === "not-applied" ? text : "unknown";
}
