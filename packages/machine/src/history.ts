import type { AlarmRun, FinishedEffect } from "./context.ts";
import type { Json } from "./json.ts";

/** The last changes of an instance. It is JSON, so it can be saved in a file and replayed later. */
export interface InstanceHistory {
  readonly machine: string;
  readonly id: string;
  /** `finished` means that the instance was deleted, and that its final result is still kept. */
  readonly status: "absent" | "live" | "finished";
  /** Whether the cluster records the transitions of this machine. */
  readonly isRecording: boolean;
  /** The state before the first entry. Absent if that entry created the instance, or if the state is unknown. */
  readonly start?: Json | undefined;
  /** Oldest first, without gaps. */
  readonly entries: readonly HistoryEntry[];
}

/** One transition or repair of an instance. */
export interface HistoryEntry {
  /** Counts the instance's entries from 1, including those that are no longer kept. */
  readonly sequence: number;
  /** The `now` of the transition, as Unix time in milliseconds. */
  readonly atMs: number;
  readonly cause: "user" | "alarm" | "message" | "effect" | "repair";
  /** For a repair: `retry-effect`, `cancel-effect`, `pause`, `resume`, `replace-state` or `restore`. */
  readonly transition: string;
  /** The name of the alarm or effect, or the sender of the message as `MACHINE/ID`. */
  readonly source?: string | undefined;
  /** The user with whose permissions it ran, if authentication was enabled. */
  readonly user?: string | undefined;
  /** The input as the schema has returned it. */
  readonly input?: Json | undefined;
  /** Why the input, or the `meta` of the effect, is incomplete or missing. */
  readonly omitted?: "redacted" | "too-large" | undefined;
  /** The version of the machine that wrote `state`. */
  readonly version: number;
  /** The version that wrote the previous state, if it is another. */
  readonly previousVersion?: number | undefined;
  /** The first 8 characters of the code's fingerprint. */
  readonly fingerprint: string;
  /** The seed of the transition's `random`. */
  readonly seed: number;
  /** The `effect` of the transition's context. */
  readonly effect?: FinishedEffect | undefined;
  /** The `alarm` of the transition's context. */
  readonly alarm?: AlarmRun | undefined;
  /** The work that was started or cancelled. */
  readonly work: readonly HistoryWork[];
  /** The number of further items that did not fit in `work`. */
  readonly moreWork?: number | undefined;
  /** The state afterwards. Absent if a later change was too large to keep, or erased a redacted field. */
  readonly state?: Json | undefined;
  readonly isCreated?: true | undefined;
  readonly isDeleted?: true | undefined;
}

/** An alarm, message or effect in a {@link HistoryEntry}. */
export interface HistoryWork {
  readonly kind: "alarm" | "message" | "effect";
  /** The name of the alarm or effect, or the receiver of the message as `MACHINE/ID`. */
  readonly name: string;
  /** The transition that it calls, or the effect's type. Null if it was cancelled. */
  readonly target: string | null;
}
