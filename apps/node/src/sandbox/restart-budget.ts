/** What processes that had to be ended have cost may take this share of a processor; a first while is free. */
const share = 0.25;
const freeMs = 5_000;
/** About what it takes to end one and to start another. */
const startMs = 300;

/** Keeps count of the processor time that went into nothing, so that it does not become all there is. */
export class Waste {
  #ms = 0;
  #at = 0;

  /** One more process was ended, after it had been silent for so long. */
  add(silentMs: number): void {
    this.#ms = this.#left() + silentMs + startMs;
    this.#at = performance.now();
  }

  /** How long to wait before the next risk. */
  get restMs(): number {
    return Math.max(0, (this.#left() - freeMs) / share);
  }

  #left(): number {
    return Math.max(0, this.#ms - (performance.now() - this.#at) * share);
  }
}
