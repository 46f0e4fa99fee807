import { OperationError } from "../api/error.ts";
import type { Resolution } from "../api/transaction.ts";
import { type Bounds, checkPayload } from "../operations/bounded-change.ts";

export interface ResolutionBounds {
  readonly bounds: Bounds;
  /** The longest message between nodes, in which a home travels with its note. */
  readonly frameBytesMax: number;
}

/** About what a register takes beside its payload and the writes of a note. */
const envelopeBytes = 256 * 1024;

/** The overhead of a write in a commit record, excluding its key and payload. */
const writeBytes = 16;

/** Throws unless a transaction may decide so: nothing is changed then. */
export function checked<Output>(
  resolution: Resolution<Output>,
  keys: readonly string[],
  { bounds, frameBytesMax }: ResolutionBounds,
): Resolution<Output> {
  const { payloadBytesMax } = bounds;
  checkKeys(resolution, keys);
  // The note names those, too, that are only released.
  const released = keys.reduce((sum, key) => sum + (resolution.writes.has(key) ? 0 : writeBytes + 3 * key.length), 0);
  const together = Math.min(payloadBytesMax, frameBytesMax - payloadBytesMax - envelopeBytes - released);
  let bytes = 0;
  for (const [key, payload] of resolution.writes) {
    if (payload !== undefined) checkPayload(payload);
    const length = (payload?.length ?? 0) + 3 * (resolution.tags?.get(key)?.length ?? 0);
    if (length > payloadBytesMax) throw tooLarge("each value in a transaction", length, payloadBytesMax);
    bytes += writeBytes + 3 * key.length + length;
  }
  if (bytes > together) throw tooLarge("the total size of a transaction's writes", bytes, together);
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
