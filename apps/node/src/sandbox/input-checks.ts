import type { Checked, Step } from "@quorate/services/runner";

/** Validates inputs of one machine in order. May return fewer results if time runs out. */
export type CheckAll = (machine: string, steps: readonly Step[], submittedAt: number) => Promise<readonly Checked[]>;

/** The maximum batch size, so that the first operations need not wait for all input checks. */
const batchSizeMax = 256;

interface CheckBatch {
  readonly steps: Step[];
  readonly settle: ((result: Checked | undefined) => void)[];
}

/** Batches the input checks of one tick, because the round trip to the process costs more than most checks. */
export class InputChecks {
  readonly #checkAll: CheckAll;
  readonly #batches = new Map<string, CheckBatch>();

  constructor(checkAll: CheckAll) {
    this.#checkAll = checkAll;
  }

  /** Resolves with undefined if the check did not run, or its batch stopped the process. */
  check(machine: string, step: Step, submittedAt: number): Promise<Checked | undefined> {
    let batch = this.#batches.get(machine);
    if (batch === undefined) {
      batch = { steps: [], settle: [] };
      this.#batches.set(machine, batch);
      const started = batch;
      queueMicrotask(() => void this.#flush(machine, started, submittedAt));
    }
    const { steps, settle } = batch;
    steps.push(step);
    if (steps.length === batchSizeMax) void this.#flush(machine, batch, submittedAt);
    return new Promise((resolve) => settle.push(resolve));
  }

  async #flush(machine: string, batch: CheckBatch, submittedAt: number): Promise<void> {
    if (this.#batches.get(machine) !== batch) return;
    this.#batches.delete(machine);
    const { steps, settle } = batch;
    // A lone input is left for the caller to validate, so that a process failure is attributed to that input.
    const results = steps.length === 1 ? [] : await this.#checkAll(machine, steps, submittedAt);
    for (const [index, resolve] of settle.entries()) resolve(results[index]);
  }
}
