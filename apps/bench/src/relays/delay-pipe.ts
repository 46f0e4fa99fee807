import type { Socket } from "node:net";

interface Chunk {
  readonly bytes: Buffer;
  readonly dueAt: number;
}

/** A timer may fire this late, so the rest of a delay is polled on each turn of the event loop. */
const TIMER_SLACK_MS = 2;
/** How long to sleep between polls of a delay. Spinning would take a CPU from the nodes under test. */
const SLEEP_MS = 0.1;
/** Never notified, so that `Atomics.wait` on it is a plain sleep. */
const SLEEP_CELL = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
/** The most queued bytes before the source is paused; more than is in flight on the link with the longest delay. */
const WAITING_BYTES_MAX = 16 * 1024 ** 2;

/** The simulated network conditions of one direction of a connection. */
export interface Impairment {
  readonly delayMs: number;
  /** Whether bytes are dropped silently. */
  readonly isPartitioned: boolean;
}

/** Forwards bytes from one socket to another, with the simulated delay or partition. Delays are accurate to 0.1 ms. */
export function forwardDelayed(from: Socket, to: Socket, impairment: (bytes: Buffer) => Impairment): void {
  const waiting: Chunk[] = [];
  let waitingBytes = 0;
  let scheduled = false;
  let hasEnded = false;
  const forwardDueBytes = (): void => {
    scheduled = false;
    for (let [next] = waiting; next !== undefined; [next] = waiting) {
      const earlyMs = next.dueAt - performance.now();
      if (earlyMs > 0) {
        scheduleForwarding(earlyMs);
        return;
      }
      waiting.shift();
      waitingBytes -= next.bytes.length;
      if (!to.destroyed) to.write(next.bytes);
    }
    if (from.isPaused() && waitingBytes < WAITING_BYTES_MAX) from.resume();
    if (hasEnded) to.end();
  };
  const scheduleForwarding = (earlyMs: number): void => {
    if (scheduled) return;
    scheduled = true;
    if (earlyMs > TIMER_SLACK_MS) setTimeout(forwardDueBytes, earlyMs - TIMER_SLACK_MS);
    else setImmediate(sleepAndForward);
  };
  const sleepAndForward = (): void => {
    Atomics.wait(SLEEP_CELL, 0, 0, SLEEP_MS);
    forwardDueBytes();
  };
  from.on("data", (bytes) => {
    const { delayMs, isPartitioned } = impairment(bytes);
    if (isPartitioned) return;
    waiting.push({ bytes, dueAt: performance.now() + delayMs });
    waitingBytes += bytes.length;
    if (waitingBytes > WAITING_BYTES_MAX) from.pause();
    if (delayMs === 0 && !scheduled) forwardDueBytes();
    else scheduleForwarding(delayMs);
  });
  from.on("end", () => {
    hasEnded = true;
    if (waiting.length === 0) to.end();
  });
}
