import { type Cluster, type ClusterOptions, createCluster, startCluster, withTimeout } from "@quorate/demo";

/** Runs a test body with a running cluster and closes it afterwards. If the body fails, prints the nodes' logs. */
export async function withCluster(
  options: ClusterOptions,
  body: (cluster: Cluster) => Promise<void>,
  withinMs: number = BODY_MS,
): Promise<void> {
  await runAndClose(await startCluster(options), body, withinMs);
}

/** Like `withCluster`, for a cluster that has no nodes yet. */
export async function withEmptyCluster(
  options: Omit<ClusterOptions, "names">,
  body: (cluster: Cluster) => Promise<void>,
  withinMs: number = BODY_MS,
): Promise<void> {
  await runAndClose(await createCluster(options), body, withinMs);
}

/** Polls `check` until it returns a value. On timeout, rejects with its last error. */
export async function eventually<Found>(
  what: string,
  withinMs: number,
  check: () => Promise<Found | undefined> | Found | undefined,
): Promise<Found> {
  const deadline = performance.now() + withinMs;
  let last = "";
  // Back off, because polling takes CPU time from the work being waited for.
  for (let pollMs = POLL_MIN_MS; ; pollMs = Math.min(1.5 * pollMs, POLL_MAX_MS)) {
    try {
      const found = await check();
      if (found !== undefined) return found;
    } catch (error) {
      last = `: ${String(error)}`;
    }
    if (performance.now() > deadline) throw new Error(`${what} did not happen within ${withinMs} ms${last}`);
    await new Promise((resolve) => setTimeout(resolve, pollMs));
  }
}

/** Runs at most `concurrency` tasks at a time, and rejects with the first failure. */
export async function inParallel<Item>(
  items: Iterable<Item>,
  concurrency: number,
  act: (item: Item) => Promise<void>,
): Promise<void> {
  const waiting = items[Symbol.iterator]();
  await Promise.all(
    Array.from({ length: concurrency }, async () => {
      for (let next = waiting.next(); next.done !== true; next = waiting.next()) await act(next.value);
    }),
  );
}

const POLL_MIN_MS = 20;
const POLL_MAX_MS = 150;
/** Shorter than the test runner's timeout, which would leave the nodes running. */
const BODY_MS = 110_000;

async function runAndClose(
  cluster: Cluster,
  body: (cluster: Cluster) => Promise<void>,
  withinMs: number,
): Promise<void> {
  try {
    await withTimeout("the test", withinMs, body(cluster));
  } catch (error) {
    console.error(cluster.logs());
    throw error;
  } finally {
    await cluster.close();
  }
}
