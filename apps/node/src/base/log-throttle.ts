const repeatIntervalMs = 60_000;

/** Throttles the log of a retry loop: a new message passes immediately, a repeated one once a minute. */
export class LogThrottle {
  #said: string | undefined;
  #atMs = 0;

  isNews(text: string, nowMs: number = performance.now()): boolean {
    if (text === this.#said && nowMs - this.#atMs < repeatIntervalMs) return false;
    this.#said = text;
    this.#atMs = nowMs;
    return true;
  }
}
