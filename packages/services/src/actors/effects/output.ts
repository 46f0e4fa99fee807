import { ServiceError } from "../../store/base/error.ts";
import type { FailureCause } from "../failures/content.ts";
import { isObject } from "../../store/base/parse-json.ts";

// Pure functions for the output of an effect handler that succeeded. Rejecting the output would let the attempt time
// out, and then the handler would run again or `onError` would be called. If it cannot be stored, the effect is
// therefore recorded as failed (R34).

/** The error code of an effect whose output cannot be stored. */
export const invalidOutputCode = "INVALID_OUTPUT";
const failureKey = "quorate.failure";

/** The JSON for `onDone`, or the cause of the failure to record instead. */
export interface Output {
  readonly output?: string | undefined;
  readonly cause?: FailureCause | undefined;
}

/** Reads an output with `parse`, which throws a ServiceError if it cannot be stored. */
export function parseOutput(parse: () => unknown): Output {
  let value: unknown;
  try {
    value = parse();
  } catch (error) {
    if (!(error instanceof ServiceError)) throw error;
    value = unstorableOutput(error);
  }
  const [first] = Array.isArray(value) && value.length === 1 ? (value as unknown[]) : [];
  const report = isObject(first) ? first[failureKey] : undefined;
  if (!isObject(report)) return { output: value === undefined ? undefined : JSON.stringify(value) };
  const stringOrEmpty = (field: unknown): string => (typeof field === "string" ? field : "");
  return {
    cause: { reason: "EFFECT_FAILED", code: stringOrEmpty(report["code"]), message: stringOrEmpty(report["message"]) },
  };
}

/** Returns the reserved output that replaces one that cannot be stored. */
export function unstorableOutput(error: Error): unknown {
  const message = `the handler succeeded, but its output cannot be stored: ${error.message}`;
  return [{ [failureKey]: { code: invalidOutputCode, message } }];
}
