import { Worker } from "node:worker_threads";
import type { Range } from "./state.ts";

/** The young generation is enlarged, because simulations allocate many short-lived objects. */
const resourceLimits = { maxYoungGenerationSizeMb: 64 };

/** Distributes ranges of seeds to `count` threads that run `script`; rejects when one of them fails. */
export async function runInWorkers<Summary>(
  script: URL,
  count: number,
  next: () => Range | undefined,
  onDone: (range: Range, summary: Summary) => void,
): Promise<void> {
  const runWorker = async (): Promise<void> => {
    let range = next();
    if (range === undefined) return;
    const thread = new Worker(script, { resourceLimits });
    try {
      for (; range !== undefined; range = next()) onDone(range, await requestSummary<Summary>(thread, range));
    } finally {
      await thread.terminate();
    }
  };
  await Promise.all(Array.from({ length: count }, runWorker));
}

function requestSummary<Summary>(thread: Worker, range: Range): Promise<Summary> {
  return new Promise((resolve, reject) => {
    const onExit = (code: number) => reject(new Error(`a worker ended with ${code} in seeds ${range.join(" to ")}`));
    thread.once("error", reject).once("exit", onExit);
    thread.once("message", (summary: Summary) => {
      thread.off("error", reject).off("exit", onExit);
      resolve(summary);
    });
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread has no origin
    thread.postMessage(range);
  });
}
