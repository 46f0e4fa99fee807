export { type FromReducer, fromReducer } from "@quorate/machine";
export { effectOf } from "./handlers.ts";
export type { SentAction, XStateEffectOptions } from "./work.ts";
export {
  type FromXState,
  type FromXStateOptions,
  type StoredSnapshot,
  type XStateOutput,
  fromXState,
} from "./xstate.ts";
