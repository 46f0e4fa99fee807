import { IntervalTree } from "./interval-tree.ts";
import type { Pacer } from "./pacer.ts";
import type { Replica } from "./replica.ts";
import type { Watcher } from "./watcher.ts";

/** The memory of a watcher apart from its keys. */
const watcherBytes = 512;

/** Tells the watchers of all streams which revisions concern them. A write costs nothing for the other watchers. */
export class WatchHub {
  /** The streams to flush at the end of the dispatch. */
  readonly ready: Set<{ flush(): void }> = new Set();
  readonly pacer: Pacer;
  readonly #replica: Replica;
  readonly #onFirstWatcher: () => void;
  readonly #watchers = new Set<Watcher>();
  readonly #index = new IntervalTree<Watcher>();
  readonly #bytesMax: number;
  #reservedBytes = 0;
  #revision: number;

  constructor(replica: Replica, pacer: Pacer, onFirstWatcher: () => void, bytesMax: number = 2 ** 30) {
    this.#bytesMax = bytesMax;
    this.#replica = replica;
    this.pacer = pacer;
    this.#onFirstWatcher = onFirstWatcher;
    this.#revision = replica.store.revision;
  }

  get size(): number {
    return this.#watchers.size;
  }

  /** Accounts for a watcher until {@link release}, which can be after its deletion. Returns false if it does not fit. */
  reserve(watcher: Watcher): boolean {
    if (this.#reservedBytes + sizeOf(watcher) > this.#bytesMax) return false;
    this.#reservedBytes += sizeOf(watcher);
    return true;
  }

  /** Deletes a watcher for which {@link reserve} has succeeded. Call it once. */
  release(watcher: Watcher): void {
    this.#reservedBytes -= sizeOf(watcher);
    this.delete(watcher);
  }

  add(watcher: Watcher): void {
    this.#index.add(watcher);
    if (this.#watchers.add(watcher).size === 1) this.#onFirstWatcher();
  }

  delete(watcher: Watcher): void {
    if (this.#watchers.delete(watcher)) this.#index.delete(watcher);
  }

  /** Must run after each change of the store, before the next one can compact it. */
  dispatch(): void {
    const { store } = this.#replica;
    const first = this.#revision + 1;
    this.#revision = store.revision;
    if (this.size === 0 || first > store.revision) return;
    if (first < store.compactRevision) {
      // The gateway has skipped revisions, and cannot know whom they concerned.
      for (const watcher of this.#watchers) watcher.addBacklog(first, store.revision);
    } else {
      for (const { key, modRevision } of store.changesFrom(first)) {
        this.#index.forEachContaining(key, (watcher) => watcher.addBacklog(modRevision, modRevision));
      }
    }
    for (const stream of this.ready) stream.flush();
  }
}

function sizeOf({ start, end }: Watcher): number {
  return watcherBytes + start.length + end.length;
}
