import { setTimeout as sleep } from "node:timers/promises";
import { backoffMs } from "@quorate/primitives";

const delayMinMs = 250;

/**
 * Runs `attempt` until it returns true, with exponential backoff and jitter. A problem that it reports is passed to
 * `logProblem` unless it repeats the previous one. Rejects when the signal is aborted.
 */
export async function retryWithBackoff(
  delayMaxMs: number,
  signal: AbortSignal,
  logProblem: (problem: string) => void,
  attempt: (report: (problem: string) => void) => Promise<boolean>,
): Promise<void> {
  let lastProblem: string | undefined;
  const report = (problem: string): void => {
    signal.throwIfAborted();
    if (problem !== lastProblem) logProblem(problem);
    lastProblem = problem;
  };
  for (let retries = 0; !(await attempt(report)); retries++) {
    await sleep(backoffMs(delayMinMs, retries, delayMaxMs) * (0.75 + Math.random() / 2), undefined, { signal });
  }
}
