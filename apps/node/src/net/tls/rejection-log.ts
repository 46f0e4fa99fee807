import type { Logger } from "../../base/log.ts";

/** However often somebody tries, the same is told so often. */
const againMs = 60_000;
/** Of so many it is remembered what was told. */
const rememberedMax = 1_000;

/** Tells the log who was not let in, and why: once a minute for each host and cause. */
export class Refusals {
  readonly #log: Logger;
  readonly #toldAt = new Map<string, number>();

  constructor(log: Logger) {
    this.#log = log;
  }

  tell(from: string | undefined, why: string): void {
    const now = performance.now();
    const host = from?.replace(/:\d+$/, "");
    const key = `${host} ${why}`;
    if (now - (this.#toldAt.get(key) ?? Number.NEGATIVE_INFINITY) < againMs) return;
    if (this.#toldAt.size >= rememberedMax) this.#toldAt.clear();
    this.#toldAt.set(key, now);
    this.#log.warn({ from }, `a connection was refused: ${why}`);
  }
}
