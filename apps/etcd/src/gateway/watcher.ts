import { contains, endOfKeys, toKeyRange } from "../store/keys.ts";
import type { Store } from "../store/store.ts";
import type { Version } from "../store/versions.ts";
import { type Event, FilterType, type KeyValue, type WatchCreateRequest } from "../wire/messages.ts";
import type { Interval } from "./interval-tree.ts";
import { keyCostBytes } from "./pacer.ts";

/** A read ends at the first revision boundary after either limit. */
const scannedChangesMax = 4_096;
const batchBytes = 256 * 1_024;
/** The fixed cost of a read and its response, for the pacer. */
const readCostBytes = 4_096;
/** An upper bound of the encoded size of a `KeyValue`, apart from its key and value. */
const overheadBytes = 64;

/** A cursor in the store's history. It holds no events. */
export class Watcher implements Interval {
  readonly id: bigint;
  readonly start: string;
  readonly end: string;
  readonly options: Omit<WatchCreateRequest, "key" | "rangeEnd">;
  /** Whether it has sent no events since the last progress interval. */
  isQuiet = true;
  /** The revisions that may have unsent events. A watcher without any is up to date, so compaction does not affect it. */
  backlog: { first: number; last: number } | undefined;
  readonly #onBacklog: (watcher: Watcher) => void;

  constructor(id: bigint, { key, rangeEnd, ...options }: WatchCreateRequest, onBacklog: (watcher: Watcher) => void) {
    const { start, end = endOfKeys } = toKeyRange({ key: key.length > 0 ? key : new Uint8Array(1), rangeEnd });
    this.id = id;
    this.start = start;
    this.end = end;
    this.options = { ...options, filters: Object.values(FilterType).filter((type) => options.filters.includes(type)) };
    this.#onBacklog = onBacklog;
  }

  addBacklog(first: number, last: number): void {
    const { startRevision } = this.options;
    if (last < startRevision) return;
    this.backlog ??= { first: Math.max(first, startRevision), last };
    this.backlog.last = last;
    this.#onBacklog(this);
  }

  /** Takes whole revisions from the backlog, which must not be compacted. */
  read(store: Store): { readonly events: readonly Event[]; readonly costBytes: number } {
    const { first, last } = this.backlog ?? { first: 0, last: 0 };
    const events: Event[] = [];
    const { changes, searched } = store.findChanges(this, first, last);
    let [revision, scanned, bytes] = [first, 0, 0];
    this.backlog = undefined;
    for (const change of changes) {
      if (change.modRevision > revision && (scanned >= scannedChangesMax || bytes >= batchBytes)) {
        this.backlog = { first: change.modRevision, last };
        break;
      }
      revision = change.modRevision;
      scanned++;
      if (!this.#matches(change)) continue;
      const event = store.toEvent(change, this.options.prevKv);
      events.push(event);
      bytes += sizeOf(event.kv) + sizeOf(event.prevKv);
    }
    return { events, costBytes: readCostBytes + bytes + (searched + scanned) * keyCostBytes };
  }

  #matches({ key, version }: Version): boolean {
    return (
      contains(this, key) && !this.options.filters.includes(version === 0 ? FilterType.nodelete : FilterType.noput)
    );
  }
}

/** Splits events into parts of at most `bytesMax`, or of one event. */
export function toFragments(events: readonly Event[], bytesMax: number): Event[][] {
  const fragments: Event[][] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const event of events) {
    const size = sizeOf(event.kv) + sizeOf(event.prevKv);
    if (bytes + size > bytesMax) {
      fragments.push([]);
      bytes = 0;
    }
    fragments.at(-1)?.push(event);
    bytes += size;
  }
  return fragments;
}

function sizeOf(kv: KeyValue | undefined): number {
  return kv === undefined ? 0 : kv.key.length + kv.value.length + overheadBytes;
}
