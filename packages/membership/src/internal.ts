// What the other packages of quorate need beyond the public entry points. It may change in any release.
export { attemptOutcomeOf } from "./autopilot/attempts.ts";
export { decideAutopilot, autopilotRequestOf, voterCountOf } from "./autopilot/decide.ts";
export {
  type Observation,
  type SurveyReport,
  nodeHealthOf,
  hasReached,
  recordSurvey,
  surveyIntervalMs,
} from "./autopilot/observations.ts";
export { type Obstacle, findPromotionObstacle } from "./autopilot/placement.ts";
export type {
  AutopilotAction,
  AutopilotAttempt,
  AutopilotDecision,
  AutopilotSettings,
  AutopilotView,
  Candidate,
} from "./autopilot/types.ts";
export {
  isValidSnapshot,
  snapshotStoresOf,
  mayStartRounds,
  membersUnchangedSince,
  withSnapshot,
} from "./backup-snapshot.ts";
export { changeOf, findChange } from "./change-record.ts";
export { joiningMembersOf, keepsStores } from "./commit-rule.ts";
export { type Lineage, withLevel, findMember, sameMembers, storesIn } from "./configuration.ts";
export { pendingAssessment } from "./coordinator/assessing.ts";
export { inFlightBatchNumbers, upgradeStepNames } from "./coordinator/change-state.ts";
export { failoverLimits, heartbeatMs } from "./failover.ts";
export { defaultRetainedEntries } from "./history.ts";
export { isAtOrBelowBound } from "./keys.ts";
export { levelFields, isOutdated } from "./level.ts";
export { type MergeablePage, type MergedKey, lowestEndOf, mergePages, pageAbove } from "./merge-pages.ts";
export { checkExpectedEpoch } from "./plan.ts";
export { canFailOver, majorityOfVoters, roleFields, suspendedIn, votersIn } from "./roles.ts";
export { firstTrustedEpoch, isScanComplete, mayCopy } from "./trusted-ballots.ts";
export { checkChangeLimits, checkChangeRequest } from "./coordinator/option-names.ts";
export { checkFailoverLimits } from "./failover.ts";
