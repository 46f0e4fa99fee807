/**
 * Checks fencing tokens on behalf of a resource that a lock protects: it rejects any token lower than the highest it
 * has accepted. If the protected data is persistent, store `last` with the data in the same write.
 */
export class Fence {
  /** The highest fencing token accepted so far. */
  last: number;

  constructor(last = 0) {
    this.last = last;
  }

  /** Returns true and records the token, unless a higher token has already been accepted. */
  admits(fence: number): boolean {
    if (!Number.isSafeInteger(fence)) throw new TypeError(`\`fence\` must be an integer, got ${String(fence)}`);
    if (fence < this.last) return false;
    this.last = fence;
    return true;
  }
}
