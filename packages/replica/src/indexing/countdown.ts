import type { CountdownClock, IndexItem, StoredCountdown } from "../api/local-index.ts";

/** The state of a register's countdown, which the register does not determine. */
export interface CountdownRecord extends StoredCountdown {
  /** Set while the entry is a placeholder: its order in the queue, and the data that it gets when it is moved. */
  readonly placeholder?: readonly [order: number, data: string] | undefined;
}

export function countdownKeyOf(key: string): string {
  return `.due\0${key}`;
}

export function encodeCountdown({ order, renewal, placeholder }: CountdownRecord): string {
  return JSON.stringify(placeholder === undefined ? [order, renewal] : [order, renewal, placeholder]);
}

export function decodeCountdown(record: string | undefined): CountdownRecord | undefined {
  if (record === undefined) return undefined;
  const [order, renewal, placeholder] = JSON.parse(record) as [number, string, CountdownRecord["placeholder"]];
  return { order, renewal, placeholder };
}

export function hasCountdown({ countdown }: IndexItem): boolean {
  return countdown !== undefined;
}

/** Returns a register's countdown after a write: `old` itself if nothing has changed. */
export function nextCountdown(
  clock: CountdownClock | undefined,
  key: string,
  items: readonly IndexItem[],
  old: CountdownRecord | undefined,
): CountdownRecord | undefined {
  const item = items.find(hasCountdown);
  if (item?.countdown === undefined) return undefined;
  const { countdown, data = "" } = item;
  const { renewal, ttlMs } = countdown;
  if (renewal === old?.renewal) return (old.placeholder?.[1] ?? data) === data ? old : { order: old.order, renewal };
  const order = Math.min(Math.ceil(clock?.dueOf(key, countdown) ?? Infinity), Number.MAX_SAFE_INTEGER);
  // A placeholder has no data, so it would look like such an entry.
  if (data === "") return { order, renewal };
  const queued = old?.placeholder?.[0] ?? old?.order ?? Infinity;
  // With more than half a TTL left, the next of a series of regular renewals comes before the placeholder is due.
  const mayStay = queued <= order && order - queued < ttlMs / 2;
  return { order, renewal, placeholder: mayStay ? [queued, data] : undefined };
}
