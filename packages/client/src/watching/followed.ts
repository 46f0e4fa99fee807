import type { AnyMachine, Json, StateOf } from "@quorate/machine";
import { QuorateError } from "../error.ts";
import type { Entry } from "../kv.ts";
import type { ListedState } from "../lists.ts";
import type { CallOptions } from "../operations/runner.ts";
import { status } from "../status.ts";
import type { KeyEvent, StateEvent } from "./events.ts";
import { Watcher, type Watching } from "./watcher.ts";
import type { Watch } from "./watches.ts";
import type { WatchOptions, Watchable, WatchedKeys, WatchedMachines } from "./what.ts";

/** A map of what is watched, by key or by the id of an instance, that is kept current. */
export interface Followed<Held, Event> extends ReadonlyMap<string, Held> {
  /** Resolves when everything is there; rejects if that cannot be. */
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
  /** Calls back after each change of the map, until the returned function is called. */
  on(name: "change", listener: (change: Event) => void): () => void;
  /** Keeps the map as it is, and follows no longer. */
  close(): void;
}

/** What the map of a machine holds of an instance. */
export type FollowedState<State> = Omit<ListedState<State>, "id">;

type KeyChange = Exclude<KeyEvent, { readonly type: "synced" }>;
type StateChange<State> = Exclude<StateEvent<State>, { readonly type: "synced" }>;

/** Follows what can be watched, with the same arguments. */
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
    // Whoever does not wait for it hears of it by `closed`.
    this.ready.catch(() => undefined);
    this.closed = this.follow(synced).then(
      () => undefined,
      (error: QuorateError) => error,
    );
    // Nothing happens where it was ready before.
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

/** A callback that throws is its author's to hear of, and must not end what it was called from. */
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
  return new QuorateError("it was closed before everything was there", {
    reason: "CANCELLED",
    outcome: "not-applied",
    retryable: false,
    code: status.CANCELLED,
  });
}
