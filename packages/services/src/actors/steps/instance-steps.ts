import { type Moment, decodeState } from "@quorate/machine";
import { unreachable } from "@quorate/synod";
import { withCaller } from "../../store/auth/context.ts";
import { invalidArgument } from "../../store/base/error.ts";
import {
  type InstanceStep,
  type InstanceSteps,
  type Operation,
  type Plan,
  operationsOf,
  revisionAndVersionOf,
} from "../../store/txn/plan.ts";
import { checkUnconditional } from "../../store/txn/planning.ts";
import { type DueBy, runAfterDueAlarms, throwIfAlarmsDue } from "../alarms/catch-up.ts";
import { isDeletable } from "../instances/delete-state.ts";
import {
  type PreparedTransition,
  migratedPayload,
  parseInput,
  prepareTransition,
  registerOfInstance,
  requireMachine,
} from "../instances/execute.ts";
import type { MachineContext } from "../transitions/context.ts";
import type { HostedMachine } from "../transitions/hosted-machine.ts";
import { momentOf } from "../transitions/job.ts";
import { awaitDecision } from "../transitions/preview.ts";
import { sheddingDiagnostics } from "../transitions/shed-diagnostics.ts";
import { deletionWrite, parseTag, unlessStateless, visibleContent } from "../transitions/tag.ts";
import { toTransitionError } from "../transitions/transition-error.ts";

/** Lets the store's transactions include instances. `actors` is a function, because the store is created first. */
export function createInstanceSteps(actors: () => Omit<MachineContext, "caller">): InstanceSteps {
  return {
    plan: (caller, step, isPreview, deadline) =>
      planInstanceStep(withCaller(actors(), caller), step, isPreview, deadline),
    registerOf: (machine, id) => registerOfInstance(requireMachine(actors(), machine), id),
    fingerprintOf: (machine) => actors().machines.get(machine)?.fingerprint,
    visible: visibleContent,
    // Due alarms fire first, so that a transaction that may write, or its preview, sees their effects (R76).
    runAttempts(caller, plan, deadline, attempt) {
      const isOnlyDeleted = (instance: string): boolean => onlyDeletes(plan, instance);
      const run = (dueBy: DueBy) => attempt((contents) => throwIfAlarmsDue(contents, dueBy, isOnlyDeleted));
      return runAfterDueAlarms(withCaller(actors(), caller), deadline, run, isOnlyDeleted);
    },
    commit: sheddingDiagnostics,
  };
}

function onlyDeletes(plan: Plan, instance: string): boolean {
  const changes = operationsOf(plan).filter(({ register, mayChange }) => mayChange && register === instance);
  return changes.length > 0 && changes.every(({ deletesInstance }) => deletesInstance);
}

/** Validates a step of a transaction on an instance, and returns its operation. Rejects with a ServiceError. */
async function planInstanceStep(
  node: MachineContext,
  step: InstanceStep,
  isPreview: boolean,
  deadline: number,
): Promise<Operation> {
  switch (step.kind) {
    case "readState":
      return planStateRead(node, requireMachine(node, step.machine), step.id);
    case "deleteState":
      checkUnconditional(step);
      return planStateDeletion(registerOfInstance(requireMachine(node, step.machine), step.id));
    case "execute": {
      const { machine, id, transition, inputJson } = step;
      const input = parseInput(node, machine, inputJson);
      const moment = step.moment === undefined ? undefined : parseMoment(step.moment);
      const prepared = await prepareTransition(node, { machine, id, transition, input, moment }, deadline);
      return planTransition(node, prepared, isPreview);
    }
    default:
      return unreachable(step);
  }
}

function planStateRead(node: MachineContext, machine: HostedMachine, id: string): Operation {
  return {
    register: registerOfInstance(machine, id),
    mayChange: false,
    evaluate: async (stored) => {
      const current = unlessStateless(stored);
      const { revision, version } = revisionAndVersionOf(current);
      const payload = await migratedPayload(node, machine, id, current);
      const stateJson = JSON.stringify(decodeState(machine, payload));
      return { answer: { kind: "readState", stateJson, revision, version } };
    },
  };
}

function planStateDeletion(register: string): Operation {
  return {
    register,
    mayChange: true,
    deletesInstance: true,
    evaluate: (current) => {
      if (!isDeletable(current)) return { answer: { kind: "deleteState", deleted: 0 } };
      const { payload, tag } = deletionWrite(parseTag(current.tag));
      return { answer: { kind: "deleteState", deleted: 1 }, write: { payload, tag } };
    },
  };
}

function planTransition(
  node: MachineContext,
  { machine, register, place, step }: PreparedTransition,
  isPreview: boolean,
): Operation {
  const change = machine.change(place.id, step, node);
  const moment = isPreview ? momentOf(step, place.id) : undefined;
  const momentField = moment === undefined ? {} : { moment: formatMoment(moment) };
  return {
    register,
    mayChange: true,
    evaluate: async (current) => {
      const decision = await awaitDecision(change, current);
      const { output } = decision;
      if (output.kind === "rejected") return () => toTransitionError(node, place, output);
      const answer = {
        kind: "execute",
        outputJson: output.output,
        ...revisionAndVersionOf(output.isAbsent === true ? undefined : current),
        ...momentField,
      } as const;
      if (decision.kind === "keep") return { answer };
      return { answer, write: decision.kind === "write" ? decision : { payload: undefined } };
    },
  };
}

/** Encodes the time and random seed of a previewed transition, so that the commit can replay them. */
function formatMoment({ now, seed }: Moment): string {
  return `${now}.${seed}`;
}

function parseMoment(text: string): Moment {
  const [, now, seed] = /^(\d{1,15})\.(\d{1,10})$/.exec(text) ?? [];
  if (now === undefined)
    throw invalidArgument(
      "moment",
      "`moment` (the transition's timestamp and random seed) must be copied unchanged from the response to a preview (dry run)",
    );
  return { now: Number(now), seed: Number(seed) };
}
