import type { AnyMachine, Json, StateOf } from "@quorate/machine";
import { type QuorateError, cancelledError } from "../error.ts";
import type { Entry } from "../kv.ts";
import type { ListedState } from "../lists.ts";
import type { CallOptions } from "../operations/runner.ts";
import type { KeyEvent, StateEvent } from "./events.ts";
import { Watcher, type Watching } from "./watcher.ts";
import type { Watch } from "./watches.ts";
import type { WatchOptions, Watchable, WatchedKeys, WatchedMachines } from "./target.ts";

/** A read-only map, by key or instance ID, that a watch keeps up to date. */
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
  /** Calls the listener after each change of the map. Returns a function that removes the listener. */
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

export function followBy(watch: Watch): Follow {
  const watchAny = watch as (what: Watchable, options?: WatchOptions) => Watching<AnyEvent>;
  const follow = (what: Watchable, options?: WatchOptions): Following =>
    new Following(new Date(), watchAny(what, options));
  return follow as unknown as Follow;
}

type AnyEvent = KeyEvent | StateEvent<Json>;
type Change = KeyChange | StateChange<Json>;

class Following extends Map<string, Entry | FollowedState<Json>> {
  readonly ready: Promise<void>;
  readonly closed: Promise<QuorateError | undefined>;
  private readonly watching: Watching<AnyEvent>;
  private readonly listeners = new Set<(change: Change) => void>();
  private readonly startedAt: Date;
  private isReady = false;

  constructor(startedAt: Date, watching: Watching<AnyEvent>) {
    super();
    this.startedAt = startedAt;
    this.watching = watching;
    if (watching instanceof Watcher) watching.trackProgress();
    let synced = (): void => {};
    let failed: (error: QuorateError) => void = () => {};
    this.ready = new Promise((resolve, reject) => {
      synced = resolve;
      failed = reject;
    });
    // A caller that does not await `ready` gets the error from `closed`.
    this.ready.catch(() => undefined);
    this.closed = this.follow(synced).then(
      () => undefined,
      (error: QuorateError) => error,
    );
    // This has no effect if `ready` has already resolved.
    void this.closed.then((error) => failed(error ?? closedEarly()));
  }

  get currentAt(): Date | undefined {
    if (!this.isReady || !(this.watching instanceof Watcher)) return undefined;
    return this.watching.currentAt ?? this.startedAt;
  }

  on(_: "change", listener: (change: Change) => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  close(): void {
    this.watching.close();
  }

  private async follow(synced: () => void): Promise<void> {
    for await (const event of this.watching) {
      if (event.type === "synced") {
        this.isReady = true;
        synced();
      } else this.change(event);
    }
  }

  private change(change: Change): void {
    const name = "id" in change ? change.id : change.key;
    if (change.type === "delete") this.delete(name);
    else this.set(name, heldBy(change));
    for (const listener of this.listeners) report(listener, change);
  }
}

function heldBy(change: Change & { readonly type: "put" }): Entry | FollowedState<Json> {
  const { revision, version } = change;
  return "id" in change ? { state: change.state, revision, version } : { value: change.value, revision, version };
}

/** Rethrows an exception from the listener as an uncaught exception, so that it does not end the watch. */
function report(listener: (change: Change) => void, change: Change): void {
  try {
    listener(change);
  } catch (error) {
    queueMicrotask(() => {
      throw error;
    });
  }
}

function closedEarly(): QuorateError {
  return cancelledError("the map returned by follow() was closed before its initial contents were loaded");
}
