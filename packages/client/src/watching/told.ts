import type { QuorateError } from "../error.ts";

/** What a node is asked to tell of, as `WatchCreate` has it. */
export type Target =
  | { readonly key: string }
  | { readonly prefix: string }
  | { readonly machine: { readonly name: string; readonly id?: string; readonly prefix?: string } };

/** What a node tells of a watch. The bytes may be a view on something larger. */
export interface Told {
  readonly kind: "PUT" | "DELETE" | "RESET" | "SYNCED" | "PROGRESS";
  /** The key, or the id of an instance. */
  readonly key: string;
  /** Of a machine its state, a JSON text. */
  readonly value: Uint8Array;
  readonly revision: string;
  readonly version: number;
  readonly position: string;
}

/** A request for a mark. Once the mark arrives, the listener has every write that was acknowledged before `requestedAt`. */
export interface AwaitedMark {
  readonly kind: "SYNCED" | "PROGRESS";
  readonly requestedAt: Date;
}

/** Somebody who watches, whichever node tells. */
export interface Listener {
  readonly target: Target;
  /** Of the last event that it took; empty before the first. */
  readonly position: string;
  /** Until when it waits for the first event, by `now`. */
  readonly deadline: number;
  /** Whether it took any. From then on it waits as long as it takes. */
  readonly hasBegun: boolean;
  /** Set by the source when it creates the watch or requests progress; cleared by the listener when the mark arrives. */
  awaitedMark: AwaitedMark | undefined;
  take(told: readonly Told[]): void;
  /** Undefined while it may be told more; otherwise resolves when it may again. */
  room(): Promise<void> | undefined;
  /** Why it was told nothing lately: what a node said explains more than that time is over. */
  trouble: QuorateError | undefined;
  /** It is told no more: it cannot be, or the client is closed, which is no error. */
  end(error: QuorateError | undefined): void;
}

/** Has nodes tell. */
export interface Source {
  add(listener: Listener): void;
  remove(listener: Listener): void;
  /** Requests progress marks for a listener until it is removed. */
  trackProgress(listener: Listener): void;
}
