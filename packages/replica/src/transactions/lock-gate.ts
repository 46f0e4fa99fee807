import { createDeferred } from "@quorate/primitives";
import type { Clock } from "../api/ports.ts";
import { type TransactionStep, PendingTransactionStep, type WaitingTransactionStep } from "../operations/operation.ts";
import type { LockResult } from "./steps.ts";

/**
 * Lets a transaction lock its secondary keys in the same round trip as its primary key (R23).
 *
 * An operation that encounters a secondary lock and finds the primary key unlocked removes that lock. So the secondary
 * locks are proposed only after the primary lock, and count only if that first proposal is chosen: a quorum had
 * promised its ballot before any secondary lock existed, so every later round on the primary key either sees it or
 * defeats it.
 */
export class LockGate {
  readonly #clock: Clock;
  readonly #waitMs: number;
  #state: "pending" | "open" | "closed" = "pending";
  #proposals = 0;
  #pending: PendingTransactionStep | undefined;
  #wake: (() => void) | undefined;

  /**
   * `waitMs` limits how long secondary lock requests wait for the primary lock's proposal, because they block other
   * operations on their keys meanwhile.
   */
  constructor(clock: Clock, waitMs: number) {
    this.#clock = clock;
    this.#waitMs = waitMs;
  }

  /** Whether the primary lock, once it is chosen, protects the secondary locks. */
  get isValid(): boolean {
    return this.#proposals === 1;
  }

  /** Called for each accept phase that carries the request for the primary lock. */
  readonly onProposed = (result: LockResult): void => {
    this.#proposals++;
    this.#settle(result.kind === "held" ? "open" : "closed");
  };

  /** Drops the requests for secondary locks, unless the primary lock has already been proposed. */
  readonly close = (): void => this.#settle("closed");

  /**
   * Delays the request for a secondary lock until the primary lock has been proposed. Its output is undefined if it was
   * dropped.
   */
  guard(lock: TransactionStep<LockResult>): WaitingTransactionStep<LockResult | undefined> {
    return (envelope, position) => {
      if (this.#state === "pending") return (this.#pending ??= this.#createPendingStep());
      return this.#state === "open" ? lock(envelope, position) : { kind: "keep", output: undefined };
    };
  }

  #createPendingStep(): PendingTransactionStep {
    const { promise, resolve } = createDeferred<void>();
    const cancel = this.#clock.after(this.#waitMs, this.close);
    this.#wake = () => {
      cancel();
      resolve();
    };
    return new PendingTransactionStep(promise);
  }

  #settle(state: "open" | "closed"): void {
    if (this.#state !== "pending") return;
    this.#state = state;
    this.#wake?.();
  }
}
