import { waitForCallback } from "@quorate/primitives";
import type { Txn, TxnStep } from "@quorate/protos/codecs";
import { type Clock, placementTuning } from "@quorate/replica";

/** Identifies the attempts of one read-modify-write. */
export type Retry = NonNullable<Txn<TxnStep>["retry"]>;

/** The registers of a transaction, as far as they affect the order of transactions. */
export interface Footprint {
  readonly compared: readonly string[];
  readonly written: readonly string[];
}

interface Reservation {
  readonly id: string;
  /** When the first attempt began. */
  readonly beganAtMs: number;
  registers: readonly string[];
  /** Stops the expiry timer, which runs only between attempts. */
  cancelExpiry: () => void;
  readonly waiters: Set<(isReleased: true) => void>;
}

const { windowMsMin, windowPhases, waitFraction, slowFactor } = placementTuning;

/** The maximum number of reservations. Further retries run without one. */
const reservationsMax = 4_096;

/**
 * Gives a retried read-modify-write priority over the transactions that run on this node. Its compared registers are
 * reserved until an attempt succeeds, and younger transactions that write them wait.
 * A transaction waits only for older ones, so waits form no cycle.
 * Reservations are local and advisory: they change the order of transactions, never their results.
 */
export class Reservations {
  readonly #clock: Clock;
  readonly #byId = new Map<string, Reservation>();
  /** The reservations of each register, in ascending order of `beganAtMs`. */
  readonly #byRegister = new Map<string, Reservation[]>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get size(): number {
    return this.#byId.size;
  }

  /**
   * Runs an attempt after the older retries that it would invalidate. `hasConflicted` returns whether another attempt
   * will follow.
   */
  async run<Result>(
    { compared, written }: Footprint,
    retry: Retry | undefined,
    deadline: number,
    attempt: () => Promise<Result>,
    hasConflicted: (result: Result) => boolean,
    phaseMs = 0,
  ): Promise<Result> {
    const nowMs = this.#clock.now();
    const own = retry && this.#reserve(retry, compared, nowMs);
    // The delay must leave time to run the transaction before its deadline, or before its sender stops waiting.
    const waitMsMax = Math.max(windowMsMin, waitFraction * windowPhases * phaseMs);
    const untilMs = nowMs + Math.min(waitMsMax, waitFraction * (deadline - nowMs));
    let keepMs = 0;
    try {
      for (;;) {
        const older = this.#findYoungestBlocker(own?.beganAtMs ?? nowMs, written);
        if (older === undefined || !(await this.#waitForRelease(older, untilMs))) break;
      }
      const result = await attempt();
      // A forwarded retry also needs a round trip between this node and its sender.
      if (retry !== undefined && hasConflicted(result))
        keepMs = Math.min(windowMsMin, retry.reserveMs) + slowFactor * phaseMs;
      return result;
    } finally {
      if (own !== undefined) this.#retainFor(own, keepMs);
    }
  }

  /** Releases all reservations. */
  stop(): void {
    for (const reservation of this.#byId.values()) this.#release(reservation);
  }

  #reserve({ id, ageMs }: Retry, registers: readonly string[], nowMs: number): Reservation | undefined {
    const known = this.#byId.get(id);
    if (known === undefined && this.#byId.size >= reservationsMax) return undefined;
    const own = known ?? { id, beganAtMs: nowMs - ageMs, registers: [], cancelExpiry: () => {}, waiters: new Set() };
    own.cancelExpiry();
    this.#byId.set(id, own);
    this.#indexByRegister(own, [...new Set(registers)]);
    return own;
  }

  #indexByRegister(reservation: Reservation, registers: readonly string[]): void {
    for (const register of reservation.registers) {
      const queue = this.#byRegister.get(register) ?? [];
      queue.splice(queue.indexOf(reservation), 1);
      if (queue.length === 0) this.#byRegister.delete(register);
    }
    reservation.registers = registers;
    for (const register of registers) {
      const queue = this.#byRegister.get(register) ?? [];
      queue.splice(queue.findLastIndex(({ beganAtMs }) => beganAtMs <= reservation.beganAtMs) + 1, 0, reservation);
      this.#byRegister.set(register, queue);
    }
  }

  /**
   * Returns the youngest of the older reservations that block these registers. Waiting for that one means that a
   * release wakes few waiters.
   */
  #findYoungestBlocker(beganAtMs: number, registers: readonly string[]): Reservation | undefined {
    let youngest: Reservation | undefined;
    for (const register of registers) {
      const older = this.#byRegister.get(register)?.findLast((other) => other.beganAtMs < beganAtMs);
      if (older !== undefined && (youngest === undefined || older.beganAtMs > youngest.beganAtMs)) youngest = older;
    }
    return youngest;
  }

  /** Resolves with undefined if the reservation still exists at `untilMs`. */
  #waitForRelease({ waiters }: Reservation, untilMs: number): Promise<true | undefined> {
    return waitForCallback<true>(this.#clock, untilMs - this.#clock.now(), (wake) => {
      waiters.add(wake);
      return () => void waiters.delete(wake);
    });
  }

  #retainFor(reservation: Reservation, forMs: number): void {
    // A concurrent attempt with the same id may have released it.
    if (this.#byId.get(reservation.id) !== reservation) return;
    if (forMs === 0) return this.#release(reservation);
    reservation.cancelExpiry();
    reservation.cancelExpiry = this.#clock.after(forMs, () => this.#release(reservation));
  }

  #release(reservation: Reservation): void {
    reservation.cancelExpiry();
    this.#byId.delete(reservation.id);
    this.#indexByRegister(reservation, []);
    for (const wake of reservation.waiters) wake(true);
  }
}
