import type { QuorateError } from "@quorate/client";

/** Checks the name instead of the class, because the client is loaded only when it is used. */
export function isQuorateError(error: unknown): error is QuorateError {
  return error instanceof Error && error.name === "QuorateError";
}

/** Whether the message of a failed connection attempt reports a TLS problem. */
export function isTlsErrorMessage(message: string): boolean {
  return /certificate|\bTLS\b/.test(message);
}
