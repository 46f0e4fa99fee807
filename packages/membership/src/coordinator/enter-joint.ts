import type { ChangeEvent, Effect } from "../change.ts";
import { onRequest } from "../change-record.ts";
import type { ChangeStage, ChangeState, Entering } from "./change-state.ts";
import { type ConfigurationEntry, validateConfiguration } from "../configuration.ts";
import { beginJoint } from "./in-joint.ts";
import { beginLeaving, asJointSuccessor } from "./leave-joint.ts";
import { concurrentChangeRejection, finishChange, finishAsUnknown, rejectChange, finishUnchanged } from "./outcome.ts";

/** Handles one event while the joint configuration is being proposed. */
export function handleEnteringEvent(state: ChangeState, stage: Entering, event: ChangeEvent): ChangeStage {
  switch (event.kind) {
    case "abort":
      // The joint configuration may already have been accepted, so read the configuration register before reporting an
      // abort.
      return { ...stage, aborting: true };
    case "decided":
      return handleChosenValue(state, stage, event.link);
    default:
      return stage;
  }
}

/**
 * Ends the change with an unknown outcome if the proposal times out (R16). If the joint configuration was chosen,
 * another member finishes or aborts the change (R9).
 */
export function advanceEntering(state: ChangeState, stage: Entering): ChangeStage {
  if (state.nowMs - stage.sinceMs < state.limits.reachMs) return stage;
  const detail =
    `no majority of the current members accepted the membership change within ${state.limits.reachMs} ms; ` +
    `if configuration ${stage.joint.id} was chosen, another member will finish or abort the change`;
  return finishChange(state, { kind: "unknown", detail });
}

/** Proposes the joint configuration or, after an abort request, only reads what was chosen. */
export function enteringEffects(stage: Entering): readonly Effect[] {
  const { epoch, id } = stage.current.configuration;
  return [stage.aborting ? { kind: "consult", epoch } : { kind: "decide", from: id, to: stage.joint }];
}

const abortOnRequest = { kind: "abort", reason: onRequest } as const;

function handleChosenValue(
  state: ChangeState,
  stage: Entering,
  { configuration, ballot }: ConfigurationEntry,
): ChangeStage {
  if (validateConfiguration(configuration) !== undefined) return stage;
  const { current, joint, aborting } = stage;
  if (configuration.epoch < current.configuration.epoch) return stage;
  if (configuration.id === current.configuration.id) {
    // The read used a higher ballot than the earlier rounds, so the proposal can no longer be chosen.
    return aborting ? finishUnchanged(state, current) : stage;
  }
  if (configuration.id === joint.id && configuration.kind === "joint") {
    return beginJoint(state.nowMs, { configuration: joint, ballot }, aborting ? abortOnRequest : { kind: "adopt" });
  }
  const successor = asJointSuccessor(joint, { configuration, ballot });
  if (successor !== undefined) return beginLeaving(joint, successor, "by another coordinator");
  // If the members have not changed since `current`, no joint configuration was chosen, however many epochs have passed.
  const hasSameMembers = configuration.since !== undefined && configuration.since <= current.configuration.epoch;
  if (configuration.epoch > joint.epoch + 1 && !hasSameMembers) return finishAsUnknown(state, configuration);
  return rejectChange(state, concurrentChangeRejection(configuration));
}
