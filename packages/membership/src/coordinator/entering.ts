import type { ChangeEvent, ChangeResult, Effect, Refusal } from "../change.ts";
import { type ChangeStage, type ChangeState, type Entering, finished, progressOf } from "./change-state.ts";
import { type Link, configurationProblem } from "../configuration.ts";
import { beginJoint } from "./in-joint.ts";
import { beginLeaving, successorOf } from "./leaving.ts";

/** Takes one event while the joint configuration is being decided. */
export function stepEntering(state: ChangeState, stage: Entering, event: ChangeEvent): ChangeStage {
  switch (event.kind) {
    case "abort":
      // A round that carries the joint configuration may have been sent: only the register knows.
      return { ...stage, aborting: true };
    case "decided":
      return decided(state, stage, event.link);
    default:
      return stage;
  }
}

/**
 * Gives up when the time is over. The outcome is unknown then (R16); if the joint configuration was chosen, a watcher
 * finishes or aborts the change (R9).
 */
export function advanceEntering(state: ChangeState, stage: Entering): ChangeStage {
  if (state.nowMs - stage.sinceMs < state.limits.reachMs) return stage;
  const detail =
    `no majority of the current members accepted the membership change within ${state.limits.reachMs} ms; ` +
    `if configuration ${stage.joint.id} was chosen, another member will finish or abort the change`;
  return end(state, { kind: "unknown", detail });
}

/** Asks the register to decide the joint configuration; while aborting, asks only what was chosen. */
export function enteringEffects(stage: Entering): readonly Effect[] {
  const { epoch, id } = stage.current.configuration;
  return [stage.aborting ? { kind: "consult", epoch } : { kind: "decide", from: id, to: stage.joint }];
}

const onRequest = { kind: "abort", reason: "on request" } as const;

function decided(state: ChangeState, stage: Entering, { configuration, ballot }: Link): ChangeStage {
  if (configurationProblem(configuration) !== undefined) return stage;
  const { current, joint, aborting } = stage;
  if (configuration.epoch < current.configuration.epoch) return stage;
  if (configuration.id === current.configuration.id) {
    // The consultation's ballot outranks whatever the earlier rounds left behind: ours cannot be chosen any more.
    const detail = "aborted on request; nothing was changed";
    return aborting ? end(state, { kind: "aborted", link: current, detail }) : stage;
  }
  if (configuration.id === joint.id && configuration.kind === "joint") {
    return beginJoint(state.nowMs, { configuration: joint, ballot }, aborting ? onRequest : { kind: "adopt" });
  }
  const successor = successorOf(joint, { configuration, ballot });
  if (successor !== undefined) return beginLeaving(joint, successor, "by another coordinator");
  // If the members have not changed since `current`, no joint configuration was chosen, however many epochs have passed.
  const hasSameMembers = configuration.since !== undefined && configuration.since <= current.configuration.epoch;
  if (configuration.epoch > joint.epoch + 1 && !hasSameMembers) {
    return end(state, { kind: "unknown", detail: `the cluster has already advanced to epoch ${configuration.epoch}` });
  }
  return refuse(state, lostTo(configuration));
}

/** The refusal of a change that came second. */
export function lostTo(configuration: Link["configuration"]): Refusal {
  if (configuration.kind === "joint") {
    const target = configuration.new.map(({ node }) => node).join(", ");
    const detail = `a concurrent membership change to ${target} started first, at epoch ${configuration.epoch}`;
    return { reason: "RECONFIG_IN_PROGRESS", detail };
  }
  const detail = `a concurrent configuration change was committed first; the current epoch is ${configuration.epoch}`;
  return { reason: "EPOCH_MISMATCH", detail };
}

function refuse(state: ChangeState, refusal: Refusal): ChangeStage {
  return end(state, { kind: "refused", refusal });
}

function end(state: ChangeState, result: ChangeResult): ChangeStage {
  return finished(result, progressOf(state));
}
