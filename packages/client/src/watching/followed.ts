import type { AnyMachine, Json, StateOf } from "@quorate/machine";
import { type QuorateError, createError, invokeCallback } from "../error.ts";
import type { Entry } from "../kv.ts";
import type { ListedState } from "../lists.ts";
import type { CallOptions } from "../operations/runner.ts";
import type { KeyEvent, StateEvent } from "./events.ts";
import { Watcher, type Watching } from "./watcher.ts";
import type { Watch } from "./watches.ts";
import type { WatchOptions, Watchable, WatchedKeys, WatchedMachines } from "./target.ts";

/**
 * A read-only map, by key or instance ID, that a watch keeps up to date. It is empty until it is ready. It has
 * all or none of each transaction's writes to its keys.
 */
export interface Followed<Held, Event> extends ReadonlyMap<string, Held> {
  /** Resolves when the initial contents are loaded. Rejects if the watch fails or is closed before that. */
  readonly ready: Promise<void>;
  /**
   * Resolves when the map is no longer updated: with the error, or with undefined after `close()`. Never rejects. An outage does
   * not close the map; a different cluster at its endpoints, as after a restore, closes it with `CLUSTER_ID_MISMATCH`.
   */
  readonly closed: Promise<QuorateError | undefined>;
  /**
   * When the map was last known to be current, by this process's clock: it reflects every write acknowledged before then.
   * Advances about once a second and stands still during an outage. Undefined until the map is ready.
   */
  readonly currentAt: Date | undefined;
  /**
   * Calls the listener after each change of the map. Changes that are applied together are reported after all of them,
   * with `more` on all but the last. Returns a function that removes the listener.
   */
  on(name: "change", listener: (change: Event) => void): () => void;
  /** Stops updating the map. Its contents remain readable. */
  close(): void;
}

/** The value that a {@link Followed} map holds for a state machine instance. */
export type FollowedState<State> = Omit<ListedState<State>, "id">;

type KeyChange = Exclude<KeyEvent, { readonly type: "synced" }>;
type StateChange<State> = Exclude<StateEvent<State>, { readonly type: "synced" }>;

/** The signatures of `client.follow`, which takes the same arguments as `client.watch`. */
export interface Follow {
  (what: string | WatchedKeys, options?: CallOptions): Followed<Entry, KeyChange>;
  <Machine extends AnyMachine>(
    what: Machine,
    options?: WatchOptions,
  ): Followed<FollowedState<StateOf<Machine>>, StateChange<StateOf<Machine>>>;
  (what: string, options: WatchOptions & { readonly id: string }): Followed<FollowedState<Json>, StateChange<Json>>;
  (what: WatchedMachines, options?: CallOptions): Followed<FollowedState<Json>, StateChange<Json>>;
}

export function createFollow(watch: Watch): Follow {
  const watchAny = watch as (what: Watchable, options?: WatchOptions) => Watching<AnyEvent>;
  const follow = (what: Watchable, options?: WatchOptions): FollowedMap =>
    new FollowedMap(new Date(), watchAny(what, options));
  return follow as unknown as Follow;
}

type AnyEvent = KeyEvent | StateEvent<Json>;
type Change = KeyChange | StateChange<Json>;

class FollowedMap extends Map<string, Entry | FollowedState<Json>> {
  readonly ready: Promise<void>;
  readonly closed: Promise<QuorateError | undefined>;
  private readonly watching: Watching<AnyEvent>;
  private readonly listeners = new Set<(change: Change) => void>();
  private readonly startedAt: Date;
  private isReady = false;
  /**
   * The value of `currentAt` while an atomic group of changes is incomplete: the watch counts those changes as handled,
   * but they are not in the map yet.
   */
  private frozenAt: Date | undefined;

  constructor(startedAt: Date, watching: Watching<AnyEvent>) {
    super();
    this.startedAt = startedAt;
    this.watching = watching;
    if (watching instanceof Watcher) watching.trackProgress();
    const { promise, resolve: resolveReady, reject: rejectReady } = Promise.withResolvers<void>();
    this.ready = promise;
    // A caller that does not await `ready` gets the error from `closed`.
    this.ready.catch(() => undefined);
    this.closed = this.consumeEvents(resolveReady).then(
      () => undefined,
      (error: QuorateError) => error,
    );
    // This has no effect if `ready` has already resolved.
    void this.closed.then((error) => rejectReady(error ?? closedBeforeReadyError()));
  }

  get currentAt(): Date | undefined {
    if (!this.isReady || !(this.watching instanceof Watcher)) return undefined;
    return this.frozenAt ?? this.watching.currentAt ?? this.startedAt;
  }

  on(_: "change", listener: (change: Change) => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  close(): void {
    this.watching.close();
  }

  private async consumeEvents(resolveReady: () => void): Promise<void> {
    /**
     * The last change of each key in the group of events that is applied atomically next. The initial contents are one
     * group.
     */
    const group = new Map<string, Change>();
    for await (const event of this.watching) {
      if (event.type !== "synced") group.set(nameOf(event), event);
      // A long group must not accumulate the keys that were created and deleted during it.
      if (event.type === "delete" && !this.has(nameOf(event))) group.delete(nameOf(event));
      this.frozenAt = this.currentAt;
      if (event.type !== "synced" && (event.more === true || !this.isReady)) continue;
      this.frozenAt = undefined;
      this.apply([...group.values()]);
      group.clear();
      if (event.type !== "synced") continue;
      this.isReady = true;
      resolveReady();
    }
  }

  /** Applies a group of changes synchronously, so that no caller sees part of a transaction (R32). */
  private apply(group: readonly Change[]): void {
    const changes = group.filter((change) => change.type === "put" || this.delete(nameOf(change)));
    for (const change of changes) if (change.type === "put") this.set(nameOf(change), mapValueOf(change));
    for (const [index, change] of changes.entries()) {
      for (const listener of this.listeners) invokeCallback(listener, withMoreFlag(change, index < changes.length - 1));
    }
  }
}

function nameOf(change: Change): string {
  return "id" in change ? change.id : change.key;
}

function withMoreFlag(change: Change, hasMore: boolean): Change {
  if ((change.more ?? false) === hasMore) return change;
  const { more: _, ...bare } = change;
  return hasMore ? { ...bare, more: true } : bare;
}

function mapValueOf(change: Change & { readonly type: "put" }): Entry | FollowedState<Json> {
  const { revision, version } = change;
  return "id" in change ? { state: change.state, revision, version } : { value: change.value, revision, version };
}

function closedBeforeReadyError(): QuorateError {
  return createError("CANCELLED", "the map returned by follow() was closed before its initial contents were loaded");
}
