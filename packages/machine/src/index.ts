export { inexactNumber } from "@quorate/primitives";
export type { Alarm, AlarmChanges, Alarms, RecurringAlarm, SetAlarm } from "./alarms.ts";
export { type Schedule, parseSchedule } from "./schedule.ts";
export type { AlarmRun, FinishedEffect, InstanceContext, Moment, TransitionContext } from "./context.ts";
export type { Change, Current, Decision } from "./change.ts";
export { checkEffectTiming, effectError } from "./effects.ts";
export type {
  Effect,
  EffectChanges,
  EffectError,
  EffectLimit,
  EffectRetry,
  Effects,
  StartedEffect,
} from "./effects.ts";
export type { AnyHandlers, EffectContext, EffectHandler } from "./handlers.ts";
export type { EffectHandlers } from "./inferred-handlers.ts";
export type { HistoryOptions } from "./history-options.ts";
export type { HistoryCrash, HistoryEntry, HistoryWork, InstanceHistory } from "./history.ts";
export { message } from "./message.ts";
export type { Message, SentMessage } from "./send.ts";
export { type TransitionRun, type TransitionWork, actorWorkIn } from "./result.ts";
export { checkOptions } from "./fields.ts";
export { encodeJson } from "./json.ts";
export type { Encoded, Json } from "./json.ts";
export { compareAndSetChange, deleteChange, putChange } from "./kv.ts";
export type { CompareAndSetResult, DeleteResult, Expected } from "./kv.ts";
export { defineMachine, isMachineDefinition } from "./machine.ts";
export type {
  AnyMachine,
  AnyTransition,
  AnyTransitions,
  DeclaredTransitionName,
  Defined,
  DeletingStep,
  InputOf,
  MachineDefinition,
  MachineOptions,
  Migrate,
  MigrateInput,
  OutputOf,
  StateOf,
  TransitionName,
  TransitionStep,
} from "./machine.ts";
export { type FromReducer, type FromReducerOptions, fromReducer } from "./reducer.ts";
export { reject } from "./rejection.ts";
export type { Rejection } from "./rejection.ts";
export { typed } from "./typed.ts";
export type { StandardIssue, StandardResult, StandardSchema } from "./schema.ts";
export {
  checkTransition,
  decodeState,
  migrated,
  replayTransition,
  runTransition,
  transitionChange,
  versionOf,
} from "./transition.ts";
export type { CheckedTransition, Migrated, TransitionResult } from "./transition.ts";
