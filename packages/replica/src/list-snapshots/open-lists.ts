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
  usedAtMs: number;
  expiresAtMs: number;
  /** Whether only its first page has been read, a later one, or its last. */
  stage: "started" | "continued" | "finished";
}

/** A list that has not been read for this long may be dropped when its space is needed. */
const idleMsMin = { finished: 0, started: 10_000, continued: 60_000 };

/** After this long it is dropped anyway. */
const idleMsMax = { finished: 60_000, started: 15 * 60_000, continued: 15 * 60_000 };

/** Each view costs every write to its keys some time, and not every client releases its lists. */
const finishedMax = 256;

const checkMs = 5_000;

/** The heap of a list and its view, without their bounds and saved values. */
const listBytes = 1_000;

/** The lists whose clients have more pages to fetch, or may fetch the last one again (L10). */
export class OpenLists {
  readonly #options: OpenListsOptions;
  readonly #memory: MemoryShare;
  /** The least recently used first. */
  readonly #lists = new Map<string, OpenList>();
  readonly #finished = new Set<OpenList>();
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
    if (bytes > this.#memory.free)
      this.#makeSpace(
        [...this.#lists.values()].map((list) => [list]),
        () => bytes <= this.#memory.free,
      );
    if (!views.canKeep(view)) this.#makeSpace(this.#groupBySnapshot(), () => views.canKeep(view));
    if (view.generation.isLost || !views.canKeep(view) || bytes > this.#memory.free) throw tooManyListsError();
    const [id, nowMs] = [newId(random), clock.now()];
    const times = { usedAtMs: nowMs, expiresAtMs: nowMs + idleMsMax.started };
    this.#lists.set(id, { id, view: view.retain(), range, bytes, ...times, stage: "started" });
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
    if (list.stage === "started") list.stage = "continued";
    list.expiresAtMs = list.usedAtMs + idleMsMax[list.stage];
    this.#lists.delete(id);
    this.#lists.set(id, list);
    return list.view;
  }

  /** Called when the last page has been read. Its response may be lost, so the list is kept for a while. */
  finish(id: string): void {
    const list = this.#lists.get(id);
    if (list === undefined || list.stage === "finished") return;
    list.stage = "finished";
    list.expiresAtMs = this.#options.clock.now() + idleMsMax.finished;
    this.#finished.add(list);
    const [oldest = list] = this.#finished;
    if (this.#finished.size > finishedMax) this.#drop(oldest);
  }

  /** Drops a list whose client needs no page any more. */
  release(id: string): void {
    const list = this.#lists.get(id);
    if (list !== undefined) this.#drop(list);
  }

  stop(): void {
    this.#timer.stop();
    for (const list of this.#lists.values()) this.#drop(list);
  }

  /**
   * Drops groups whose lists are all idle, the least recently used first. A list that has been continued probably has a
   * slow reader, so it stays for as long as any group has none.
   */
  #makeSpace(groups: readonly (readonly OpenList[])[], isEnough: () => boolean): void {
    const nowMs = this.#options.clock.now();
    const usedAtMs = (lists: readonly OpenList[]) => (lists.at(-1) as OpenList).usedAtMs;
    const { others = [], continued = [] } = Object.groupBy(
      groups.toSorted((a, b) => usedAtMs(a) - usedAtMs(b)),
      (lists) => (lists.some(({ stage }) => stage === "continued") ? "continued" : "others"),
    );
    for (const candidates of [others, continued]) {
      const idle = candidates.filter((lists) => lists.every((list) => nowMs - list.usedAtMs >= idleMsMin[list.stage]));
      for (const lists of idle) if (!isEnough()) for (const list of lists) this.#drop(list);
      if (idle.length < candidates.length) return;
    }
  }

  #groupBySnapshot(): OpenList[][] {
    const groups = Map.groupBy(this.#lists.values(), ({ view }) => view.generation);
    return [...groups].flatMap(([{ snapshot, isLost }, lists]) => (snapshot === undefined || isLost ? [] : [lists]));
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

  #drop(list: OpenList): void {
    const { id, view, bytes } = list;
    this.#finished.delete(list);
    this.#lists.delete(id);
    this.#memory.bytes -= bytes;
    view.release();
  }
}
