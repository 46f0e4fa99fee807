import { type Change, PendingDecision } from "@quorate/replica";
import type { WorkSpan } from "../../store/base/tracing.ts";
import type { Step } from "./job.ts";
import type { TransitionResult } from "./transition-result.ts";

// Carries the trace of a request through the messages and effects that its transitions create.

/** Adds the W3C `traceparent` that the step's messages and effects store. */
export function withTrace(step: Step, trace: string | undefined): Step {
  if (trace === undefined) return step;
  const [transition, input = null, now = null, seed = null, by = null, effect = null, , alarm = null] = step;
  return [transition, input, now, seed, by, effect, null, alarm, trace];
}

/** The `traceparent` of a step, if it is traced. */
export function traceOf(step: Step): string | undefined {
  return step[8];
}

/** Ends a span when the transition has first been evaluated. The commit is not included, because many traces share it. */
export function endingSpan(change: Change<TransitionResult>, span: WorkSpan | undefined): Change<TransitionResult> {
  if (span === undefined) return change;
  return (current) => {
    const decision = change(current);
    if (decision instanceof PendingDecision) return decision;
    span.end(decision.output.kind === "rejected" ? decision.output.message : undefined);
    return decision;
  };
}
