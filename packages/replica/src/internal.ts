// What the other packages of quorate need beyond the public entry points. It may change in any release.
export { adopt } from "./acceptor/adoption.ts";
export { Ballots } from "./acceptor/ballots.ts";
export { applyRepairCopies } from "./acceptor/copies.ts";
export { Fence } from "./acceptor/fence.ts";
export { PendingBatch } from "./acceptor/pending-batch.ts";
export { RecordTable } from "./acceptor/record-table.ts";
export { voteOnTransaction } from "./acceptor/transaction-vote.ts";
export { VolatilePromises } from "./acceptor/volatile-promises.ts";
export { checkConditionalAccept, vote } from "./acceptor/vote.ts";
export { type Occupants, locateMembers, planAddressUpdate } from "./address-update.ts";
export { changeOnce } from "./admin/change-once.ts";
export { type ChangeRpc, changeRpcs } from "./admin/change-rpcs.ts";
export {
  type ChangeMessage,
  abortChange,
  changeMsMax,
  doneMessage,
  listMembers,
  readChangeStatus,
  streamChange,
} from "./admin/cluster-service.ts";
export {
  type AdminHost,
  type Header,
  type MemberView,
  type Membership,
  type ResponseStream,
  type WireMember,
  describeMembers,
  healthFromReplica,
  membershipOf,
  previewChange,
  requireMembership,
  toWireMember,
} from "./admin/host.ts";
export { MemberWatches } from "./admin/member-watches.ts";
export {
  type ChangeOptions,
  type MembershipChange,
  type ReceivedOptions,
  invalidArgument,
  parseChangeOptions,
} from "./admin/requests.ts";
export { type ChangeReport, reportChanges, runningProgress } from "./admin/results.ts";
export type { Change } from "./api/change.ts";
export { LostDataError } from "./api/error.ts";
export type { ResponseBody, ConditionalAcceptBody, ControlBody, FencedBody } from "./api/frame.ts";
export { tuning } from "./api/tuning.ts";
export { isRequestBody } from "./api/ports.ts";
export { snapshotFailpoints } from "./backup/snapshot-coordinator.ts";
export { RegisterCache } from "./cache/register-cache.ts";
export { decodeConfiguration, encodeConfiguration } from "./encoding/configuration-codec.ts";
export type { DurableState } from "./encoding/durable-state.ts";
export {
  type Envelope,
  decodeEnvelope,
  emptyEnvelope,
  encodeEnvelope,
  hasTransactionState,
  isTombstone,
} from "./encoding/envelope.ts";
export { compareKeys, isReserved, keyAfter, withPrefix, configurationKey } from "./encoding/keys.ts";
export { findFirstIndex } from "./encoding/search.ts";
export { copyShortLived, copyOf } from "./encoding/slab.ts";
export { readRecords, encodeRecord, recordName } from "./encoding/transaction-record.ts";
export type { SecondaryUpdate, Lock, TransactionState } from "./encoding/transaction-state.ts";
export { isAgreedByAll } from "./proposer/rewrite.ts";
export { findIndexMismatch } from "./indexing/verify.ts";
export { UnsettledKeys } from "./list-snapshots/unsettled-keys.ts";
export { levelFailpoints } from "./membership/level-migration.ts";
export { MemoryIndexRecords } from "./memory/index-records.ts";
export {
  type TransactionStep,
  type OperationsInput,
  type InDoubtState,
  type QueuedOperation,
  applyOperations,
} from "./operations/operation.ts";
export { repairFailpoint } from "./repair/repair.ts";
export type { BackupEntry } from "./restore/backup-entry.ts";
export { BackupResolver } from "./restore/backup-resolver.ts";
export { findUndecidedTransactions, mergeStoreRegisters } from "./restore/merge-stores.ts";
export { type RestoredCluster, type RestoreClusterOptions, restoreCluster } from "./restore/restore.ts";
export type { StagedRegisters } from "./restore/staging.ts";
export { openStoredCountdowns } from "./restore/stored-countdowns.ts";
export { type SurvivingStore, type Survey, surveyStores } from "./restore/survey.ts";
export { Draft } from "./transactions/draft.ts";
export { transactionFailpoints } from "./transactions/lock-resolver.ts";
export { checkProposal, proposeValue } from "./transactions/proposal.ts";
export {
  type Locked,
  commitStep,
  removeCommitRecord,
  abortUnlessCommitted,
  unlockStep,
  lockStep,
} from "./transactions/steps.ts";
export { assertValidConfiguration } from "@quorate/membership";
export { brandError } from "@quorate/primitives";
