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
    for (const one of this.news.slice(this.first)) {
      const last = parts.at(-1);
      // Delete the key first, so that it moves to the position of its last event.
      last?.delete(one.key);
      last?.set(one.key, one);
      // Every initial value must be delivered before SYNCED, even if it has changed since.
      if (one.kind === "SYNCED") parts.push(new Map());
    }
    this.keep(parts.flatMap((part) => [...part.values()]));
    this.bytes = this.news.reduce((sum, one) => sum + sizeOf(one), 0);
    this.compactAt = Math.max(queuedEvents, 2 * this.length);
  }

  private keep(news: News[]): void {
    this.news = news;
    this.first = 0;
  }
}

function sizeOf({ key, value }: News): number {
  return key.length + value.length;
}
