import type { Checked, Step } from "@quorate/services/runner";

/** Validates inputs of one machine in order. May return fewer results if time runs out. */
export type CheckAll = (machine: string, steps: readonly Step[], submittedAt: number) => Promise<readonly Checked[]>;

/** The maximum batch, so that the first operations need not wait for all checks. */
const togetherMax = 256;

interface Gathered {
  readonly steps: Step[];
  readonly settle: ((result: Checked | undefined) => void)[];
}

/** Batches the input checks of one tick, because the round trip to the process costs more than most checks. */
export class InputChecks {
  readonly #checkAll: CheckAll;
  readonly #gathered = new Map<string, Gathered>();

  constructor(checkAll: CheckAll) {
    this.#checkAll = checkAll;
  }

  /** Resolves with undefined if the check did not run, or its batch stopped the process. */
  do(machine: string, step: Step, submittedAt: number): Promise<Checked | undefined> {
    let gathered = this.#gathered.get(machine);
    if (gathered === undefined) {
      gathered = { steps: [], settle: [] };
      this.#gathered.set(machine, gathered);
      const started = gathered;
      queueMicrotask(() => void this.#flush(machine, started, submittedAt));
    }
    const { steps, settle } = gathered;
    steps.push(step);
    if (steps.length === togetherMax) void this.#flush(machine, gathered, submittedAt);
    return new Promise((resolve) => settle.push(resolve));
  }

  async #flush(machine: string, gathered: Gathered, submittedAt: number): Promise<void> {
    if (this.#gathered.get(machine) !== gathered) return;
    this.#gathered.delete(machine);
    const { steps, settle } = gathered;
    // The caller runs a single check itself, so that a failure is attributed to it.
    const results = steps.length === 1 ? [] : await this.#checkAll(machine, steps, submittedAt);
    for (const [index, resolve] of settle.entries()) resolve(results[index]);
  }
}
