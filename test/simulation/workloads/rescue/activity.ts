import type { Client } from "@quorate/client";
import type { Stream } from "@quorate/simulator/services";

/** What one call of an activity may use. */
export interface Turn {
  readonly client: Client;
  readonly stream: Stream;
  /** Unique, and increasing across both clusters. */
  readonly token: number;
  readonly isRescued: boolean;
  /** The report of the restore. */
  readonly repairs: readonly string[];
  /** Reports a violation. */
  readonly fail: (detail: string) => void;
}

/** A program that runs before a disaster, and starts again on the rescued cluster. Faults may reject its calls. */
export interface Activity {
  /** The number of processes that call `step` in a loop. */
  readonly callers: number;
  step(turn: Turn): Promise<void>;
  /** Verifies the final state, once the faults have stopped. */
  check?(turn: Turn): Promise<void>;
}
