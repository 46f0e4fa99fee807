import { OperationError } from "../api/error.ts";
import type { Resolution } from "../api/transaction.ts";
import { textBytes } from "../content/text.ts";
import { type Bounds, checkPayload } from "../operations/bounded-change.ts";

export interface ResolutionBounds {
  readonly bounds: Bounds;
  /** The size limit of a peer message, which must hold a primary key with its commit record. */
  readonly frameBytesMax: number;
}

/** The margin for the rest of a register: its metadata, and the keys of the other transactions in a group. */
const envelopeBytes = 256 * 1024;

/** The overhead of a write in a commit record, excluding its key and payload. */
const writeBytes = 16;

/** The size of a write in a commit record. */
export function writeBytesOf(key: string, payload: Uint8Array | undefined, tag: string | undefined): number {
  return writeBytes + 3 * key.length + (payload?.length ?? 0) + textBytes(tag ?? "");
}

/** The size limit for the writes of one commit, if its commit record has `otherBytes` of other content. */
export function writesBytesMax(limits: ResolutionBounds, otherBytes = 0): number {
  return Math.min(limits.bounds.payloadBytesMax, recordBytesMax(limits) - otherBytes);
}

/** The space that a frame has for a commit record, beside the largest value of its primary key. */
function recordBytesMax({ bounds, frameBytesMax }: ResolutionBounds, primaryBytesMax = bounds.payloadBytesMax): number {
  return frameBytesMax - primaryBytesMax - envelopeBytes;
}

/** Returns the resolution of a transaction whose keys are given in sorted order. Throws if it is invalid or exceeds a limit. */
export function checked<Output>(
  resolution: Resolution<Output>,
  keys: readonly string[],
  limits: ResolutionBounds,
): Resolution<Output> {
  const { bounds } = limits;
  const { payloadBytesMax } = bounds;
  const isExempt = resolution.mayExceedValueLimit === true;
  const primaryBytesMax = (isExempt ? resolution.primaryBytesMax : undefined) ?? payloadBytesMax;
  checkKeys(resolution, keys);
  // The commit record also lists the keys that are only unlocked.
  const released = keys.reduce((sum, key) => sum + (resolution.writes.has(key) ? 0 : writeBytes + 3 * key.length), 0);
  const together = isExempt ? recordBytesMax(limits, primaryBytesMax) - released : writesBytesMax(limits, released);
  let bytes = 0;
  for (const [key, payload] of resolution.writes) {
    if (payload !== undefined) checkPayload(payload);
    const length = (payload?.length ?? 0) + (isExempt ? 0 : textBytes(resolution.tags?.get(key) ?? ""));
    const lengthMax = key === keys[0] ? primaryBytesMax : payloadBytesMax;
    if (length > lengthMax) throw tooLarge("each value in a transaction", length, lengthMax);
    bytes += writeBytesOf(key, payload, resolution.tags?.get(key));
  }
  // A single key needs no commit record entry, so only the value limit applies.
  if (keys.length > 1 && bytes > together) throw tooLarge("the total size of a transaction's writes", bytes, together);
  const isGrowing = [...resolution.writes.values()].some((payload) => payload !== undefined);
  if (!isGrowing || bounds.hasRoom()) return resolution;
  const detail = "the members' disks are full: the cluster rejects new data but still serves reads and deletes";
  throw new OperationError("NOSPACE", "not-applied", detail);
}

/** Throws if a transaction writes a key that it did not ask for. */
export function checkKeys({ writes }: Resolution<unknown>, keys: readonly string[]): void {
  for (const key of writes.keys()) {
    if (keys.includes(key)) continue;
    const detail = `the transaction writes ${JSON.stringify(key)}, which is not one of its declared keys`;
    throw new OperationError("INVALID_ARGUMENT", "not-applied", detail);
  }
}

function tooLarge(what: string, bytes: number, bytesMax: number): OperationError {
  return new OperationError(
    "VALUE_TOO_LARGE",
    "not-applied",
    `${what} must be at most ${bytesMax} bytes, got ${bytes}`,
  );
}
