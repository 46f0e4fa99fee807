/**
 * The deadline of every step whose speed is not under test, including the product's own timeouts. It only detects
 * hangs, so it is far longer than any step takes on an overloaded host.
 */
export const hangMs = 60_000;

const pollMinMs = 5;
const pollMaxMs = 150;

// Captured before a test can replace them with a virtual clock.
const { setTimeout, clearTimeout } = globalThis;
const now = performance.now.bind(performance);

/** A wait timed out. */
export class DeadlineError extends Error {
  constructor(what: string, afterMs: number) {
    super(`timed out after ${afterMs / 1_000} s waiting for ${what}`);
    this.name = "DeadlineError";
  }
}

/** Awaits a promise with a timeout. Rejects with a {@link DeadlineError} that names `what`. */
export async function withTimeout<Value>(what: string, afterMs: number, promise: Promise<Value>): Promise<Value> {
  const { promise: timeout, reject } = Promise.withResolvers<never>();
  const timer = setTimeout(() => reject(new DeadlineError(what, afterMs)), afterMs);
  try {
    return await Promise.race([promise, timeout]);
  } finally {
    clearTimeout(timer);
  }
}

type Pending = undefined | false;

/** Repeats `assert` until it does not throw, and resolves with its result. Rejects with its last error after {@link hangMs}. */
export function eventually<Result>(assert: () => Result | Promise<Result>): Promise<Result>;
/** Repeats `find` until it neither throws nor returns `undefined` or `false`. `withinMs` defaults to {@link hangMs}. */
export function eventually<Found>(
  what: string,
  find: () => Found | Pending | Promise<Found | Pending>,
  withinMs?: number,
): Promise<Found>;
export async function eventually(
  subject: string | (() => unknown),
  find?: () => unknown,
  withinMs: number = hangMs,
): Promise<unknown> {
  const [what, check] = typeof subject === "string" ? [subject, find] : ["an assertion to pass", subject];
  // Created here, so that its stack names the caller.
  const timeout = new DeadlineError(what, withinMs);
  const deadline = now() + withinMs;
  // Back off, because polling takes CPU time from the work being waited for.
  for (let pollMs = pollMinMs; now() < deadline; pollMs = Math.min(1.5 * pollMs, pollMaxMs)) {
    try {
      const result = await withTimeout(what, hangMs, Promise.resolve(check?.()));
      if (find === undefined || (result !== undefined && result !== false)) return result;
      timeout.cause = undefined;
    } catch (error) {
      timeout.cause = error;
    }
    await new Promise((resolve) => setTimeout(resolve, pollMs));
  }
  throw find === undefined ? timeout.cause : timeout;
}

/** Waits until a counter stops changing, as under backpressure. A stalled host can only end the wait early. */
export function settledValue(read: () => number): Promise<number> {
  return eventually("a counter to stop changing", async () => {
    const before = read();
    await new Promise((resolve) => setTimeout(resolve, pollMaxMs));
    return read() === before && before;
  });
}
