import { type OperationError, notAppliedError } from "../api/error.ts";
import type { Resolution } from "../api/transaction.ts";
import { utf8Length } from "../encoding/text.ts";
import { type Bounds, checkPayload, valueLimitOf, noSpaceError } from "../operations/bounded-change.ts";

export interface ResolutionBounds {
  readonly bounds: Bounds;
  /** The size limit of a peer message, which must hold a primary key with its commit record. */
  readonly frameBytesMax: number;
}

/**
 * The space reserved for the other fields of a primary key's register, including a metadata tag that a later change may
 * store.
 */
const envelopeBytes = 256 * 1024;

/** The size of a key's framing, revision and version in a commit record. */
export const entryBytes = 64;

/** The size that a write adds to the entry of its key in a commit record. */
export function writeBytesOf(payload: Uint8Array | undefined, tag: string | undefined): number {
  return payload === undefined ? 0 : payload.length + utf8Length(tag ?? "");
}

/** The size limit for the writes of a group whose keys take `keysBytes` of its commit record. */
export function writesBytesMax({ bounds, frameBytesMax }: ResolutionBounds, keysBytes: number): number {
  return Math.min(bounds.payloadBytesMax, frameBytesMax - bounds.payloadBytesMax - envelopeBytes - keysBytes);
}

/**
 * Validates and returns the writes and output of a transaction whose keys are given in sorted order. Throws if they are
 * invalid or exceed a limit. Each value has the same limit as in a change, and the commit record must fit into a frame.
 */
export function validateResolution<Output>(
  resolution: Resolution<Output>,
  keys: readonly string[],
  { bounds, frameBytesMax }: ResolutionBounds,
): Resolution<Output> {
  const { writes, tags, primaryBytesMax } = resolution;
  checkKeys(resolution, keys);
  // While the commit record exists, a change may give the primary key a value of the maximum size.
  let primaryBytes = primaryBytesMax ?? bounds.payloadBytesMax;
  let recordBytes = 0;
  for (const key of keys) {
    const payload = writes.get(key);
    const isPrimary = key === keys[0];
    if (payload !== undefined) {
      checkPayload(payload);
      const lengthMax = (isPrimary ? primaryBytesMax : undefined) ?? valueLimitOf(bounds, key);
      if (payload.length > lengthMax) throw tooLargeError("each value in a transaction", payload.length, lengthMax);
    }
    const bytes = writeBytesOf(payload, tags?.get(key));
    if (isPrimary) primaryBytes = Math.max(primaryBytes, bytes);
    else recordBytes += entryBytes + utf8Length(key) + bytes;
  }
  const recordBytesMax = frameBytesMax - primaryBytes - envelopeBytes;
  if (keys.length > 1 && recordBytes > recordBytesMax) {
    throw tooLargeError("the total size of a transaction's keys and writes", recordBytes, recordBytesMax);
  }
  const isGrowing = resolution.freesSpace !== true && [...writes.values()].some((payload) => payload !== undefined);
  if (!isGrowing || bounds.hasSpace()) return resolution;
  throw noSpaceError();
}

/** Throws if a transaction writes a key that it did not declare. */
export function checkKeys({ writes }: Resolution<unknown>, keys: readonly string[]): void {
  if (keys.filter((key) => writes.has(key)).length === writes.size) return;
  const undeclared = [...writes.keys()].find((key) => !keys.includes(key));
  const detail = `the transaction writes ${JSON.stringify(undeclared)}, which is not one of its declared keys`;
  throw notAppliedError("INVALID_ARGUMENT", detail);
}

function tooLargeError(what: string, bytes: number, bytesMax: number): OperationError {
  return notAppliedError("VALUE_TOO_LARGE", `${what} must be at most ${bytesMax} bytes, got ${bytes}`);
}
