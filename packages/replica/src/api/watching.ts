import type { Current } from "./change.ts";
import type { KeyRange } from "./listing.ts";

/** The key range and options of a watch. */
export interface WatchQuery extends KeyRange {
  /** Omit the payloads. */
  readonly keysOnly?: boolean;
  /**
   * Resume after the event with this position. If this node no longer has the changes since then, the watch starts with
   * a `reset`, followed by the full contents.
   */
  readonly after?: string | undefined;
  /** Send `progress` events only on request, so that an idle watch costs no CPU time. */
  readonly isQuiet?: boolean;
  readonly filter?: WatchFilter | undefined;
  /**
   * Called before each batch is built. If it returns a promise, `next` waits for it and calls it again. This lets
   * watches that share a connection wait for it without holding events.
   */
  readonly waitForSpace?: (() => Promise<void> | undefined) | undefined;
  /**
   * Called with the approximate size of each batch before it is built, and with 0 when the watch no longer needs that
   * memory: at the following `next`, or at its end. A returned promise has the same effect as one of `waitForSpace`.
   */
  readonly reserve?: ((bytes: number) => Promise<void> | undefined) | undefined;
}

/** Hides writes that only change an application's own bookkeeping. Its functions must be pure and must not throw. */
export interface WatchFilter {
  /** Watches of one range share their work if their filters have the same name. */
  readonly name: string;
  /** Whether a key with this content is reported as deleted. */
  readonly isAbsent: (content: Pick<Current, "payload" | "tag">) => boolean;
  /** Whether the event for `after` may be omitted for a watcher that has `before`. */
  readonly isRepeat: (before: Pick<Current, "payload" | "tag">, after: Pick<Current, "payload" | "tag">) => boolean;
}

/**
 * An event of a watch (R22). Events are shared between watchers, so do not modify them. `position` is an opaque,
 * printable token for resuming.
 *
 * `more` is set on a change that must be applied together with the changes after it, up to and including the first one
 * without `more`, or up to `synced`. The state at that point has all or none of each transaction's writes in the range
 * (R32).
 */
export type WatchEvent =
  | {
      readonly kind: "put";
      readonly key: string;
      readonly current: Current;
      readonly position: string;
      readonly more?: true;
    }
  | { readonly kind: "delete"; readonly key: string; readonly position: string; readonly more?: true }
  /** Discard all earlier state. The events up to `synced` are the full contents of the range. */
  | { readonly kind: "reset"; readonly position: string }
  /** The initial contents are complete. Subsequent events are changes. */
  | { readonly kind: "synced"; readonly position: string }
  /** All writes acknowledged before this event was requested have been delivered. It is also sent every few seconds. */
  | { readonly kind: "progress"; readonly position: string };

/** An open watch on a key range. */
export interface Watch {
  /**
   * Resolves with one or more events in order, or with undefined once the watch is closed. A slow consumer may miss
   * intermediate states. Rejects with an {@link OperationError} if this node can no longer serve the watch; resume on
   * another node.
   */
  next(): Promise<readonly WatchEvent[] | undefined>;
  /** Requests a `progress` event. One event may answer several requests. */
  progress(): void;
  /** Ends the watch. */
  close(): void;
}
