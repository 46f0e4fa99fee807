import { noBytes } from "../wire/codec.ts";
import type { KeyValue } from "../wire/messages.ts";
import { fromKey } from "./keys.ts";

/** One change of a key. A tombstone has only a key and a `modRevision`, so its `version` is 0. */
export interface Version extends Omit<KeyValue, "key"> {
  readonly key: string;
}

/** Returns the length of the prefix of sorted items for which `isBefore` holds. */
export function bisect<Item>(items: readonly Item[], isBefore: (item: Item) => boolean): number {
  let low = 0;
  for (let high = items.length; low < high;) {
    const middle = (low + high) >>> 1;
    if (isBefore(items[middle] as Item)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns the number of versions, oldest first, that precede a revision. */
export function countBefore(versions: readonly Version[], revision: number): number {
  return bisect(versions, ({ modRevision }) => modRevision < revision);
}

/** Returns the version of a key that a read at a revision sees. */
export function visibleAt(versions: readonly Version[], revision: number): Version | undefined {
  const count = countBefore(versions, revision + 1);
  const found = count === 0 ? undefined : versions[count - 1];
  return found?.version === 0 ? undefined : found;
}

export function toKeyValue({ key, createRevision, modRevision, version, value, lease }: Version): KeyValue {
  return { key: fromKey(key), createRevision, modRevision, version, value, lease };
}

export function tombstone(key: Uint8Array, modRevision: number): KeyValue {
  return { key, createRevision: 0, modRevision, version: 0, value: noBytes, lease: 0n };
}
