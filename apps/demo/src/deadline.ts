/** A wait timed out. */
export class DeadlineError extends Error {
  constructor(what: string, afterMs: number) {
    super(`timed out after ${afterMs / 1_000} s waiting for ${what}`);
    this.name = "DeadlineError";
  }
}

/** Awaits a promise with a timeout. Rejects with a {@link DeadlineError} that names `what`. */
export async function withTimeout<Value>(what: string, afterMs: number, promise: Promise<Value>): Promise<Value> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new DeadlineError(what, afterMs)), afterMs);
  });
  try {
    return await Promise.race([promise, timeout]);
  } finally {
    clearTimeout(timer);
  }
}
