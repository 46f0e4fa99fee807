export { type FromReducer, type Message, fromReducer, message } from "@quorate/machine";
export { now } from "./ambient.ts";
export type { XStateDeletionOptions } from "./deletion.ts";
export { effectOf, instanceIdOf } from "./handlers.ts";
export { sendMessage } from "./messages.ts";
export type { SentAction, XStateEffectOptions } from "./work.ts";
export {
  type FromXState,
  type FromXStateOptions,
  type StoredSnapshot,
  type XStateOutput,
  fromXState,
} from "./xstate.ts";
