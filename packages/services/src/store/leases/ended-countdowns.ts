import { BoundedMap, fnv1a } from "@quorate/primitives";
import type { Clock } from "@quorate/replica";
import { ttlMsMin } from "../base/limits.ts";

/** Of each of the two maps. About 1 MiB. */
const entriesMax = 10_000;
/** Longer than the pause between two pages of a snapshot. */
const keptMs = 10 * 60_000;

/**
 * When the countdowns that a write has cancelled would have ended (R80). A snapshot still shows the values that they
 * belong to. Those of leases and expired keys are always recorded, because any voter may serve the next page.
 */
export class EndedCountdowns {
  readonly #clock: Clock;
  readonly #ends = new BoundedMap<string, number>(entriesMax);
  /** Keys that had time left. They are recorded only while snapshots with TTLs are read, so other writes do not pay. */
  readonly #earlyEnds = new BoundedMap<string, number>(entriesMax);
  #keptUntilMs: number | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Must be called before a snapshot is taken, and for each of its pages. */
  keep(): void {
    this.#keptUntilMs = this.#clock.now() + keptMs;
  }

  add(register: string, renewal: string, endsAtMs: number): void {
    const nowMs = this.#clock.now();
    // The voter that deletes an expired key may have started its countdown a little earlier.
    if (endsAtMs < nowMs + ttlMsMin) return void this.#ends.set(nameOf(register, renewal), endsAtMs);
    if (this.#keptUntilMs === undefined) return;
    if (nowMs < this.#keptUntilMs) return void this.#earlyEnds.set(nameOf(register, renewal), endsAtMs);
    this.#keptUntilMs = undefined;
    this.#earlyEnds.clear();
  }

  /** The latest end counts, because a snapshot does not show which of the leases with this id a key had. */
  addLease(register: string, endsAtMs: number): void {
    const name = nameOf(register, lastRenewal);
    this.#ends.set(name, Math.max(endsAtMs, this.#ends.get(name) ?? endsAtMs));
  }

  get(register: string, renewal: string): number | undefined {
    const name = nameOf(register, renewal);
    return this.#ends.get(name) ?? this.#earlyEnds.get(name);
  }
}

/** Stands for the last renewal of a lease that no longer exists. */
export const lastRenewal = "";

/** Has the same size for every register. `join` copies the renewal, which may be a slice of a larger string. */
function nameOf(register: string, renewal: string): string {
  return [fnv1a(register), register.length, renewal].join(" ");
}
