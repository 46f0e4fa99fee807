import { failure } from "./error.ts";

const callOptions: readonly string[] = ["timeoutMs", "signal"];

/** Rejects an option that the operation would otherwise ignore. Options that are undefined count as absent. */
export function requireKnownOptions(operation: string, options: object, known: readonly string[] = callOptions): void {
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined || known.includes(name)) continue;
    throw failure("INVALID_ARGUMENT", `${operation} has no option ${name}; its options are ${known.join(", ")}`);
  }
}
