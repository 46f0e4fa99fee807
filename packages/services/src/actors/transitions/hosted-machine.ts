import { type Change, PendingDecision } from "@quorate/replica";
import type { WorkSpan } from "../../store/base/tracing.ts";
import type { KvContext } from "../../store/kv/kv.ts";
import type { CheckedText, MachineFacts, Step } from "./job.ts";
import type { StoredCheck } from "./stored-check.ts";
import type { RunnerRejection, RunnerResult, Start, TransitionResult } from "./transition-result.ts";

/** What a transition needs from its node to store messages and effects, or to delete its instance. */
export interface TransitionHost extends Pick<KvContext, "replica" | "random" | "valueBytesMax"> {
  readonly machines: Machines;
  /** Whether machines without the option `history` keep one. */
  readonly recordsHistory?: boolean | undefined;
  /** Set while the transition may exceed the limits on pending work, to resolve a deadlock. */
  readonly mayOverfill?: boolean | undefined;
}

/** A state machine as the services use it. A machine runner implements this interface. */
export interface HostedMachine extends MachineFacts {
  /**
   * Validates the name and input of a transition before anything is sent or stored. `inputVersion` is set if the input is
   * written for an earlier version of the machine, and must be migrated.
   */
  check(id: string, transition: string, input: unknown, inputVersion?: number): Promise<CheckedText | RunnerRejection>;
  /** The transition as a change of the instance's register. The input must be the one that `check` returned. */
  change(id: string, step: Step, host?: TransitionHost): Change<TransitionResult>;
  /** Whether `change` also accepts a step from `withUncheckedInput`, which saves the round trip of `check`. */
  readonly acceptsUncheckedInput?: true;
  /** Whether the transition may be forwarded to another node. */
  mayTravel(id: string, step: Step): boolean;
  /** The change for a transition that another node forwarded; undefined to decline it. */
  forwardedChange(id: string, step: Step, host?: TransitionHost): Change<TransitionResult> | undefined;
  /** Migrates a state that an earlier machine version wrote. With `check`, it also runs the machine's checker. */
  migrated(id: string, start: Start, check?: StoredCheck): Promise<RunnerResult | undefined>;
  /** Why the process that runs this machine cannot start; undefined if it can. */
  failure?(): string | undefined;
}

/** The machines a node runs, by name. */
export type Machines = ReadonlyMap<string, HostedMachine>;

// Carries the trace of a request through the messages and effects that its transitions create.

/** Adds the W3C `traceparent` that the step's messages and effects store. */
export function withTrace(step: Step, trace: string | undefined): Step {
  return trace === undefined ? step : Object.assign([], step, { 8: trace });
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
