import type { StoreId } from "@quorate/synod";
import type { Clock } from "./ports.ts";

/** A single-key operation that exceeded {@link Delays.operationMs}, whatever its outcome. */
export interface SlowOperation {
  /** The operation's key. */
  readonly key: string;
  /** The kind of operation. */
  readonly kind: "read" | "change";
  /** The duration in milliseconds. */
  readonly tookMs: number;
}

/** A step of a single-key operation that exceeded {@link Delays.stepMs}. */
export interface SlowStep {
  /** The operation's key. */
  readonly key: string;
  /**
   * The kind of step: a request to the members, forwarding to another node, running state machine code, or waiting for
   * a transaction that has locked the key.
   */
  readonly step: "prepare" | "accept" | "read" | "forward" | "machine" | "transaction";
  /** The duration in milliseconds. */
  readonly tookMs: number;
  /** The store whose reply completed the step. */
  readonly last?: StoreId | undefined;
  /** The stores that had not replied when the step completed. */
  readonly silent?: readonly StoreId[];
  /** The latency of each store that replied. Present only with {@link Delays.isDetailed}. */
  readonly answers?: readonly { readonly store: StoreId; readonly afterMs: number }[];
}

/**
 * Thresholds and callbacks for reporting slow operations. A slow step is reported when it ends, before its operation. A
 * fast operation costs only a clock read.
 */
export interface Delays {
  /** The threshold for a slow operation, in milliseconds. */
  readonly operationMs: number;
  /** Called when a slow operation ends. */
  readonly onOperation: (operation: SlowOperation) => void;
  /** The threshold for a slow step, in milliseconds. */
  readonly stepMs: number;
  /** Called when a slow step ends. */
  readonly onStep: (step: SlowStep) => void;
  /** Whether to measure the latency of every reply. */
  readonly isDetailed?: boolean;
}

/** Reports an operation that just ended, if it was slow. */
export function reportSlowOperation(
  { clock, delays }: { readonly clock: Clock; readonly delays?: Delays | undefined },
  kind: SlowOperation["kind"],
  key: string,
  startedAtMs: number,
): void {
  const tookMs = clock.now() - startedAtMs;
  if (delays !== undefined && tookMs >= delays.operationMs) delays.onOperation({ key, kind, tookMs });
}

/** Reports a step, if it was slow. */
export function reportSlowStep(delays: Delays | undefined, step: SlowStep): void {
  if (delays !== undefined && step.tookMs >= delays.stepMs) delays.onStep(step);
}
