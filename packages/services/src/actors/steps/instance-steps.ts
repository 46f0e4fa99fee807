import { withCaller } from "../../store/auth/context.ts";
import type { InstanceSteps } from "../../store/txn/instance-steps.ts";
import { type Plan, operationsOf } from "../../store/txn/plan.ts";
import { runAfterDueAlarms, throwIfAlarmsDue } from "../alarms/catch-up.ts";
import { registerOfInstance, requireMachine } from "../instances/execute.ts";
import type { MachineContext } from "../transitions/context.ts";
import { sheddingDiagnostics } from "../transitions/shed-diagnostics.ts";
import { visibleContent } from "../transitions/tag.ts";
import { planInstanceStep } from "./plan-step.ts";

/** Lets the store's transactions include instances. `actors` is a function, because the store is created first. */
export function createInstanceSteps(actors: () => Omit<MachineContext, "caller">): InstanceSteps {
  return {
    plan: (caller, step, isPreview, deadline) =>
      planInstanceStep(withCaller(actors(), caller), step, isPreview, deadline),
    registerOf: (machine, id) => registerOfInstance(requireMachine(actors(), machine), id),
    fingerprintOf: (machine) => actors().machines.get(machine)?.fingerprint,
    visible: visibleContent,
    // Due alarms fire first, so that a transaction that may write, or its preview, sees their effects (R76).
    runAttempts: (caller, plan, deadline, attempt) =>
      runAfterDueAlarms(withCaller(actors(), caller), deadline, (dueBy) =>
        attempt((contents) => throwIfAlarmsDue(contents, dueBy, (instance) => onlyDeletes(plan, instance))),
      ),
    commit: sheddingDiagnostics,
  };
}

function onlyDeletes(plan: Plan, instance: string): boolean {
  const changes = operationsOf(plan).filter(({ register, mayChange }) => mayChange && register === instance);
  return changes.length > 0 && changes.every(({ deletesInstance }) => deletesInstance);
}
