/** Tells the other writers of some keys that a caller has read them, and is about to commit if they are unchanged. */
export interface Intent {
  /** Announces the keys to all members, in place of earlier ones. The intent expires after `ttlMs`, or at most 4 s. */
  declare(keys: readonly string[], ttlMs: number): void;
  withdraw(): void;
}

/**
 * Lets a read-modify-write that spans several operations go before younger writes (R39). Intents are advisory: no store
 * refuses a request because of one, so only writers that call `waitFor` are delayed.
 */
export interface Intents {
  create(): Intent;
  /** Waits until the intents that are on the keys now have ended, or for `timeoutMs`. Undefined if there are none. */
  waitFor(keys: readonly string[], timeoutMs: number): Promise<void> | undefined;
  /** Whether `waitFor` is certain to find nothing, for any key. */
  readonly isEmpty: boolean;
}
