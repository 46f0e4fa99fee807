import type { SlowStep } from "@quorate/replica";

/** The most steps that are kept per key. */
const stepsMax = 16;

/** A step, and when it ended. */
export type EndedStep = SlowStep & { readonly endedAtMs: number };

/** The latest steps of recently active keys. */
export class RecentSteps {
  readonly #keysMax: number;
  readonly #now: () => number;
  readonly #steps = new Map<string, EndedStep[]>();

  constructor(keysMax: number, now: () => number) {
    this.#keysMax = keysMax;
    this.#now = now;
  }

  /** Adds a step that ends now. */
  add(step: SlowStep): void {
    const steps = this.#steps.get(step.key) ?? [];
    if (steps.push({ ...step, endedAtMs: this.#now() }) > stepsMax) steps.shift();
    // Reinsert the key, so that the least recently used one is evicted.
    this.#steps.delete(step.key);
    this.#steps.set(step.key, steps);
    if (this.#steps.size > this.#keysMax)
      for (const oldest of this.#steps.keys()) return void this.#steps.delete(oldest);
  }

  forKey(key: string): readonly EndedStep[] {
    return this.#steps.get(key) ?? [];
  }
}

/**
 * Whether a step belongs to an operation that arrived at `arrivedAtMs`. An earlier step is one that the operation
 * waited for.
 */
export function isStepOfOperation({ endedAtMs, tookMs }: EndedStep, arrivedAtMs: number): boolean {
  return endedAtMs - tookMs >= arrivedAtMs - 1;
}
