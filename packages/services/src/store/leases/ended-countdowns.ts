import { BoundedMap, fnv1a } from "@quorate/primitives";
import type { Clock } from "@quorate/replica";

/** About 1 MiB. */
const entriesMax = 10_000;
/** Longer than the pause between two pages of a snapshot. */
const keptMs = 10 * 60_000;

/**
 * When the countdowns that a write has cancelled would have ended (R80). A snapshot still shows the values that they
 * belong to. They are recorded only while snapshots with TTLs are read, so other writes do not pay for them.
 */
export class EndedCountdowns {
  readonly #clock: Clock;
  readonly #ends = new BoundedMap<string, number>(entriesMax);
  #keptUntilMs: number | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Must be called before a snapshot is taken, and for each of its pages. */
  keep(): void {
    this.#keptUntilMs = this.#clock.now() + keptMs;
  }

  add(register: string, renewal: string, endsAtMs: number): void {
    if (this.#keptUntilMs === undefined) return;
    if (this.#clock.now() < this.#keptUntilMs) return void this.#ends.set(nameOf(register, renewal), endsAtMs);
    this.#keptUntilMs = undefined;
    this.#ends.clear();
  }

  get(register: string, renewal: string): number | undefined {
    return this.#ends.get(nameOf(register, renewal));
  }
}

/** Stands for the last renewal of a lease that no longer exists. */
export const lastRenewal = "";

/** Has the same size for every register. `join` copies the renewal, which may be a slice of a larger string. */
function nameOf(register: string, renewal: string): string {
  return [fnv1a(register), register.length, renewal].join(" ");
}
