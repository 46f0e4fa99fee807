import { BoundedMap } from "@quorate/primitives";
import type { Logger } from "../../base/log.ts";

/** The minimum interval between identical log lines. */
const repeatIntervalMs = 60_000;
/** The maximum number of (host, cause) pairs that are tracked. */
const entriesMax = 1_000;

export type LogRejection = (from: string | undefined, why: string) => void;

/** Returns a function that logs rejected connections, at most once a minute for each host and cause. */
export function createRejectionLog(log: Logger): LogRejection {
  const loggedAt = new BoundedMap<string, number>(entriesMax);
  return (from, why) => {
    const now = performance.now();
    const key = `${from?.replace(/:\d+$/, "")} ${why}`;
    if (now - (loggedAt.get(key) ?? Number.NEGATIVE_INFINITY) < repeatIntervalMs) return;
    loggedAt.set(key, now);
    log.warn({ from }, `rejected a connection: ${why}`);
  };
}
