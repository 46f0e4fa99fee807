/** The maximum number of keys whose conflicts are remembered. The least recently contended ones are evicted. */
const keysMax = 4_096;

/**
 * Records when this node's transactions last conflicted with another node on each key, by encountering its lock or by
 * losing a ballot. On a slow network, competing nodes mostly preempt each other before any lock is stored. The table
 * performs no I/O.
 */
export class ContentionTable {
  readonly #conflictAtMs = new Map<string, number>();

  record(key: string, nowMs: number): void {
    this.#conflictAtMs.delete(key);
    this.#conflictAtMs.set(key, nowMs);
    if (this.#conflictAtMs.size > keysMax) this.#conflictAtMs.delete(this.#conflictAtMs.keys().next().value as string);
  }

  isContended(key: string, sinceMs: number): boolean {
    return (this.#conflictAtMs.get(key) ?? Number.NEGATIVE_INFINITY) >= sinceMs;
  }
}
