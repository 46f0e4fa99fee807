import type { QuorateError } from "../error.ts";

/** The target of a watch, in the form of `WatchCreate`. */
export type Target =
  | { readonly key: string }
  | { readonly prefix: string }
  | {
      readonly machine: {
        readonly name: string;
        readonly id?: string;
        readonly prefix?: string;
        readonly results?: boolean;
      };
    };

/** A watch event from a node. `value` may be a view of a larger buffer. */
export interface Told {
  readonly kind: "PUT" | "DELETE" | "RESET" | "SYNCED" | "PROGRESS";
  /** The key, or the ID of the instance. */
  readonly key: string;
  /** The key's value, or the instance's state as JSON. */
  readonly value: Uint8Array;
  /** Set if `value` is a final state: the output of the transition that deleted the instance. */
  readonly outputJson?: string | undefined;
  readonly revision: string;
  readonly version: number;
  readonly position: string;
  /** Whether this change must be applied together with the next event. */
  readonly more?: boolean | undefined;
}

/**
 * A pending SYNCED or PROGRESS event (a mark). Once it arrives, the listener has every write that was acknowledged
 * before `requestedAt`.
 */
export interface AwaitedMark {
  readonly kind: "SYNCED" | "PROGRESS";
  readonly requestedAt: Date;
}

/** The receiver of one watch's events, across failovers. */
export interface Listener {
  readonly target: Target;
  /** The position of the last event received. Empty before the first. */
  readonly position: string;
  /** The deadline for the first event, on the client's monotonic clock. */
  readonly deadline: number;
  /** Whether any event has arrived. After that, the watch has no deadline. */
  readonly hasStarted: boolean;
  /**
   * The SYNCED or PROGRESS event that is awaited. The source sets it when it creates the watch or requests progress,
   * and the listener clears it when the event arrives.
   */
  awaitedMark: AwaitedMark | undefined;
  receive(events: readonly Told[]): void;
  /** Returns undefined if the buffer has space. Otherwise returns a promise that resolves when it has. */
  waitForSpace(): Promise<void> | undefined;
  /** The last error from a node, which is reported instead of a less informative timeout. */
  lastError: QuorateError | undefined;
  /** Records a rejection that the source will retry. It may end the watch. */
  recordRejection(error: QuorateError): void;
  /** Ends the watch with an error, or with undefined if the client was closed. */
  end(error: QuorateError | undefined): void;
}

/** Delivers watch events from nodes to listeners. */
export interface Source {
  add(listener: Listener): void;
  remove(listener: Listener): void;
  /** Periodically requests PROGRESS events for a listener until it is removed. */
  trackProgress(listener: Listener): void;
}
