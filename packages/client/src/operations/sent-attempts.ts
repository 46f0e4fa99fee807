import { withoutOutcome } from "@quorate/primitives";
import type { CallResult } from "../connection/method.ts";
import { QuorateError, withMessage } from "../error.ts";
import { classifyFailure } from "../classify-failure.ts";
import { status } from "../status.ts";

/** Error reasons from which callers conclude that nothing changed, without checking the error's outcome. */
const machineReasons: ReadonlySet<string> = new Set(["REJECTED_BY_TRANSITION", "TRANSITION_FAILED"]);

/** Whether an attempt to write was sent, and the node did not rule out that it takes effect. */
export function mayTakeEffect(answer: CallResult<unknown>): boolean {
  if (answer.kind === "refused") return classifyFailure(answer.error, "write", "").error.outcome !== "not-applied";
  return wasSent(answer);
}

function wasSent(answer: CallResult<unknown>): boolean {
  return answer.kind === "stopped" ? answer.sent : answer.kind !== "unsent";
}

/**
 * Corrects the error of a call that may have left state behind, which `leftover` describes (R16). Such state expires, so
 * the call is as safe to retry as before.
 */
export function withUnknownOutcome(error: unknown, leftover: string): unknown {
  if (!(error instanceof QuorateError) || error.outcome !== "not-applied") return error;
  return withMessage(error, `${withoutOutcome(error.message)}; ${leftover}`, { outcome: "unknown" });
}

/**
 * The attempts of a write that is safe to retry. It is retried like a read, but an attempt that got no response may
 * still be applied, so the last attempt alone does not determine the outcome (R16).
 */
export class SentAttempts {
  private isSent = false;
  private isInDoubt = false;
  private readonly retryAdvice: string;

  /** `operation` is undefined for a unary call, which has no idempotency key. */
  constructor(operation: object | undefined) {
    const hasKey = operation !== undefined && "idempotencyKey" in operation;
    this.retryAdvice = hasKey ? "a retry is safe only with the same idempotency key" : "it is safe to retry";
  }

  /** Records the result of an attempt. */
  add(answer: CallResult<unknown>): void {
    this.isSent ||= wasSent(answer);
    this.isInDoubt ||= mayTakeEffect(answer);
  }

  /**
   * Returns the error to report to the caller: the one that ended the retries, adjusted for attempts that may have
   * been applied.
   */
  toFinalError(name: string, error: QuorateError): QuorateError {
    // A rejection that is recorded under the idempotency key is the result of every attempt.
    if (error.metadata["recorded"] === "true") return error;
    // A node that failed with a retryable error could not look up the idempotency key, so an earlier call with that key
    // may have been applied.
    if (!this.isInDoubt && !(this.isSent && error.retryable)) return error;
    const message = `the outcome of the ${name} is unknown: it was sent, and its last attempt ended with ${error.reason}; ${this.retryAdvice}`;
    const { reason, retryable, code, metadata } = machineReasons.has(error.reason)
      ? { reason: "OUTCOME_UNKNOWN", retryable: true, code: status.UNKNOWN, metadata: {} }
      : error;
    return new QuorateError(message, { reason, outcome: "unknown", retryable, code, metadata, cause: error });
  }
}
