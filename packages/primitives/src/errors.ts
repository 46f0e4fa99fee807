const causesMax = 8;
const causeDepthMax = 3;

/**
 * Returns the message of anything that was thrown. An error without one is described by its causes, as is the
 * `AggregateError` of a connection to a name with several addresses.
 */
export function messageOf(error: unknown): string {
  return describe(error, 0);
}

function describe(error: unknown, depth: number): string {
  // Under Jest, the errors of Node.js belong to another realm.
  if (!(error instanceof Error) && !Error.isError(error)) return String(error);
  const { message, errors, cause } = error as Error & { readonly errors?: unknown };
  if (message !== "" || depth === causeDepthMax) return message;
  const causes: readonly unknown[] = Array.isArray(errors) ? errors.slice(0, causesMax) : [cause ?? ""];
  return causes.map((each) => describe(each, depth + 1)).join("; ");
}

/** Wraps anything that was thrown in an `Error`, unless it is one. */
export function toError(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error));
}

/**
 * Makes `instanceof` accept the errors of every copy of an error class, since a program may have several copies of one
 * package installed. `id` must be unique to the class and stay the same in every release.
 */
export function brandError(errorClass: abstract new (...args: never[]) => Error, id: string): void {
  const brand = Symbol.for(id);
  Object.defineProperty(errorClass.prototype, brand, { value: true });
  Object.defineProperty(errorClass, Symbol.hasInstance, {
    configurable: true,
    value(this: unknown, value: unknown): boolean {
      // A subclass inherits this method, and must not accept every error of its base class.
      if (this !== errorClass) return Function.prototype[Symbol.hasInstance].call(this, value);
      return typeof value === "object" && value !== null && brand in value;
    },
  });
}

/** The end of an error with an unknown outcome, for a request that takes neither an idempotency key nor a revision. */
export const unsafeRetryAdvice =
  "the write may have been applied or may be applied later, so a retry can apply it twice";

/** The end of every other error about a write with an unknown outcome. A read cannot make a retry safe (R16). */
export const unknownOutcomeAdvice: string = `${unsafeRetryAdvice} unless both attempts carry the same idempotency key or expect the same revision of a key that they write`;

/** Replaces {@link unknownOutcomeAdvice} with {@link unsafeRetryAdvice}, for a caller that could not follow it. */
export function withoutRetryAdvice(message: string): string {
  return message.replace(unknownOutcomeAdvice, unsafeRetryAdvice);
}

/** Takes the place of {@link unknownOutcomeAdvice} for a prefix, which has neither an idempotency key nor a revision. */
export const prefixDeletionAdvice =
  "some keys may have been deleted or may be deleted later; repeat the deletion to finish it";

/** Removes from an error message what it says about the outcome, for a caller that knows more. */
export function withoutOutcome(message: string): string {
  return [`: ${unsafeRetryAdvice}`, `; ${unsafeRetryAdvice}`, `; ${prefixDeletionAdvice}`]
    .reduce((rest, advice) => rest.replace(advice, ""), withoutRetryAdvice(message))
    .replace(/; nothing was (?:applied|changed)| before anything was applied/, "");
}

/**
 * Returns a rejection handler for work that may fail, such as a task that is retried later. It ignores the errors of the
 * `expected` classes, and reports any other, which may be a failed assertion.
 */
export function ignoreExpected(
  expected: readonly (abstract new (...args: never[]) => Error)[],
  report: (error: Error) => void,
): (error: unknown) => undefined {
  return (error) => void (expected.some((errorClass) => error instanceof errorClass) || report(toError(error)));
}
