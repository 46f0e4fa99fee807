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
  /** The last transitions that threw an error, oldest first. They changed nothing, so they are not entries. */
  readonly crashes?: readonly HistoryCrash[] | undefined;
  /** Set for an XState machine: the fields of its states that are not the adapter's bookkeeping. */
  readonly stateFields?: readonly string[] | undefined;
}

/** A transition that threw an error. */
export interface HistoryCrash
  extends Omit<
    HistoryEntry,
    "sequence" | "work" | "moreWork" | "digests" | "failure" | "repeats" | "state" | "isCreated" | "isDeleted"
  > {
  /** The `sequence` of the last entry before it, or 0. */
  readonly after: number;
  /** The state on which it ran, unless that is too large or has a redacted value. */
  readonly before?: Json | undefined;
  /** The instance did not exist, so the transition ran on the initial state. */
  readonly wasAbsent?: true | undefined;
  readonly message: string;
  readonly stack?: string | undefined;
}

/** One transition, repair or failure of an instance. */
export interface HistoryEntry {
  /** Counts the instance's entries from 1, including those that are no longer kept. */
  readonly sequence: number;
  /** The `now` of the transition, as Unix time in milliseconds. */
  readonly atMs: number;
  /** `repair` marks every entry in which no transition ran. */
  readonly cause: "user" | "alarm" | "message" | "effect" | "repair";
  /**
   * For a repair: `retry-effect`, `cancel-effect`, `pause`, `resume`, `replace-state`, `restore`, `retry-failure` or
   * `discard-failure`. For work that became a failure: `failure`.
   */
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
  /** Hashes of the nonempty parts of the result, for `replay`. Null if a part could reveal a redacted value. */
  readonly digests?:
    | (Readonly<Partial<Record<"output" | "alarms" | "send" | "effects" | "keepResultMs", string | null>>> & {
        /** The fields whose values were masked before hashing. */
        readonly masked?: readonly string[];
      })
    | undefined;
  /** The work that failed, or whose failure was retried or discarded. `source` is its name or its receiver. */
  readonly failure?:
    | { readonly kind: HistoryWork["kind"]; readonly reason: string; readonly message: string }
    | undefined;
  /** How often an entry that changed nothing has recurred before the next change, and when it last did. */
  readonly repeats?: { readonly count: number; readonly lastAtMs: number } | undefined;
  /** Set for an XState machine: these fields with the names that its chart uses. */
  readonly display?: Pick<HistoryEntry, "transition" | "source" | "work"> | undefined;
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
