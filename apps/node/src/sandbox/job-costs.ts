import { BoundedMap } from "@quorate/primitives";
import type { Job } from "@quorate/services/runner";

/**
 * How much work of one transition a process is given at a time. It runs its jobs in order, so this is how long they can
 * delay those of another transition. It exceeds the time that the node usually needs to send more.
 */
const turnMs = 20;
/** The weight of a new measurement. A single pause of the process must not shrink the following turns for long. */
const sampleWeight = 1 / 8;
const transitionsMax = 1_024;

/** The time that the jobs of one transition take. */
export class JobCost {
  #meanMs: number | undefined;

  /** The fraction of a turn that one job takes. Until one has been measured, a second job fills the turn. */
  get share(): number {
    return Math.min(0.5, (this.#meanMs ?? turnMs) / turnMs);
  }

  record(ms: number): void {
    this.#meanMs = this.#meanMs === undefined ? ms : this.#meanMs + sampleWeight * (ms - this.#meanMs);
  }
}

/** The costs of the transitions that have run recently. */
export class JobCosts {
  readonly #costs = new BoundedMap<string, JobCost>(transitionsMax);

  of({ kind, machine, steps }: Job): JobCost {
    return this.#costs.getOrInsertComputed(`${kind} ${machine} ${steps[0]?.[0]}`, () => new JobCost());
  }
}

/** Splits off the first tasks, at most `countMax`, that fit into the turns of their transitions beside those `sent`. */
export function takeTurns<Task extends { readonly cost: JobCost }>(
  waiting: readonly Task[],
  sent: readonly Task[],
  countMax: number,
): readonly [taken: Task[], rest: Task[]] {
  const used = new Map<JobCost, number>();
  for (const { cost } of sent) used.set(cost, (used.get(cost) ?? 0) + cost.share);
  const [taken, rest]: [Task[], Task[]] = [[], []];
  for (const task of waiting) {
    const share = taken.length < countMax ? (used.get(task.cost) ?? 0) : 1;
    if (share < 1) used.set(task.cost, share + task.cost.share);
    (share < 1 ? taken : rest).push(task);
  }
  return [taken, rest];
}
