/** Killed processes may waste this share of one CPU, after an initial allowance. */
const wastedCpuShare = 0.25;
const allowanceMs = 5_000;
/** The approximate cost of killing a process and starting another. */
const startMs = 300;

/** Tracks the CPU time wasted on killed processes, so that runaway transitions cannot saturate the host. */
export class RestartBudget {
  #debtMs = 0;
  #at = 0;

  /** Records a process that was killed after running for `silentMs`. */
  recordKill(silentMs: number): void {
    this.#debtMs = this.#remainingDebtMs() + silentMs + startMs;
    this.#at = performance.now();
  }

  /** How long to wait before running the next transition that is suspected of hanging or crashing a process. */
  get pauseMs(): number {
    return Math.max(0, (this.#remainingDebtMs() - allowanceMs) / wastedCpuShare);
  }

  #remainingDebtMs(): number {
    return Math.max(0, this.#debtMs - (performance.now() - this.#at) * wastedCpuShare);
  }
}
