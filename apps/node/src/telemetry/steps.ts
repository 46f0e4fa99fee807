import type { SlowStep } from "@quorate/replica";
import { BoundedMap } from "@quorate/primitives";

/** The maximum number of protocol steps that are kept per key. */
const stepsMax = 16;

/** A timed protocol step, such as a prepare or accept phase, with its end time. */
export type EndedStep = SlowStep & { readonly endedAtMs: number };

/** The latest steps of recently active keys. */
export class RecentSteps {
  readonly #now: () => number;
  readonly #steps: BoundedMap<string, EndedStep[]>;

  constructor(keysMax: number, now: () => number) {
    this.#steps = new BoundedMap(keysMax);
    this.#now = now;
  }

  /** Adds a step that ends now. */
  add(step: SlowStep): void {
    const steps = this.#steps.get(step.key) ?? [];
    if (steps.push({ ...step, endedAtMs: this.#now() }) > stepsMax) steps.shift();
    this.#steps.set(step.key, steps);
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
