/** The maximum length of the result of {@link formatStack}. */
export const stackLengthMax = 4_000;

const errorsMax = 8;
const separator = "\nCaused by: ";

/**
 * Returns the stack trace of anything that was thrown, followed by those of its causes, including the members of an
 * `AggregateError`. Never throws.
 */
export function formatStack(thrown: unknown): string {
  const errors = new Set<unknown>();
  collectCauses(thrown, errors);
  // A wrapper may have taken over the trace of its cause.
  const traces = new Set([...errors].map(traceOf));
  // Each error gets an equal share, so that a long trace does not displace the root cause.
  const share = Math.floor(stackLengthMax / traces.size) - separator.length;
  return [...traces].map((trace) => shorten(trace, share).toWellFormed()).join(separator);
}

function collectCauses(error: unknown, found: Set<unknown>): void {
  if (found.size >= errorsMax || found.has(error)) return;
  found.add(error);
  const cause = attempt(() => (error as Error).cause);
  const members = attempt(() => {
    const { errors } = error as AggregateError;
    return Array.isArray(errors) ? Array.from({ length: errorsMax }, (_, index): unknown => errors[index]) : [];
  });
  for (const each of [cause, ...(members ?? [])]) if (each !== undefined && each !== null) collectCauses(each, found);
}

function traceOf(error: unknown): string {
  const stack: unknown = attempt(() => (error as Error).stack);
  if (typeof stack === "string" && stack !== "") return stack;
  const text = attempt(() => String(error));
  if (text !== undefined && text !== "[object Object]") return text;
  return attempt(() => JSON.stringify(error)) ?? "a value that cannot be converted to a string";
}

/** Truncates a trace. A long message is cut first, so that the innermost frames remain. */
function shorten(trace: string, lengthMax: number): string {
  if (trace.length <= lengthMax) return trace;
  const [framesAt, half] = [trace.indexOf("\n    at "), lengthMax >> 1];
  const text = framesAt > half ? `${trace.slice(0, half)}…${trace.slice(framesAt)}` : trace;
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 1)}…`;
}

/** Reading a thrown value runs its getters, which may throw. */
function attempt<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
