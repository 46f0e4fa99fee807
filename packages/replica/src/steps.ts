// The pure step functions, exported for model checking. They are not covered by the package's compatibility guarantees.
export { adopt } from "./acceptor/adoption.ts";
export { Ballots } from "./acceptor/ballots.ts";
export type { Change, Current, Decision } from "./api/change.ts";
export { decodeConfiguration, encodeConfiguration } from "./content/configuration-codec.ts";
export type { DurableState } from "./content/durable-state.ts";
export {
  type Envelope,
  decodeEnvelope,
  emptyEnvelope,
  encodeEnvelope,
  hasTransactionState,
  isTombstone,
} from "./content/envelope.ts";
export type { SecondaryUpdate, Lock, TransactionState, Position } from "./content/marks.ts";
export { Fence } from "./acceptor/fence.ts";
export type { ResponseBody, ControlBody, FencedBody } from "./api/frame.ts";
export { configurationKey } from "./content/keys.ts";
export {
  type TransactionStep,
  type OperationsInput,
  type OperationsResult,
  type InDoubtState,
  type QueuedOperation,
  applyOperations,
} from "./operations/operation.ts";
export { RegisterCache } from "./cache/register-cache.ts";
export { PendingBatch } from "./acceptor/transaction.ts";
export { vote } from "./acceptor/vote.ts";
export { Draft } from "./transactions/draft.ts";
export {
  type Locked,
  commitStep,
  removeCommitRecord,
  abortUnlessCommitted,
  unlockStep,
  lockStep,
} from "./transactions/interventions.ts";
