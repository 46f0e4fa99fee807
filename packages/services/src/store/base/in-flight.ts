/** Counts the requests in progress, so that a shutdown can wait for them. */
export class InFlight {
  #count = 0;
  #total = 0;
  #idle: (() => void)[] = [];

  /** The number of requests in progress. */
  get count(): number {
    return this.#count;
  }

  /** The number of requests accepted since the node started. */
  get total(): number {
    return this.#total;
  }

  /** Counts a request that was accepted. */
  begin(): void {
    this.#count++;
    this.#total++;
  }

  /** Counts a request that has completed. */
  end(): void {
    this.#count--;
    if (this.#count === 0) for (const resolve of this.#idle.splice(0)) resolve();
  }

  /** Resolves as soon as no request is in progress. */
  idle(): Promise<void> {
    if (this.#count === 0) return Promise.resolve();
    return new Promise((resolve) => this.#idle.push(resolve));
  }
}
