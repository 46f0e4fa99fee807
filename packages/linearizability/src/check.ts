import { checkOptions } from "@quorate/primitives";
import { splitHistory } from "./history.ts";
import type { Model } from "./model.ts";
import type { Operation } from "./operation.ts";
import { toSearchEntry, buildSchedule } from "./search/schedule.ts";
import { findLinearization } from "./search/search.ts";
import { buildViolation } from "./violation.ts";
import type { Verdict } from "./verdict.ts";

/** Options for {@link checkHistory}. */
export interface CheckOptions {
  /**
   * The maximum number of model steps per object, which bounds time and memory. A sequential operation needs one step;
   * concurrent and unknown operations need more. Beyond the limit, the verdict is "undecided".
   */
  readonly statesMax: number;
}

/**
 * Checks whether a history is linearizable: whether each object's operations have a total order that the model allows
 * and that respects real time. An operation with an unknown outcome may take effect at any time after its call, or
 * never.
 *
 * Objects are checked in the order of their first operation, until the first violation. Throws a TypeError if the
 * history is malformed or `statesMax` is not a positive integer.
 */
export function checkHistory<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  options: CheckOptions,
): Verdict<State, Input, Output> {
  checkOptions(options, { statesMax: true });
  const { statesMax } = options;
  if (!Number.isSafeInteger(statesMax) || statesMax < 1) {
    throw new TypeError(`statesMax must be a positive integer, got ${statesMax}`);
  }
  const objects = splitHistory(model, operations);
  let undecided: Verdict<State, Input, Output> | undefined;
  let steps = 0;
  let count = 0;
  for (const [key, own] of objects) {
    const schedule = buildSchedule(model, own.map(toSearchEntry));
    const result = findLinearization(model, schedule, statesMax);
    if (result.kind === "dead-end") return buildViolation(model, key, schedule, result, statesMax);
    if (result.kind === "exhausted")
      undecided ??= {
        kind: "undecided",
        key,
        reason: explainUndecided(key, own.length, statesMax),
        steps: result.steps,
      };
    steps += result.steps;
    count += own.length;
  }
  return undecided ?? { kind: "linearizable", operations: count, objects: objects.size, steps };
}

function explainUndecided(key: string | undefined, count: number, statesMax: number): string {
  const object = key === undefined ? "" : ` on ${JSON.stringify(key)}`;
  return `checking the ${count} operations${object} needs more than ${statesMax} states; raise statesMax or reduce concurrency`;
}
