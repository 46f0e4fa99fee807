import type { IndexStatus } from "@quorate/replica";
import type { BaseContext } from "../../store/base/context.ts";

const logIntervalMs = 5_000;

/** Describes the progress of a node that has not found all pending work in its store yet (R47). */
export function describeIndexing(name: string, status: IndexStatus | undefined): string | undefined {
  if (status === undefined || status.isReady) return undefined;
  const { registersDone: done, registersTotal: total } = status;
  const progress = done === 0 ? "" : `: ${Math.min(done, total)} of ${total} keys read`;
  return `${name} is indexing the pending work in its store${progress}`;
}

/** Returns a function that logs the progress and the end of a long build of the index. Call it periodically. */
export function createIndexingLog({ name, clock, log, replica }: BaseContext): () => void {
  let loggedAtMs: number | undefined;
  return () => {
    const progress = describeIndexing(name, replica().status().index);
    if (progress === undefined) {
      if (loggedAtMs !== undefined) log.info(`${name} has indexed the pending work in its store`);
      loggedAtMs = undefined;
    } else if (loggedAtMs === undefined || clock.now() - loggedAtMs >= logIntervalMs) {
      loggedAtMs = clock.now();
      log.info(progress);
    }
  };
}
