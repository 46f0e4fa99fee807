export {
  type Accepted,
  type AcceptorStep,
  type Collected,
  type Conflict,
  type FillStep,
  type Kept,
  type Promised,
  type RecordSummary,
  type Register,
  type RemovalStep,
  type Slot,
  accept,
  collect,
  dropPromise,
  fill,
  installChosen,
  isAbsent,
  prepare,
} from "./acceptor.ts";
export { assert, unreachable } from "./assert.ts";
export {
  type Ballot,
  absurdJump,
  ballotBefore,
  compareBallots,
  counterLimit,
  formatBallot,
  isBallot,
  isZeroBallot,
  maxBallot,
  sameBallot,
  zeroBallot,
} from "./ballot.ts";
export { type BallotSource, drawBallot, isAbsurdCounter, observeCounter } from "./ballot-source.ts";
export {
  type Condition,
  type ConditionalSlot,
  allowsConditionalAccepts,
  checkConditions,
  conditionOf,
} from "./condition.ts";
export type { Brand, ProposerId, StoreId } from "./ids.ts";
export {
  type Commit,
  type Committed,
  type MultiProposal,
  type MultiStep,
  type TransactionRecord,
  acceptAll,
  commitAll,
  prepareAll,
} from "./multi-acceptor.ts";
export { type Recovery, planRecovery } from "./recovery.ts";
export { type Quorum, type Tally, isQuorum, majority, quorumOf, storesOf, tally, unanimityOf } from "./quorum.ts";
export {
  type AcceptVerdict,
  type Answer,
  type CommitVerdict,
  type Found,
  type Observed,
  type PrepareAllVerdict,
  type PrepareVerdict,
  type PromisedAll,
  type ReadVerdict,
  type Refused,
  type Report,
  acceptVerdict,
  commitVerdict,
  prepareAllVerdict,
  prepareVerdict,
  readVerdict,
  selectReport,
} from "./round.ts";
export { blockingTicket } from "./ticket.ts";
