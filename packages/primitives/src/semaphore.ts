/** Limits the number of concurrent tasks. The others wait in FIFO order. */
export class Semaphore {
  #free: number;
  readonly #waiting: (() => void)[] = [];

  constructor(permits: number) {
    this.#free = permits;
  }

  /** Starts the task synchronously if a permit is free. */
  async run<Result>(task: () => Promise<Result>): Promise<Result> {
    if (this.#free > 0) this.#free--;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      return await task();
    } finally {
      // Pass the permit to the next waiter, or release it if there is none.
      const next = this.#waiting.shift();
      if (next === undefined) this.#free++;
      else next();
    }
  }
}

/**
 * Runs `task` for each item, at most `limit` at a time. Resolves with the results in the order of the items. After a
 * failure, it starts no further task.
 */
export async function mapConcurrently<Item, Result>(
  items: Iterable<Item>,
  limit: number,
  task: (item: Item, index: number) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  const all = [...items];
  // Unlike an array's iterator, a generator is closed for all workers when one of them leaves its loop with an error.
  const pending = (function* () {
    yield* all.entries();
  })();
  const runWorker = async (): Promise<void> => {
    for (const [index, item] of pending) results[index] = await task(item, index);
  };
  await Promise.all(Array.from({ length: Math.min(limit, all.length) }, runWorker));
  return results;
}
