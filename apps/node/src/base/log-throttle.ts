const repeatIntervalMs = 60_000;

/** Throttles the log of a retry loop: a new message passes immediately, a repeated one once a minute. */
export class LogThrottle {
  #lastText: string | undefined;
  #lastLoggedAtMs = 0;

  shouldLog(text: string, nowMs: number = performance.now()): boolean {
    if (text === this.#lastText && nowMs - this.#lastLoggedAtMs < repeatIntervalMs) return false;
    this.#lastText = text;
    this.#lastLoggedAtMs = nowMs;
    return true;
  }
}
