import { QuorateError } from "@quorate/client";
import { status } from "@grpc/grpc-js";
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
  return new QuorateError(replaceFlagsWithOptions(error.message), { ...facts, cause: error });
}
