import type { Checked, Step } from "@quorate/services/transitions/job";

/** Has inputs of one machine checked, in order. Answers for as many as there was time for. */
export type CheckAll = (machine: string, steps: readonly Step[], bornAt: number) => Promise<readonly Checked[]>;

/** More than these go one after the other, so that what follows a check need not wait for all. */
const togetherMax = 256;

interface Gathered {
  readonly steps: Step[];
  readonly settle: ((result: Checked | undefined) => void)[];
}

/** Has inputs that come in one tick checked as one: the way to the process and back costs more than most checks. */
export class Checks {
  readonly #checkAll: CheckAll;
  readonly #gathered = new Map<string, Gathered>();

  constructor(checkAll: CheckAll) {
    this.#checkAll = checkAll;
  }

  /** Undefined if it was not come to, or one of those that were gathered with it stopped the process. */
  do(machine: string, step: Step, bornAt: number): Promise<Checked | undefined> {
    let gathered = this.#gathered.get(machine);
    if (gathered === undefined) {
      gathered = { steps: [], settle: [] };
      this.#gathered.set(machine, gathered);
      const started = gathered;
      queueMicrotask(() => void this.#flush(machine, started, bornAt));
    }
    const { steps, settle } = gathered;
    steps.push(step);
    if (steps.length === togetherMax) void this.#flush(machine, gathered, bornAt);
    return new Promise((resolve) => settle.push(resolve));
  }

  async #flush(machine: string, gathered: Gathered, bornAt: number): Promise<void> {
    if (this.#gathered.get(machine) !== gathered) return;
    this.#gathered.delete(machine);
    const { steps, settle } = gathered;
    // One that is alone is checked where it is known whose it is.
    const results = steps.length === 1 ? [] : await this.#checkAll(machine, steps, bornAt);
    for (const [index, resolve] of settle.entries()) resolve(results[index]);
  }
}
