import { prefixDeletionAdvice, withoutOutcome } from "@quorate/primitives";
import { services } from "@quorate/protos/calls";
import { QuorateError, withMessage } from "./error.ts";
import { parseUint64 } from "./input/integer.ts";
import { invalidArgument, requireBooleans, requireOptions, requireText, typeName } from "./input/validate.ts";
import type { CallOptions, Runner } from "./operations/runner.ts";

/** The options of `deletePrefix`. `timeoutMs` applies to each page of keys. */
export interface DeletePrefixOptions extends CallOptions {
  /** Confirms that an empty prefix should delete every key. */
  readonly all?: boolean | undefined;
  /** Called after each page with the number of keys that have been deleted so far. */
  readonly onProgress?: ((deleted: number) => void) | undefined;
}

/** Implements `Client.deletePrefix`. */
export async function deletePrefix(
  runner: Runner,
  prefix: string,
  given: DeletePrefixOptions = {},
): Promise<{ readonly deleted: number }> {
  requireOptions(given, { all: true, onProgress: true });
  const { all = false, onProgress = () => {}, ...options } = given;
  requireBooleans({ all });
  if (prefix !== "") requireText("prefix", prefix);
  if (typeof onProgress !== "function")
    throw invalidArgument(`onProgress must be a function, got ${typeName(onProgress)}`);
  for (let [deleted, after] = [0, ""]; ;) {
    // A page with an unknown outcome is not repeated, because that attempt could later delete a key that was written again.
    const page = await runner
      .runUnary("deletion", "write", services.KV.DeletePrefix, { prefix, all, after }, options)
      .catch((error: unknown) => {
        throw afterDeleting(deleted, error);
      });
    [deleted, after] = [deleted + parseUint64(page.deleted), page.next];
    onProgress(deleted);
    if (after === "") return { deleted };
  }
}

/** Once a key is deleted, neither "applied" nor "not-applied" is true of all keys. */
function afterDeleting(count: number, error: unknown): unknown {
  if (!(error instanceof QuorateError)) return error;
  const { reason, code, metadata } = error;
  const message = `${withoutOutcome(error.message)}; ${prefixDeletionAdvice}`;
  const deleted = count + Number(metadata["deleted"] ?? 0);
  if (deleted === 0) return error.outcome === "unknown" ? withMessage(error, message) : error;
  return new QuorateError(`failed after deleting at least ${deleted} keys: ${message}`, {
    reason,
    code,
    outcome: "unknown",
    retryable: false,
    metadata: { ...metadata, deleted: String(deleted) },
    cause: error,
  });
}
