import type { Ballot } from "@quorate/synod";

/** The priority of one operation, from its first conflict until it ends (R39). */
export interface Ticket {
  readonly ballot: Ballot;
  readonly hasKeys: boolean;
  /** Whether the local store shows an older ticket of another process on one of the reserved keys. */
  readonly isBlocked: boolean;
  /** Adds keys to the ticket. */
  reserve(keys: readonly string[]): void;
  /**
   * Waits for the blocking ticket, but only until the next renewal is due. The caller must then let other local work use
   * the keys, because the blocking operation may in turn be waiting for that work.
   */
  wait(): Promise<void>;
  /** Gives up the keys, but keeps the priority. */
  release(): void;
  /** Gives up the keys and the priority, so that the tickets that are waiting now go first. */
  requeue(): void;
  /** Must be called when the operation has ended. */
  close(): void;
}
