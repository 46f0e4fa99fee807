import type { Current } from "@quorate/replica";
import { type Lock, type QueueEntry, parseLock } from "../leases/content.ts";

// The JSON of a lock, memoized. When hundreds of waiters arrive at once, one round applies their steps in sequence, and each
// would otherwise parse and serialize the whole queue.

interface EncodedEntry {
  readonly json: string;
  readonly bytes: number;
}

/** The replica passes each step a copy of the payload, so the last one is recognized by its bytes. */
let last: { readonly payload: Buffer; readonly lock: Lock } | undefined;
const entries = new WeakMap<QueueEntry, EncodedEntry>();

/** Like {@link parseLock}, but reuses the last encoded lock if it has this payload. */
export function decodeLock(current: Pick<Current, "payload"> | undefined): Lock {
  return current !== undefined && last?.payload.equals(current.payload) === true ? last.lock : parseLock(current);
}

export function encodeLock(lock: Lock): Uint8Array {
  const { places, ...rest } = lock;
  const payload = Buffer.from(
    `{"places":[${places.map((place) => encodeEntry(place).json).join()}],${JSON.stringify(rest).slice(1)}`,
  );
  last = { payload, lock };
  return payload;
}

/** The encoded size of these entries. */
export function encodedSizeOf(places: readonly QueueEntry[]): number {
  return places.reduce((sum, place) => sum + encodeEntry(place).bytes, 0);
}

function encodeEntry(place: QueueEntry): EncodedEntry {
  const known = entries.get(place);
  if (known !== undefined) return known;
  const json = JSON.stringify(place);
  const entry = { json, bytes: Buffer.byteLength(json) };
  entries.set(place, entry);
  return entry;
}
