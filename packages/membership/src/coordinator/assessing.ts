import { type AssessedEvent, type ProposedChange, isApproval } from "../assessment.ts";
import type { ChangeStage, ChangeState } from "./change-state.ts";
import { awaitedMembers, awaitsApproval } from "./failure-detector.ts";
import { membersToAssess } from "./probing.ts";

/** A first assessment after this fraction of `probeMs` may have spent its time on connecting to distant nodes. */
const lateFraction = 0.6;

/**
 * Returns the change that the host must assess now, if any. The host responds with an `assessed` event. After an
 * objection the change is returned again until the step times out, because a fault may be brief.
 */
export function pendingAssessment(state: ChangeState): ProposedChange | undefined {
  const { stage } = state;
  if (stage.kind === "probing" && !isApproval(stage.assessment)) {
    const members = membersToAssess(state, stage);
    const old = stage.current.configuration.members;
    return members && { step: "start", old, new: members, isDryRun: stage.probesOnly };
  }
  // The heartbeats come first, so that the commit follows the approval at once.
  if (stage.kind !== "joint" || !awaitsApproval(state, stage) || awaitedMembers(state, stage).length > 0)
    return undefined;
  const { old, new: members } = stage.link.configuration;
  return { step: "commit", old, new: members, isDryRun: false };
}

/** Records an assessment, unless the change has left the step for which it was made. */
export function recordAssessment(
  { stage, allowDegraded, nowMs, limits }: ChangeState,
  { step, assessment }: AssessedEvent,
): ChangeStage {
  if (step === "start" && stage.kind === "probing") {
    if (allowDegraded) return { ...stage, assessment: { ...assessment, objection: undefined } };
    const isProvisional = stage.assessment === undefined && nowMs - stage.sinceMs >= lateFraction * limits.probeMs;
    return { ...stage, assessment, isProvisional };
  }
  if (step !== "commit" || stage.kind !== "joint" || stage.task.kind !== "commit") return stage;
  return { ...stage, task: { ...stage.task, assessment } };
}
