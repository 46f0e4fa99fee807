import { setTimeout as sleep } from "node:timers/promises";

const delayMinMs = 250;

/** Returns a function that sleeps twice as long on each call, with jitter. It rejects when the signal is aborted. */
export function backoff(delayMaxMs: number, signal: AbortSignal): () => Promise<void> {
  let attempt = 0;
  return () => {
    const delayMs = Math.min(delayMaxMs, delayMinMs * 2 ** attempt++);
    return sleep(delayMs * (0.75 + Math.random() / 2), undefined, { signal });
  };
}
