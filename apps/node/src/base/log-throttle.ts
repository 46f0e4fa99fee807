const againMs = 60_000;

/** Tells what is worth a line in the log of something that is tried again and again: what is new, and the same rarely. */
export class Rarely {
  #said: string | undefined;
  #atMs = 0;

  isNews(text: string, nowMs: number = performance.now()): boolean {
    if (text === this.#said && nowMs - this.#atMs < againMs) return false;
    this.#said = text;
    this.#atMs = nowMs;
    return true;
  }
}
