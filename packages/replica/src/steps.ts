// The pure step functions, exported for model checking. They are not covered by the package's compatibility guarantees.
export { adopt } from "./acceptor/adoption.ts";
export { type Occupants, locateMembers, planAddressUpdate } from "./address-update.ts";
export { Ballots } from "./acceptor/ballots.ts";
export type { Change, Current, Decision } from "./api/change.ts";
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
export { readRecords } from "./encoding/transaction-record.ts";
export type { SecondaryUpdate, Lock, TransactionState, Position } from "./encoding/transaction-state.ts";
export { Fence } from "./acceptor/fence.ts";
export type { ResponseBody, ConditionalAcceptBody, ControlBody, FencedBody } from "./api/frame.ts";
export { configurationKey } from "./encoding/keys.ts";
export {
  type TransactionStep,
  type OperationsInput,
  type OperationsResult,
  type InDoubtState,
  type QueuedOperation,
  applyOperations,
} from "./operations/operation.ts";
export { findIndexMismatch } from "./indexing/verify.ts";
export { MemoryIndexRecords } from "./memory/index-records.ts";
export { RegisterCache } from "./cache/register-cache.ts";
export { PendingBatch } from "./acceptor/pending-batch.ts";
export { checkConditionalAccept, vote } from "./acceptor/vote.ts";
export { Draft } from "./transactions/draft.ts";
export {
  type Locked,
  commitStep,
  removeCommitRecord,
  abortUnlessCommitted,
  unlockStep,
  lockStep,
} from "./transactions/steps.ts";
export { applyRepairCopies } from "./acceptor/copies.ts";
export { RecordTable } from "./acceptor/record-table.ts";
export { voteOnTransaction } from "./acceptor/transaction-vote.ts";
export { VolatilePromises } from "./acceptor/volatile-promises.ts";
export { checkProposal, proposeValue } from "./transactions/proposal.ts";

// The names under which earlier releases exported these symbols.
export {
  /** @deprecated Use `hasTransactionState`. */
  hasTransactionState as hasMarks,
} from "./encoding/envelope.ts";
export {
  /** @deprecated Use `SecondaryUpdate`. */
  type SecondaryUpdate as Finish,
  /** @deprecated Use `Lock`. */
  type Lock as Hold,
  /** @deprecated Use `TransactionState`. */
  type TransactionState as Marks,
} from "./encoding/transaction-state.ts";
export {
  /** @deprecated Use `ResponseBody`. */
  type ResponseBody as AnswerBody,
} from "./api/frame.ts";
export {
  /** @deprecated Use `TransactionStep`. */
  type TransactionStep as Intervention,
  /** @deprecated Use `OperationsInput`. */
  type OperationsInput as ChainInput,
  /** @deprecated Use `OperationsResult`. */
  type OperationsResult as ChainResult,
  /** @deprecated Use `InDoubtState`. */
  type InDoubtState as Doubt,
  /** @deprecated Use `QueuedOperation`. */
  type QueuedOperation as Pending,
  /** @deprecated Use `applyOperations`. */
  applyOperations as applyChain,
} from "./operations/operation.ts";
export {
  /** @deprecated Use `PendingBatch`. */
  PendingBatch as Transaction,
} from "./acceptor/pending-batch.ts";
export {
  /** @deprecated Use `commitStep`. */
  commitStep as decide,
  /** @deprecated Use `removeCommitRecord`. */
  removeCommitRecord as dropNote,
  /** @deprecated Use `abortUnlessCommitted`. */
  abortUnlessCommitted as end,
  /** @deprecated Use `unlockStep`. */
  unlockStep as finish,
  /** @deprecated Use `lockStep`. */
  lockStep as holdFor,
} from "./transactions/steps.ts";

// The stored form of a transaction record, for tests that script the batches of a store.
export { encodeRecord, recordName } from "./encoding/transaction-record.ts";
export { newestPeerProtocol } from "./api/protocol.ts";
