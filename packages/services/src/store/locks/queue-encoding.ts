import type { Current } from "@quorate/replica";
import { type Lock, type QueueEntry, parseLock } from "../leases/content.ts";

// The JSON of a lock, memoized. When hundreds of waiters arrive at once, one round applies their steps in sequence, and each
// would otherwise parse and serialize the whole queue.

interface EncodedEntry {
  readonly json: string;
  readonly bytes: number;
}

/**
 * The lock that was encoded last. The replica passes each queue operation a copy of the payload, so it is recognized by
 * its bytes.
 */
let lastEncoded: { readonly payload: Buffer; readonly lock: Lock } | undefined;
const encodedEntries = new WeakMap<QueueEntry, EncodedEntry>();

/** Like {@link parseLock}, but reuses the last encoded lock if it has this payload. */
export function decodeLock(current: Pick<Current, "payload"> | undefined): Lock {
  return current !== undefined && lastEncoded?.payload.equals(current.payload) === true
    ? lastEncoded.lock
    : parseLock(current);
}

export function encodeLock(lock: Lock): Uint8Array {
  const { places, ...rest } = lock;
  const payload = Buffer.from(
    `{"places":[${places.map((queueEntry) => encodeEntry(queueEntry).json).join()}],${JSON.stringify(rest).slice(1)}`,
  );
  lastEncoded = { payload, lock };
  return payload;
}

/** The encoded size of these entries. */
export function encodedSizeOf(places: readonly QueueEntry[]): number {
  return places.reduce((sum, queueEntry) => sum + encodeEntry(queueEntry).bytes, 0);
}

function encodeEntry(queueEntry: QueueEntry): EncodedEntry {
  return encodedEntries.getOrInsertComputed(queueEntry, () => {
    const json = JSON.stringify(queueEntry);
    return { json, bytes: Buffer.byteLength(json) };
  });
}
