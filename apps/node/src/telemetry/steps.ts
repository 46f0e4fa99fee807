import type { SlowStep } from "@quorate/replica";

/** So many steps of a key are remembered. */
const stepsMax = 16;

/** A step, and when it ended. */
export type EndedStep = SlowStep & { readonly endedAtMs: number };

/** The last steps of those keys that had any lately. */
export class RecentSteps {
  readonly #keysMax: number;
  readonly #now: () => number;
  readonly #steps = new Map<string, EndedStep[]>();

  constructor(keysMax: number, now: () => number) {
    this.#keysMax = keysMax;
    this.#now = now;
  }

  /** Adds one that ends now. */
  add(step: SlowStep): void {
    const steps = this.#steps.get(step.key) ?? [];
    if (steps.push({ ...step, endedAtMs: this.#now() }) > stepsMax) steps.shift();
    // The key that had one last is forgotten last.
    this.#steps.delete(step.key);
    this.#steps.set(step.key, steps);
    if (this.#steps.size > this.#keysMax)
      for (const oldest of this.#steps.keys()) return void this.#steps.delete(oldest);
  }

  of(key: string): readonly EndedStep[] {
    return this.#steps.get(key) ?? [];
  }
}

/** Whether a step is part of an operation that came at a time. One that began before is another's, for which it waited. */
export function isPartOf({ endedAtMs, tookMs }: EndedStep, cameAtMs: number): boolean {
  return endedAtMs - tookMs >= cameAtMs - 1;
}
