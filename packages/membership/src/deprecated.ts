// The names under which earlier releases exported these symbols.

export {
  /** @deprecated Use `ConfigurationHistory`. */
  type ConfigurationHistory as Chain,
  /** @deprecated Use `HistoryUpdate`. */
  type HistoryUpdate as ChainStep,
  /** @deprecated Use `defaultRetainedEntries`. */
  defaultRetainedEntries as defaultRetainedLinks,
  /** @deprecated Use `extendConfigurationHistory`. */
  extendConfigurationHistory as extendChain,
  /** @deprecated Use `isValidSuccessor`. */
  isValidSuccessor as follows,
  /** @deprecated Use `entriesFrom`. */
  entriesFrom as linksFrom,
  /** @deprecated Use `truncateHistory`. */
  truncateHistory as truncateChain,
} from "./history.ts";
export {
  /** @deprecated Use `joiningMembersOf`. */
  joiningMembersOf as newcomersIn,
} from "./commit-rule.ts";
export {
  /** @deprecated Use `ProbeResponse`. */
  type ProbeResponse as ProbeAnswer,
  /** @deprecated Use `ChangeRejection`. */
  type ChangeRejection as Refusal,
} from "./change.ts";
export {
  /** @deprecated Use `inFlightBatchNumbers`. */
  inFlightBatchNumbers as batchesIn,
} from "./coordinator/change-state.ts";
export {
  /** @deprecated Use `ConfigurationEntry`. */
  type ConfigurationEntry as Link,
} from "./configuration-types.ts";
export {
  /** @deprecated Use `assertValidConfiguration`. */
  assertValidConfiguration as checked,
  /** @deprecated Use `validateConfiguration`. */
  validateConfiguration as configurationProblem,
  /** @deprecated Use `initialConfiguration`. */
  initialConfiguration as formed,
  /** @deprecated Use `joinEpochOf`. */
  joinEpochOf as joinedIn,
  /** @deprecated Use `findMember`. */
  findMember as memberWith,
  /** @deprecated Use `validateMembers`. */
  validateMembers as membersProblem,
} from "./configuration.ts";
export {
  /** @deprecated Use `isValidSnapshot`. */
  isValidSnapshot as countsAsCut,
  /** @deprecated Use `snapshotStoresOf`. */
  snapshotStoresOf as cutOf,
  /** @deprecated Use `mayStartRounds`. */
  mayStartRounds as mayBegin,
  /** @deprecated Use `membersUnchangedSince`. */
  membersUnchangedSince as unchangedSince,
  /** @deprecated Use `withSnapshot`. */
  withSnapshot as withCut,
} from "./backup-snapshot.ts";
export {
  /** @deprecated Use `unreachableMembersOf`. */
  unreachableMembersOf as unreachableIn,
} from "./failover.ts";
export {
  /** @deprecated Use `validateRoleLayout`. */
  validateRoleLayout as layoutProblem,
} from "./roles.ts";
export {
  /** @deprecated Use `findPromotionObstacle`. */
  findPromotionObstacle as obstacleTo,
} from "./autopilot/placement.ts";
