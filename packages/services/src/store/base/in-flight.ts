/** Counts the requests in progress, so that a shutdown can wait for them. */
export class InFlight {
  /** The number of requests in progress. */
  count = 0;
  /** The number of requests accepted since the node started. */
  total = 0;
  #idle: (() => void)[] = [];

  /** Counts a request that was accepted. */
  begin(): void {
    this.count++;
    this.total++;
  }

  /** Counts a request that has completed. */
  end(): void {
    this.count--;
    if (this.count === 0) for (const resolve of this.#idle.splice(0)) resolve();
  }

  /** Resolves as soon as no request is in progress. */
  idle(): Promise<void> {
    if (this.count === 0) return Promise.resolve();
    return new Promise((resolve) => this.#idle.push(resolve));
  }
}
