// The sizes that count against the quota approximate memory use. They decide whether a command succeeds, so changing
// one changes the stored format.

export const leaseBytes = 512;
export const valueOverheadBytes = 512;
/** Smaller than any value, so that a delete frees space even if compaction must keep its tombstone. */
const tombstoneOverheadBytes = 192;

interface Sized {
  readonly key: string | Uint8Array;
  readonly value: Uint8Array;
  readonly version: number;
}

/** Keys count twice because, unlike values, they occupy the JavaScript heap, whose limit can be as low as the quota. */
export function sizeOf({ key, value, version }: Sized): number {
  return 2 * key.length + value.length + (version === 0 ? tombstoneOverheadBytes : valueOverheadBytes);
}

/**
 * kube-apiserver compacts only after it has written a revision number to this key, so a full store must accept that
 * write. The limits bound the excess to about 600 KiB.
 */
export function isExemptFromQuota(key: string, value: Uint8Array, storedVersions: number): boolean {
  return key === "compact_rev_key" && value.length <= 20 && storedVersions < 1024;
}
