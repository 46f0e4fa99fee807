import { queuedEvents } from "../limits.ts";
import type { DeliverableEvent } from "./deduplication.ts";

/**
 * The events that a watcher's consumer has not read yet. A long queue is compacted to the last event of each key,
 * separately before and after SYNCED.
 */
export class WatchEventQueue {
  /** The total size of the queued keys and values. */
  bytes = 0;
  private events: DeliverableEvent[] = [];
  /** The index of the first unread event. */
  private first = 0;
  /** Whether the last event that was read had `more`. */
  private isInGroup = false;
  private compactAt = queuedEvents;

  get length(): number {
    return this.events.length - this.first;
  }

  push(one: DeliverableEvent): void {
    this.events.push(one);
    this.bytes += sizeOf(one);
    if (this.length >= this.compactAt) this.compact();
  }

  shift(): DeliverableEvent | undefined {
    const one = this.events[this.first];
    if (one === undefined) return undefined;
    this.first++;
    this.isInGroup = one.more === true;
    this.bytes -= sizeOf(one);
    // Drop read events in batches, to amortize the copy without retaining them for long.
    if (this.first >= queuedEvents || this.first === this.events.length)
      this.replaceEvents(this.events.slice(this.first));
    return one;
  }

  clear(): void {
    this.replaceEvents([]);
    this.bytes = 0;
  }

  private compact(): void {
    const parts = [new Map<string, DeliverableEvent>()];
    const unread = this.events.slice(this.first);
    for (const one of unread) {
      const last = parts.at(-1);
      // Delete the key first, so that it moves to the position of its last event.
      last?.delete(one.key);
      last?.set(one.key, one);
      // Every initial value must be delivered before SYNCED, even if it has changed since.
      if (one.kind === "SYNCED") parts.push(new Map());
    }
    // Compaction drops and reorders the events of transactions, so the remaining events must be applied atomically as
    // one group (R32).
    const hasGroups = this.isInGroup || unread.some(({ more }) => more);
    this.replaceEvents(parts.flatMap((part) => (hasGroups ? markAsOneGroup([...part.values()]) : [...part.values()])));
    this.bytes = this.events.reduce((sum, one) => sum + sizeOf(one), 0);
    this.compactAt = Math.max(queuedEvents, 2 * this.length);
  }

  private replaceEvents(events: DeliverableEvent[]): void {
    this.events = events;
    this.first = 0;
  }
}

function markAsOneGroup(events: readonly DeliverableEvent[]): readonly DeliverableEvent[] {
  return events.map((one, index) => (index === events.length - 1 ? one : { ...one, more: true }));
}

function sizeOf({ key, value }: DeliverableEvent): number {
  return key.length + value.length;
}
