// Unknown options are ignored with a warning, unless ignoring one would give a wrong result (R28).

/** Matches the unknown options that a call must reject. The names are in lower case, without `-` and `_`. */
export type Significant = readonly { test(name: string): boolean }[];

// Patterns for related option names, including misspellings and the names that comparable stores use.
const condition = /^(if|unless|expect|prev(value|rev|exist|index)|dryrun|(revision|epoch|absent|cas|nx|xx)$)/;
const expiry = /^(ttl|lease|expir|(ex|px)$)/;
const idempotency = /^idempot/;

/** The unknown options that each kind of call rejects instead of ignoring. */
export const significant: Readonly<
  Record<"all" | "write" | "delete" | "expiry" | "condition" | "selection", Significant>
> = {
  all: [/^/],
  write: [condition, expiry, idempotency],
  delete: [condition, idempotency],
  expiry: [expiry, idempotency],
  condition: [condition, idempotency],
  // For calls that select data, any unknown name could be meant as a filter, except the write options that a shared
  // options object may carry.
  selection: [{ test: (name) => ![condition, expiry, idempotency].some((family) => family.test(name)) }],
};

/**
 * Checks the properties of `options` that are not in `names`. Returns an error message for one that `rejected` matches,
 * and warns of the others. Undefined properties count as absent.
 */
export function findOptionsProblem(
  options: unknown,
  names: readonly string[],
  rejected: Significant,
): string | undefined {
  if (options === undefined) return undefined;
  // A signal or a promise passed in place of the options has no enumerable names, and would pass for an empty object.
  const type = Object.prototype.toString.call(options).slice("[object ".length, -1);
  if (type !== "Object" && type !== "Module") {
    const problem = `options must be an object, got ${typeof options === "object" ? type : typeof options}`;
    // A string may be meant as a revision or lease ID, so calls that reject any unknown option reject it too. A number
    // is usually the index that `Array.map` passes, so only calls that reject all unknown options reject it.
    if (rejected === significant.all || (typeof options === "string" && rejected.length > 0)) return problem;
    // After a value, a number can only be meant as its TTL.
    if (typeof options === "number" && names.includes("lease")) return problem;
    warnOnce(`${problem}; the argument is ignored`);
    return undefined;
  }
  for (const name in options as object) {
    if (names.includes(name) || (options as Readonly<Record<string, unknown>>)[name] === undefined) continue;
    const valid = names.length === 0 ? "this call takes no options" : `valid options are ${names.join(", ")}`;
    const normalized = name.toLowerCase().replaceAll(/[-_]/g, "");
    if (rejected.some((family) => family.test(normalized))) return `unknown option ${name}; ${valid}`;
    // A read is safe to repeat without this option, and the runner rejects it for a write that cannot honour it.
    if (name === "idempotencyKey") continue;
    const shown = name.slice(0, 64);
    warnOnce(`unknown option ${shown} is ignored; ${valid}`, shown);
  }
  return undefined;
}

/** Option names can come from a program's input, so the number of warnings is bounded. */
const warningsMax = 100;
const warned = new Set<string>();

/** Emits a process warning, unless this process has emitted one about the same subject. */
export function warnOnce(message: string, subject: string = message): void {
  if (warned.size >= warningsMax || warned.has(subject)) return;
  warned.add(subject);
  process.emitWarning(message, "QuorateWarning");
}
