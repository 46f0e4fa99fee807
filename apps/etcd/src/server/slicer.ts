import { setImmediate as nextTurn } from "node:timers/promises";

const sliceMs = 5;

/** Builds large responses in slices of time, between which the gateway serves writes and keepalives. */
export class Slicer {
  #running = 0;

  /** Whether a response is being built. Further large reads should wait, because each holds its result in memory. */
  get isBusy(): boolean {
    return this.#running > 0;
  }

  /** Computes the parts and concatenates them. Rejects if the signal is aborted meanwhile. */
  async join(parts: Iterable<Uint8Array> | Iterable<string>, signal: AbortSignal): Promise<Buffer> {
    const buffers: Uint8Array[] = [];
    this.#running++;
    try {
      let startedAt = performance.now();
      let text = "";
      for (const part of parts) {
        if (typeof part === "string") text += part;
        else buffers.push(part);
        if (performance.now() - startedAt < sliceMs) continue;
        buffers.push(Buffer.from(text));
        text = "";
        await nextTurn(undefined, { signal });
        startedAt = performance.now();
      }
      return Buffer.concat([...buffers, Buffer.from(text)]);
    } finally {
      this.#running--;
    }
  }
}
