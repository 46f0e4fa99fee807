const bytesMax = 8 * 1024 ** 2;

/**
 * Runs `task` for each item, with a bounded number of tasks and of bytes in flight. After a failure it starts no more
 * tasks, waits for the running ones, and rejects with the failure of the earliest item.
 */
export async function forEachConcurrently<Item>(
  items: AsyncIterable<Item> | Iterable<Item>,
  { tasksMax, bytesOf }: { readonly tasksMax: number; readonly bytesOf: (item: Item) => number },
  task: (item: Item) => Promise<void>,
): Promise<void> {
  let [started, running, bytes] = [0, 0, 0];
  let failure: { readonly index: number; readonly error: unknown } | undefined;
  let wake = (): void => {};
  const waitForAnyTask = (): Promise<void> => new Promise((resolve) => (wake = resolve));
  const run = async (item: Item, index: number): Promise<void> => {
    running++;
    bytes += bytesOf(item);
    try {
      await task(item);
    } catch (error) {
      if (failure === undefined || index < failure.index) failure = { index, error };
    }
    running--;
    bytes -= bytesOf(item);
    wake();
  };
  try {
    for await (const item of items) {
      while (running >= tasksMax || bytes >= bytesMax) await waitForAnyTask();
      if (failure !== undefined) break;
      void run(item, started++);
    }
  } finally {
    while (running > 0) await waitForAnyTask();
  }
  if (failure !== undefined) throw failure.error;
}
