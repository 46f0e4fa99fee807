import type { Logger } from "../../base/log.ts";

/** The minimum interval between identical log lines. */
const againMs = 60_000;
/** The most host and cause pairs that are remembered. */
const rememberedMax = 1_000;

/** Logs rejected connections, at most once a minute for each host and cause. */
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
    this.#log.warn({ from }, `rejected a connection: ${why}`);
  }
}
