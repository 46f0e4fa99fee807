// The names under which earlier releases exported these symbols.

export {
  /** @deprecated Use `BackupSnapshot`. */
  type BackupSnapshot as Cut,
  /** @deprecated Use `BackupSnapshotEntry`. */
  type BackupSnapshotEntry as CutEntry,
} from "./api/backup-snapshot.ts";
export {
  /** @deprecated Use `PeerChannel`. */
  type PeerChannel as Relay,
  /** @deprecated Use `PeerChannelHandler`. */
  type PeerChannelHandler as RelayHandler,
} from "./api/peer-channel.ts";
export {
  /** @deprecated Use `RestoredCluster`. */
  type RestoredCluster as Founded,
  /** @deprecated Use `RestoreClusterOptions`. */
  type RestoreClusterOptions as FoundingOptions,
  /** @deprecated Use `restoreCluster`. */
  restoreCluster as foundCluster,
} from "./restore/restore.ts";
export {
  /** @deprecated Use `BackupEntry`. */
  type BackupEntry as Kept,
} from "./restore/backup-entry.ts";
export {
  /** @deprecated Use `mergeStoreRegisters`. */
  mergeStoreRegisters as mergedRegisters,
} from "./restore/merge-stores.ts";
export {
  /** @deprecated Use `MemberStore`. */
  type MemberStore as Found,
  /** @deprecated Use `SurvivingStore`. */
  type SurvivingStore as Remains,
  /** @deprecated Use `surveyStores`. */
  surveyStores as surveyOf,
} from "./restore/survey.ts";
export {
  /** @deprecated Use `BackupResolver`. */
  BackupResolver as Settling,
} from "./restore/backup-resolver.ts";
export {
  /** @deprecated Use `findFirstIndex`. */
  findFirstIndex as firstPlace,
} from "./encoding/search.ts";
export {
  /** @deprecated Use `PendingDecision`. */
  PendingDecision as Unready,
} from "./api/pending-decision.ts";
export {
  /** @deprecated Use `ResponseBody`. */
  type ResponseBody as AnswerBody,
  /** @deprecated Use `ForwardedResult`. */
  type ForwardedResult as ForwardedAnswer,
  /** @deprecated Use `PeerRequest`. */
  type PeerRequest as Question,
  /** @deprecated Use `RequestBody`. */
  type RequestBody as QuestionBody,
  /** @deprecated Use `Rejection`. */
  type Rejection as Refusal,
  /** @deprecated Use `PeerResponse`. */
  type PeerResponse as Reply,
} from "./api/frame.ts";
export {
  /** @deprecated Use `isRequestBody`. */
  isRequestBody as isQuestionBody,
} from "./api/protocol.ts";
export {
  /** @deprecated Use `snapshotFailpoints`. */
  snapshotFailpoints as cutFailpoints,
} from "./backup/snapshot-coordinator.ts";
export {
  /** @deprecated Use `MemberReplicationLag`. */
  type MemberReplicationLag as MemberStanding,
  /** @deprecated Use `ReplicationLag`. */
  type ReplicationLag as Standing,
} from "./api/replication-lag.ts";
export {
  /** @deprecated Use `RepairRate`. */
  type RepairRate as Tempo,
  /** @deprecated Use `WriteSubscription`. */
  type WriteSubscription as Attention,
} from "./api/replica.ts";
export {
  /** @deprecated Use `copyShortLived`. */
  copyShortLived as copyBriefly,
} from "./encoding/slab.ts";
export {
  /** @deprecated Use `PeerConnection`. */
  type PeerConnection as Link,
  /** @deprecated Use `FreeSpace`. */
  type FreeSpace as Room,
} from "./api/ports.ts";
export {
  /** @deprecated Use `ProbeResponse`. */
  type ProbeResponse as ProbeAnswer,
} from "@quorate/membership";
