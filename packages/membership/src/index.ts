export {
  type Chain,
  type ChainStep,
  defaultRetainedLinks,
  extendChain,
  follows,
  isAbort,
  linksFrom,
  rejoinedAfter,
  truncateChain,
} from "./chain.ts";
export { copyKeysMax } from "./coordinator/catch-up.ts";
export { newcomersIn } from "./commit-rule.ts";
export type {
  ChangeEvent,
  ChangeLimits,
  ChangeRequest,
  ChangeResult,
  ConfigurationIds,
  Copies,
  Effect,
  Page,
  Phase,
  ProbeAnswer,
  Progress,
  Refusal,
  ScanPage,
  Target,
} from "./change.ts";
export {
  type ChangeState,
  type StepName,
  batchesIn,
  progressOf,
  stepName,
  stepNames,
  upgradeStepNames,
} from "./coordinator/change-state.ts";
export {
  type Configuration,
  type ConfigurationId,
  type Joint,
  type Lineage,
  type Link,
  type Member,
  type NodeId,
  type Stable,
  abortJoint,
  checked,
  configurationProblem,
  dataQuorum,
  enterJoint,
  formed,
  joinedIn,
  leaveJoint,
  levelOf,
  memberWith,
  membersOf,
  membersProblem,
  registerQuorum,
  sameMembers,
  storesIn,
} from "./configuration.ts";
export { countsAsCut, cutOf, mayBegin, unchangedSince, withCut } from "./cut.ts";
export {
  type BeginChange,
  type ChangeStep,
  type ResumeChange,
  beginChange,
  resumeChange,
  stepChange,
} from "./coordinator/coordinator.ts";
export { cutLevel, levelFields, newestLevel, transactionsLevel, truncationLevel } from "./level.ts";
export { type Plan, type PlanEntry, planChange } from "./plan.ts";
export { compareByCodePoint } from "./keys.ts";
