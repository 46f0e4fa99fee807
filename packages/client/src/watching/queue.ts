import { queuedEvents } from "../limits.ts";
import type { News } from "./deduplication.ts";

/**
 * The events that a watcher's consumer has not read yet. A long queue is compacted to the last event of each key,
 * separately before and after SYNCED.
 */
export class Queue {
  /** The total size of the queued keys and values. */
  bytes = 0;
  private news: News[] = [];
  /** The index of the first unread event. */
  private first = 0;
  /** Whether the last event that was read had `more`. */
  private isInGroup = false;
  private compactAt = queuedEvents;

  get length(): number {
    return this.news.length - this.first;
  }

  push(one: News): void {
    this.news.push(one);
    this.bytes += sizeOf(one);
    if (this.length >= this.compactAt) this.compact();
  }

  shift(): News | undefined {
    const one = this.news[this.first];
    if (one === undefined) return undefined;
    this.first++;
    this.isInGroup = one.more === true;
    this.bytes -= sizeOf(one);
    // Drop read events in batches, to amortize the copy without retaining them for long.
    if (this.first >= queuedEvents || this.first === this.news.length) this.keep(this.news.slice(this.first));
    return one;
  }

  clear(): void {
    this.keep([]);
    this.bytes = 0;
  }

  private compact(): void {
    const parts = [new Map<string, News>()];
    const unread = this.news.slice(this.first);
    for (const one of unread) {
      const last = parts.at(-1);
      // Delete the key first, so that it moves to the position of its last event.
      last?.delete(one.key);
      last?.set(one.key, one);
      // Every initial value must be delivered before SYNCED, even if it has changed since.
      if (one.kind === "SYNCED") parts.push(new Map());
    }
    // Compaction drops and reorders the events of transactions, so the remaining ones form one group (R32).
    const hasGroups = this.isInGroup || unread.some(({ more }) => more);
    this.keep(parts.flatMap((part) => (hasGroups ? grouped([...part.values()]) : [...part.values()])));
    this.bytes = this.news.reduce((sum, one) => sum + sizeOf(one), 0);
    this.compactAt = Math.max(queuedEvents, 2 * this.length);
  }

  private keep(news: News[]): void {
    this.news = news;
    this.first = 0;
  }
}

function grouped(news: readonly News[]): readonly News[] {
  return news.map((one, index) => (index === news.length - 1 ? one : { ...one, more: true }));
}

function sizeOf({ key, value }: News): number {
  return key.length + value.length;
}
