import type { Holding } from "./interventions.ts";
import { type SettlerOptions, marksIn } from "./settler.ts";

export interface TurnsOptions extends Pick<SettlerOptions, "heldOf" | "phaseMs" | "clock"> {
  /** The prefix of this process's transaction ids. */
  readonly process: string;
}

/** The lock or commit record that prevents locking a key. */
export type Blocker = Exclude<Holding, { readonly kind: "held" }>;

/** A slot is the time in which a waiting node takes a free lock and the others see it: a prepare, an accept, a margin. */
const slotPhases = 3;

/** A waiting node lets this many transactions of other nodes pass before it asks for a free lock without delay. */
const passesMax = 2;

/** A node whose keys other nodes only read or write directly keeps them for this many pauses between two pauses. */
const tenurePauses = 4;

/** The maximum number of keys for which the start of a tenure is remembered. */
const knownMax = 4_096;

/**
 * Lets the coordinators of different nodes take turns on a key. Without it, the node that holds the Paxos promise would
 * lock the key again before any other could, and the waiting nodes would preempt each other's ballots. It affects only
 * timing, never safety.
 *
 * A waiting node watches its local store instead of running rounds. When the lock is released, the node that has waited
 * longest asks first, and the node that released it asks last.
 */
export class Turns {
  readonly #options: TurnsOptions;
  /** When another node first ran a round on a key that this node keeps locking. */
  readonly #wantedAtMs = new Map<string, number>();

  constructor(options: TurnsOptions) {
    this.#options = options;
  }

  /** Returns the transaction of another process that blocks a key, according to the local store. */
  blockerOf(key: string, isHome: boolean): Blocker | undefined {
    const { hold, note } = marksIn(this.#options.heldOf(key)) ?? {};
    if (hold !== undefined) return this.isForeign(hold.transaction) ? { kind: "refused", hold } : undefined;
    return isHome && note !== undefined && this.isForeign(note.transaction) ? { kind: "noted", note } : undefined;
  }

  isForeign(transaction: string): boolean {
    return processOf(transaction) !== this.#options.process;
  }

  /** How long to leave a free lock to nodes that have waited longer, after waiting for `passes` transactions. */
  delayMs(passes: number): number {
    return Math.max(0, passesMax - passes) * this.#slotMs();
  }

  /**
   * How long a group's keys stay unlocked after it. `hasWaited` tells whether it waited for another node's transaction,
   * and `wanted` is one of its keys on which another node ran a round meanwhile.
   */
  pauseMs(hasWaited: boolean, wanted: string | undefined): number {
    const pauseMs = (passesMax + 1) * this.#slotMs();
    if (hasWaited) return pauseMs;
    if (wanted === undefined) return 0;
    const nowMs = this.#options.clock.now();
    const sinceMs = this.#wantedAtMs.get(wanted);
    if (sinceMs === undefined) {
      if (this.#wantedAtMs.size >= knownMax) this.#wantedAtMs.clear();
      this.#wantedAtMs.set(wanted, nowMs);
    }
    if (sinceMs === undefined || nowMs - sinceMs < tenurePauses * pauseMs) return 0;
    this.#wantedAtMs.delete(wanted);
    return pauseMs;
  }

  #slotMs(): number {
    return Math.max(1, slotPhases * this.#options.phaseMs());
  }
}

export function transactionOf(blocker: Blocker): string {
  return (blocker.kind === "refused" ? blocker.hold : blocker.note).transaction;
}

/** Returns the process that coordinates a transaction. */
export function processOf(transaction: string): string {
  return transaction.slice(0, transaction.lastIndexOf("."));
}
