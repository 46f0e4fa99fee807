import { QuorateError } from "@quorate/client";
import { status } from "@grpc/grpc-js";
import { OperationError } from "@quorate/replica";
import { StoreError } from "@quorate/store-level";
import { StartRefusal } from "../base/start-refusal.ts";
import { UsageError } from "../start/settings/sources.ts";
import { replaceFlagsWithOptions } from "./options.ts";

/**
 * Converts a startup error for the caller of `open()`: a TypeError for invalid options, and a QuorateError if the port,
 * the data directory or the cluster prevents the start.
 */
export function toOpenError(error: unknown): unknown {
  if (error instanceof UsageError) return new TypeError(replaceFlagsWithOptions(error.message), { cause: error });
  const reason = error instanceof StartRefusal ? error.reason : error instanceof StoreError ? error.code : undefined;
  if (reason === undefined || !(error instanceof Error)) return error;
  const facts = { reason, outcome: "not-applied", retryable: false, code: status.FAILED_PRECONDITION } as const;
  const metadata = error.cause instanceof OperationError ? error.cause.metadata : {};
  return new QuorateError(replaceFlagsWithOptions(error.message), { ...facts, metadata, cause: error });
}

/** Converts the error that has stopped an open node, if it is one that would also prevent its start. */
export function toRunError(error: unknown): unknown {
  return error instanceof StartRefusal ? toOpenError(error) : error;
}

/** The error of `close({ leave: true })` for a node that has stopped as a member, with `cause` if it has failed. */
export function toLeaveError(name: string, cause: unknown): QuorateError {
  const stopped = `${name} had already stopped, and remains a member; open it again, or remove it through a voter`;
  const { reason, outcome, message } =
    cause instanceof OperationError
      ? cause
      : ({ reason: "CLIENT_CLOSED", outcome: "not-applied", message: stopped } as const);
  return new QuorateError(message, { reason, outcome, retryable: false, code: status.FAILED_PRECONDITION, cause });
}
