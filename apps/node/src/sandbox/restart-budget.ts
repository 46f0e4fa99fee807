/** Killed processes may waste this share of one CPU, after an initial allowance. */
const share = 0.25;
const freeMs = 5_000;
/** The approximate cost of killing a process and starting another. */
const startMs = 300;

/** Tracks the CPU time wasted on killed processes, so that runaway transitions cannot saturate the host. */
export class RestartBudget {
  #ms = 0;
  #at = 0;

  /** Records a process that was killed after running for `silentMs`. */
  add(silentMs: number): void {
    this.#ms = this.#left() + silentMs + startMs;
    this.#at = performance.now();
  }

  /** How long to wait before running the next suspect. */
  get restMs(): number {
    return Math.max(0, (this.#left() - freeMs) / share);
  }

  #left(): number {
    return Math.max(0, this.#ms - (performance.now() - this.#at) * share);
  }
}
