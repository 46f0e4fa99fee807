import { type Change, type Current, type Decision, PendingDecision } from "../api/change.ts";
import type { Resolution, Transform } from "../api/transaction.ts";
import { sameBytes } from "../encoding/bytes.ts";
import { copyCurrent } from "../encoding/envelope.ts";
import { checkKeys } from "./resolution.ts";

/** The result of a transform, or the error that it threw. */
export type Transformed<Output> =
  { readonly kind: "made"; readonly output: Output } | { readonly kind: "threw"; readonly error: unknown };

/**
 * Turns a single-key transaction into an ordinary change, which needs no locks.
 *
 * The decision of an asynchronous transform is reused only for the exact input it was computed from. The revision alone
 * does not identify that input: a round may rebuild its batch at the same ballot, for example after an operation timed
 * out, and then gives the same revision to a different value (R15).
 */
export function transformToChange<Output>(key: string, transform: Transform<Output>): Change<Transformed<Output>> {
  let last: { readonly input: Current | undefined; readonly decision: Decision<Transformed<Output>> } | undefined;
  /**
   * Only one run is active at a time, because concurrent runs on different inputs could keep discarding each other's
   * results.
   */
  let running: PendingDecision<Transformed<Output>> | undefined;
  return (current) => {
    if (current instanceof PendingDecision) return current as PendingDecision<Transformed<Output>>;
    if (last !== undefined && isSameInput(last.input, current)) return last.decision;
    if (running !== undefined) return running;
    // Copy the input first, because the transform may modify the payload in place.
    const input = current && copyCurrent(current);
    const decision = runTransform(key, transform, current);
    if (!(decision instanceof Promise)) return decision;
    running = new PendingDecision(
      decision.then((ready) => {
        last = { input, decision: ready };
        running = undefined;
      }),
    );
    return running;
  };
}

/** Whether two contents are identical. A tentative revision alone does not prove that (R15). */
export function isSameInput(a: Current | undefined, b: Current | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  return a.revision === b.revision && a.version === b.version && a.tag === b.tag && sameBytes(a.payload, b.payload);
}

/** Returns the transform's output, or throws the error that it threw. */
export function unwrapTransformed<Output>(result: Transformed<Output>): Output {
  if (result.kind === "threw") throw result.error;
  return result.output;
}

function runTransform<Output>(
  key: string,
  transform: Transform<Output>,
  current: Current | undefined,
): Decision<Transformed<Output>> | Promise<Decision<Transformed<Output>>> {
  const errorDecision = (error: unknown) => ({ kind: "keep", output: { kind: "threw", error } }) as const;
  const toDecision = (resolution: Resolution<Output>): Decision<Transformed<Output>> => {
    checkKeys(resolution, [key]);
    const { writes, tags, output } = resolution;
    const done = { kind: "made", output } as const;
    if (!writes.has(key)) return { kind: "keep", output: done };
    const payload = writes.get(key);
    return payload === undefined
      ? { kind: "delete", output: done }
      : { kind: "write", payload, tag: tags?.get(key), output: done };
  };
  try {
    const resolution = transform(new Map([[key, current]]));
    return resolution instanceof Promise ? resolution.then(toDecision).catch(errorDecision) : toDecision(resolution);
  } catch (error) {
    return errorDecision(error);
  }
}
