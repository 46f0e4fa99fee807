interface Waiter {
  readonly isWrite: boolean;
  readonly start: () => void;
}

/** Runs any number of reads or one write at a time, in the order of their arrival, so that neither starves. */
export class ReadWriteLock {
  #reads = 0;
  #isWriting = false;
  readonly #waiters: Waiter[] = [];

  read<Result>(task: () => Promise<Result>): Promise<Result> {
    return this.#run(false, task);
  }

  write<Result>(task: () => Promise<Result>): Promise<Result> {
    return this.#run(true, task);
  }

  async #run<Result>(isWrite: boolean, task: () => Promise<Result>): Promise<Result> {
    if (this.#waiters.length > 0 || !this.#tryAcquire(isWrite)) {
      await new Promise<void>((start) => this.#waiters.push({ isWrite, start }));
    }
    try {
      return await task();
    } finally {
      if (isWrite) this.#isWriting = false;
      else this.#reads--;
      while (this.#waiters[0] !== undefined && this.#tryAcquire(this.#waiters[0].isWrite)) {
        this.#waiters.shift()?.start();
      }
    }
  }

  #tryAcquire(isWrite: boolean): boolean {
    if (this.#isWriting || (isWrite && this.#reads > 0)) return false;
    if (isWrite) this.#isWriting = true;
    else this.#reads++;
    return true;
  }
}
