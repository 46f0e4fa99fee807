import { BoundedMap, messageOf, withTimeout } from "@quorate/primitives";
import type { LogOptions } from "./api.ts";
import { type Batch, type Peer, type PeerResponse, requestCodec, responseCodec } from "./format.ts";
import type { AnyState } from "./local-state.ts";
import { RoundTime, timers } from "./timing.ts";

/** How long a request waits for a new entry, and the interval at which an idle gateway reads the log. */
export const pollMs = 200;
/** The shortest wait for the writer before a gateway takes over. */
const takeoverMsMin = 300;

type PeerOptions = Pick<LogOptions<unknown>, "transport" | "timeoutMs" | "onError">;

/** Sends requests to the writer, and applies the entries that it returns. Everything also works without it. */
export class PeerClient {
  readonly #state: AnyState;
  readonly #options: PeerOptions;
  readonly #roundTime = new RoundTime();
  readonly #unreachable = new BoundedMap<string, true>(64);
  readonly #calls = new Set<AbortController>();

  constructor(state: AnyState, options: PeerOptions) {
    this.#state = state;
    this.#options = options;
  }

  /** False from a failed request until one succeeds. A migration has no URL. */
  isReachable({ id, url }: Peer): boolean {
    return url !== "" && this.#unreachable.get(id) === undefined;
  }

  /** Resolves with undefined if the request fails. */
  forward(peer: Peer, batch: Batch): Promise<PeerResponse | undefined> {
    return this.#roundTime.measure(this.#exchange(peer, batch, false));
  }

  async fetchEntries(peer: Peer, waits: boolean): Promise<void> {
    await this.#exchange(peer, undefined, waits);
  }

  close(): void {
    for (const call of this.#calls) call.abort();
  }

  async #exchange(peer: Peer, batch: Batch | undefined, waits: boolean): Promise<PeerResponse | undefined> {
    const after = this.#state.position;
    // A request must have time left for the takeover.
    const timeoutMs = this.#roundTime.boundMs(takeoverMsMin, this.#options.timeoutMs / 3) + (waits ? pollMs : 0);
    const call = new AbortController();
    this.#calls.add(call);
    let response: PeerResponse;
    try {
      const request = requestCodec.encode({ to: peer.id, after, batch, waits });
      const sending = this.#options.transport(peer.url, request, call.signal);
      const fail = (): Promise<never> => Promise.reject(new Error(`no response within ${Math.round(timeoutMs)}ms`));
      response = responseCodec.decode(await withTimeout(timers, timeoutMs, sending, fail));
    } catch (error) {
      call.abort();
      if (this.isReachable(peer)) {
        this.#options.onError("forward", new Error(`cannot reach the gateway at ${peer.url}: ${messageOf(error)}`));
      }
      this.#unreachable.set(peer.id, true);
      return undefined;
    } finally {
      this.#calls.delete(call);
    }
    this.#unreachable.delete(peer.id);
    for (const [index, entry] of response.entries.entries()) this.#state.apply(after + 1 + index, entry);
    return response;
  }
}
