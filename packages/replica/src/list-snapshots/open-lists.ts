import { Timer } from "@quorate/primitives";
import type { KeyRange } from "../api/listing.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { newId } from "../encoding/ids.ts";
import { containsRange } from "../list/key-ranges.ts";
import { snapshotLostError, tooManyListsError } from "./errors.ts";
import { MemoryShare } from "./memory.ts";
import type { View } from "./view.ts";
import type { Views } from "./views.ts";

export interface OpenListsOptions extends Pick<Dependencies, "clock" | "random"> {
  readonly host: Pick<Dependencies["host"], "isFull">;
  readonly limits: Pick<Dependencies["limits"], "listViewsBytesMax">;
  readonly views: Pick<Views, "canKeep" | "dropSnapshots">;
}

interface OpenList {
  readonly id: string;
  readonly view: View;
  /** The range that the list was started with. */
  readonly range: KeyRange;
  readonly bytes: number;
  readonly sinceMs: number;
  usedAtMs: number;
  expiresAtMs: number;
  isFinished: boolean;
}

/** A list that has not been read for `idleMsMin` is dropped when its space is needed, and after `idleMsMax` anyway. */
const idleMsMin = 10_000;
const idleMsMax = 15 * 60_000;
const checkMs = 5_000;

/** The heap of a list and its view, without their bounds and saved values. */
const listBytes = 1_000;

/** The lists whose clients have more pages to fetch. No client says that it has stopped reading. */
export class OpenLists {
  readonly #options: OpenListsOptions;
  readonly #memory: MemoryShare;
  /** The least recently used first. */
  readonly #lists = new Map<string, OpenList>();
  readonly #timer: Timer;

  constructor(options: OpenListsOptions) {
    this.#options = options;
    this.#memory = new MemoryShare(options.limits, "openLists");
    this.#timer = new Timer(options.clock, () => this.#dropExpired());
  }

  get size(): number {
    return this.#lists.size;
  }

  get bytes(): number {
    return this.#memory.bytes;
  }

  /** Keeps a view for the later pages of a list, and returns the list's id. Throws OVERLOADED if there is no space. */
  add(view: View, range: KeyRange): string {
    const { clock, random, views } = this.#options;
    const bytes = this.#memory.chargeFor(listBytes + 2 * view.keys.bytes);
    for (const list of this.#lists.values()) {
      if (bytes <= this.#memory.free) break;
      if (this.#isIdle(list)) this.#drop(list);
    }
    if (!views.canKeep(view)) this.#dropIdleSnapshot();
    if (view.generation.isLost || !views.canKeep(view) || bytes > this.#memory.free) throw tooManyListsError();
    const [id, nowMs] = [newId(random), clock.now()];
    const times = { sinceMs: nowMs, usedAtMs: nowMs, expiresAtMs: nowMs + idleMsMax };
    this.#lists.set(id, { id, view: view.retain(), range, bytes, ...times, isFinished: false });
    this.#memory.bytes += bytes;
    this.#timer.fireBy(nowMs + checkMs);
    return id;
  }

  /** Returns the view from which a list reads this range. Throws RANGE_CHANGED if it is gone. */
  viewOf(id: string, range: KeyRange): View {
    const list = this.#lists.get(id);
    if (list === undefined || list.view.generation.isLost) throw snapshotLostError();
    if (!containsRange(list.range, range)) throw snapshotLostError("it was started with other keys");
    list.usedAtMs = this.#options.clock.now();
    if (!list.isFinished) list.expiresAtMs = list.usedAtMs + idleMsMax;
    this.#lists.delete(id);
    this.#lists.set(id, list);
    return list.view;
  }

  /**
   * Ends a list. Its last page may be lost and requested again, so it is kept for as long as it has lasted, which at
   * most doubles its cost.
   */
  finish(id: string): void {
    const list = this.#lists.get(id);
    if (list === undefined || list.isFinished) return;
    const nowMs = this.#options.clock.now();
    list.isFinished = true;
    list.expiresAtMs = nowMs + Math.min(idleMsMin, nowMs - list.sinceMs);
    this.#timer.fireBy(list.expiresAtMs);
  }

  stop(): void {
    this.#timer.stop();
    for (const list of this.#lists.values()) this.#drop(list);
  }

  #isIdle({ isFinished, usedAtMs }: OpenList): boolean {
    return isFinished || this.#options.clock.now() - usedAtMs >= idleMsMin;
  }

  /** Drops the least recently used group of lists that share a snapshot of the store, if all of them are idle. */
  #dropIdleSnapshot(): void {
    const groups = Map.groupBy(this.#lists.values(), ({ view }) => view.generation);
    const idle = [...groups].filter(
      ([{ snapshot, isLost }, lists]) => snapshot !== undefined && !isLost && lists.every((list) => this.#isIdle(list)),
    );
    const usedAtMs = ([, lists]: (typeof idle)[number]) => (lists.at(-1) as OpenList).usedAtMs;
    for (const list of idle.toSorted((a, b) => usedAtMs(a) - usedAtMs(b))[0]?.[1] ?? []) this.#drop(list);
  }

  #dropExpired(): void {
    const { clock, host, views } = this.#options;
    const nowMs = clock.now();
    if (host.isFull) views.dropSnapshots();
    let nextMs = nowMs + checkMs;
    for (const list of this.#lists.values()) {
      if (list.expiresAtMs <= nowMs || list.view.generation.isLost) this.#drop(list);
      else nextMs = Math.min(nextMs, list.expiresAtMs);
    }
    if (this.size > 0) this.#timer.fireBy(nextMs);
  }

  #drop({ id, view, bytes }: OpenList): void {
    this.#lists.delete(id);
    this.#memory.bytes -= bytes;
    view.release();
  }
}
