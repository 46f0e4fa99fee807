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
  hasMarks,
  isTombstone,
} from "./content/envelope.ts";
export type { Finish, Hold, Marks, Position } from "./content/marks.ts";
export { Fence } from "./acceptor/fence.ts";
export type { AnswerBody, ControlBody, FencedBody } from "./api/frame.ts";
export { configurationKey } from "./content/keys.ts";
export {
  type Intervention,
  type ChainInput,
  type ChainResult,
  type Doubt,
  type Pending,
  applyChain,
} from "./operations/operation.ts";
export { RegisterCache } from "./cache/register-cache.ts";
export { Transaction } from "./acceptor/transaction.ts";
export { vote } from "./acceptor/vote.ts";
export { Draft } from "./transactions/draft.ts";
export { type Locked, decide, dropNote, end, finish, holdFor } from "./transactions/interventions.ts";
