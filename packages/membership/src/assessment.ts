import type { Member } from "./configuration.ts";

/** A change whose members the coordinator's host must assess, before it starts or before it commits (R31). */
export interface ProposedChange {
  /** `start` while the added nodes have blank stores, and `commit` once they have all data. */
  readonly step: "start" | "commit";
  readonly old: readonly Member[];
  readonly new: readonly Member[];
  readonly isDryRun: boolean;
}

/** The host's verdict on a {@link ProposedChange}. */
export interface ChangeAssessment {
  /** Why the change is unsafe. Undefined if it may proceed. */
  readonly objection?: string | undefined;
  /** How many more members can fail, with the old members and with the new ones. A dry run reports it. */
  readonly failuresTolerated?: { readonly before: number; readonly after: number } | undefined;
}

/** Delivers an assessment to the coordinator. */
export interface AssessedEvent {
  readonly kind: "assessed";
  readonly step: ProposedChange["step"];
  readonly assessment: ChangeAssessment;
}

/** Whether an assessment has arrived and lets the change proceed. */
export function isApproval(assessment: ChangeAssessment | undefined): boolean {
  return assessment !== undefined && assessment.objection === undefined;
}
