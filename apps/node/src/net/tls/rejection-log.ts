import { BoundedMap } from "@quorate/primitives";
import type { Logger } from "../../base/log.ts";

/** The minimum interval between identical log lines. */
const repeatIntervalMs = 60_000;
/** The maximum number of (host, cause) pairs that are tracked. */
const entriesMax = 1_000;

/** Logs rejected connections, at most once a minute for each host and cause. */
export class RejectionLog {
  readonly #log: Logger;
  readonly #loggedAt = new BoundedMap<string, number>(entriesMax);

  constructor(log: Logger) {
    this.#log = log;
  }

  report(from: string | undefined, why: string): void {
    const now = performance.now();
    const host = from?.replace(/:\d+$/, "");
    const key = `${host} ${why}`;
    if (now - (this.#loggedAt.get(key) ?? Number.NEGATIVE_INFINITY) < repeatIntervalMs) return;
    this.#loggedAt.set(key, now);
    this.#log.warn({ from }, `rejected a connection: ${why}`);
  }
}
