import { type Register, zeroBallot } from "@quorate/synod";
import { isAccept } from "../acceptor/pending-batch.ts";
import { notAppliedError } from "../api/error.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { isLive } from "../encoding/digest.ts";
import { RangeIndex } from "../watch/range-index.ts";
import type { KeyRanges } from "../list/key-ranges.ts";
import type { Report } from "./common-state.ts";
import { MemoryShare } from "./memory.ts";
import { type Generation, type SavedValue, View, type ViewOwner } from "./view.ts";

export interface ViewsOptions extends Pick<Dependencies, "onFatal"> {
  readonly store: Pick<Dependencies["store"], "list" | "snapshot">;
  readonly host: Pick<Dependencies["host"], "isFull">;
  readonly limits: Pick<Dependencies["limits"], "listViewsBytesMax" | "pageEntriesMax" | "pageBytesMax">;
}

/** The number of store snapshots that views may hold. */
const snapshotsMax = 8;

/** A generation keeps what it has saved after it takes its snapshot, so it may use only this share of the free memory. */
const generationShare = 1 / 4;

/** The heap of a saved value without its key and bytes, and of a view's entry for it. */
const savedBytes = 300;
const entryBytes = 40;

/** Keeps the views of the local store intact while it is written, within a limit of memory (L8). */
export class Views {
  readonly #options: ViewsOptions;
  readonly #memory: MemoryShare;
  readonly #owner: ViewOwner;
  #saving: Generation = createGeneration();
  /** The views of `#saving`. */
  #index = new RangeIndex<View>();
  readonly #withSnapshot = new Set<Generation>();

  constructor(options: ViewsOptions) {
    this.#options = options;
    this.#memory = new MemoryShare(options.limits, "savedValues");
    const { store, limits, onFatal } = options;
    this.#owner = {
      read: (snapshot, after, entriesMax, end) =>
        (snapshot ?? store)
          .list(after, Math.max(1, Math.min(entriesMax, limits.pageEntriesMax)), limits.pageBytesMax, end)
          .catch((error: unknown) => {
            // A corrupt record is never skipped (R19).
            onFatal(error);
            throw notAppliedError("NOT_READY", "this node is stopping");
          }),
      pageBytesMax: limits.pageBytesMax,
      onClosed: (view) => this.#close(view),
    };
  }

  /** The heap of the saved values. */
  get bytes(): number {
    return this.#memory.bytes;
  }

  get snapshots(): number {
    return this.#withSnapshot.size;
  }

  /** Fixes a view as of the last batch that was handed to the store. */
  open(keys: KeyRanges): View {
    const view = new View(keys, this.#saving, this.#owner);
    this.#saving.views.add(view);
    this.#index.add(keys.cover, view);
    return view;
  }

  /** Whether the view has a snapshot of the store, or one is left for it. */
  canKeep({ generation }: View): boolean {
    return generation.snapshot !== undefined || this.#withSnapshot.size < snapshotsMax;
  }

  /** Called just before a batch is handed to the store. `replaced` has the registers that it overwrites. */
  onWriting(written: ReadonlyMap<string, Register | undefined>, replaced: ReadonlyMap<string, Register>): void {
    const generation = this.#saving;
    if (generation.views.size === 0) return;
    const bytesMax = generationShare * (this.#memory.free + generation.bytes);
    for (const [key, register] of written) {
      const previous = replaced.get(key);
      // Garbage collection only rewrites and removes tombstones, which no list shows.
      if (!isAccept(register, previous) || !(isLive(register) || (previous !== undefined && isLive(previous))))
        continue;
      const views = this.#index.valuesFor(key).filter((view) => view.keys.has(key) && !view.saved.has(key));
      if (views.length === 0) continue;
      const bytes = savedBytes + 2 * key.length + (previous?.value?.length ?? 0);
      if (generation.bytes + bytes + entryBytes * views.length > bytesMax) return this.#takeSnapshot();
      // The stored value may be part of a much larger buffer.
      const value = previous?.value && new Uint8Array(previous.value);
      const saved: SavedValue = { ballot: previous?.accepted ?? zeroBallot, value, bytes, views: views.length };
      for (const view of views) view.saved.set(key, saved);
      this.#charge(generation, bytes + entryBytes * views.length);
    }
  }

  /** Moves a view that nobody reads yet past some later writes (L9). Returns false if there is no memory for them. */
  advance(view: View, writes: Iterable<Report>): boolean {
    if (view.generation.isLost) return false;
    for (const { key, ballot, value } of writes) {
      const [bytes, outdated] = [savedBytes + 2 * key.length + (value?.length ?? 0), view.saved.get(key)];
      if (outdated !== undefined) this.#forget(view, outdated);
      view.saved.delete(key);
      if (bytes + entryBytes > this.#memory.free) return false;
      view.saved.set(key, { ballot, value: value && new Uint8Array(value), bytes, views: 1 });
      this.#charge(view.generation, bytes + entryBytes);
    }
    return true;
  }

  /** Gives up the snapshots of the store, which keep its old files on the disk. */
  dropSnapshots(): void {
    for (const generation of this.#withSnapshot) this.#lose(generation);
  }

  /** The views that have been saving read a snapshot from now on. Without one, they are lost. */
  #takeSnapshot(): void {
    const { store, host } = this.#options;
    const generation = this.#saving;
    [this.#saving, this.#index] = [createGeneration(), new RangeIndex()];
    if (store.snapshot === undefined || host.isFull || this.#withSnapshot.size >= snapshotsMax)
      return this.#lose(generation);
    generation.snapshot = store.snapshot();
    this.#withSnapshot.add(generation);
  }

  #lose(generation: Generation): void {
    generation.isLost = true;
    for (const view of generation.views) this.#close(view);
  }

  #close(view: View): void {
    const { generation } = view;
    if (!generation.views.delete(view)) return;
    for (const saved of view.saved.values()) this.#forget(view, saved);
    view.saved.clear();
    if (generation === this.#saving) return this.#index.remove(view.keys.cover, view);
    // Errors are ignored, because the store reports them itself.
    if (generation.views.size === 0 && this.#withSnapshot.delete(generation))
      void generation.snapshot?.close().catch(() => undefined);
  }

  #forget({ generation }: View, saved: SavedValue): void {
    this.#charge(generation, -entryBytes - (--saved.views === 0 ? saved.bytes : 0));
  }

  #charge(generation: Generation, bytes: number): void {
    generation.bytes += bytes;
    this.#memory.bytes += bytes;
  }
}

function createGeneration(): Generation {
  return { views: new Set(), bytes: 0, snapshot: undefined, isLost: false };
}
