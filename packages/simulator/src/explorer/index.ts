export { type CopyScope, copySystem } from "./copies/system.ts";
export { copyScopes } from "./scopes/copies.ts";
export { directed } from "./directed.ts";
export { type EngineState, engineSystem } from "./engine.ts";
export type { Engine, EngineClient, EnginePromise, EngineScope, EngineView } from "./engine-scope.ts";
export { type Bounds, type CounterExample, type Exploration, explore } from "./explore.ts";
export { type Core, shippedCore } from "./model/core.ts";
export type { RegisterState } from "./model/register-system.ts";
export { scopes } from "./scopes/index.ts";
export { type SnapshotScope, type SnapshotModelState, snapshotSystem } from "./snapshots.ts";
export { snapshotScopes } from "./scopes/snapshots.ts";
export { type GroupScope, type GroupState, groupSystem } from "./groups.ts";
export { type GroupReadScope, type GroupReadState, groupReadSystem } from "./group-reads.ts";
export { groupScopes } from "./scopes/groups.ts";
export { type MultiKeyScope, multiKeySystem } from "./multi-key/system.ts";
export type { MultiKeyState } from "./multi-key/state.ts";
export { multiKeyScopes } from "./scopes/multi-key.ts";
export { type TicketScope, exploreTickets } from "./tickets/system.ts";
export { ticketScopes } from "./scopes/tickets.ts";
export { transactionScopes } from "./scopes/transactions.ts";
export type { Scope } from "./scopes/scope.ts";
export { type TransactionScope, type TransactionModelState, transactionSystem } from "./transactions.ts";
export type { Emit, Label, StateKey, System } from "./system.ts";
export { type TeachingSlot, repairedTeachingEngine, teachingEngine, teachingScope } from "./teaching-engine.ts";

// The names under which earlier releases exported these symbols.
export {
  /** @deprecated Use `SnapshotScope`. */
  type SnapshotScope as CutScope,
  /** @deprecated Use `SnapshotModelState`. */
  type SnapshotModelState as CutState,
  /** @deprecated Use `snapshotSystem`. */
  snapshotSystem as cutSystem,
} from "./snapshots.ts";
export {
  /** @deprecated Use `snapshotScopes`. */
  snapshotScopes as cutScopes,
} from "./scopes/snapshots.ts";
export {
  /** @deprecated Use `TransactionModelState`. */
  type TransactionModelState as TransactionState,
} from "./transactions.ts";
