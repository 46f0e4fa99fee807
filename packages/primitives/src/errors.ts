/** Returns the message of anything that was thrown. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Wraps anything that was thrown in an `Error`, unless it is one. */
export function toError(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error));
}
