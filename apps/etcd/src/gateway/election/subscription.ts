import { Condition } from "../../log/timing.ts";
import { noBytes } from "../../wire/codec.ts";
import { etcdError } from "../../wire/errors.ts";
import type { WatchCreateRequest } from "../../wire/messages.ts";
import { methods } from "../../wire/methods.ts";
import type { GatewayOptions } from "../api.ts";
import type { Access } from "../auth/access.ts";
import type { Replica } from "../replica.ts";
import type { WatchHub } from "../watch-hub.ts";
import { Watcher } from "../watcher.ts";

export interface ElectionParts extends Pick<GatewayOptions, "onError"> {
  readonly replica: Replica;
  readonly access: Access;
  readonly hub: WatchHub;
  /** Aborted when the gateway closes. */
  readonly closing: AbortSignal;
}

const { encode, decode } = methods.watch.request;
const emptyWatch = decode(encode({ createRequest: {} })).createRequest as WatchCreateRequest;

/** Lets a call wait for changes of keys. */
export class Subscription {
  readonly #parts: ElectionParts;
  readonly #signal: AbortSignal | undefined;
  readonly #watchers: Watcher[] = [];
  readonly #changed = new Condition();
  readonly #wake = (): void => this.#changed.notifyAll();

  constructor(parts: ElectionParts, signal: AbortSignal | undefined) {
    this.#parts = parts;
    this.#signal = signal;
    for (const each of [signal, parts.closing]) each?.addEventListener("abort", this.#wake);
  }

  watch(key: Uint8Array, rangeEnd: Uint8Array = noBytes): Watcher {
    const watcher = new Watcher(0n, { ...emptyWatch, key, rangeEnd }, this.#wake);
    if (!this.#parts.hub.reserve(watcher)) throw etcdError("tooManyRequests");
    this.#watchers.push(watcher);
    this.#parts.hub.add(watcher);
    return watcher;
  }

  /** Resolves once a watcher has a backlog. Rejects if the call is cancelled or the gateway closes. */
  async wait(): Promise<void> {
    for (;;) {
      this.#signal?.throwIfAborted();
      if (this.#parts.closing.aborted) throw etcdError("stopped");
      if (this.#watchers.some(({ backlog }) => backlog !== undefined)) return;
      await this.#changed.wait(Number.POSITIVE_INFINITY);
    }
  }

  close(): void {
    for (const each of [this.#signal, this.#parts.closing]) each?.removeEventListener("abort", this.#wake);
    for (const watcher of this.#watchers.splice(0)) this.#parts.hub.release(watcher);
  }
}
