import { BoundedMap, messageOf, withTimeout } from "@quorate/primitives";
import type { LogOptions } from "./api.ts";
import { type Batch, type Peer, type PeerRequest, type PeerResponse, requestCodec, responseCodec } from "./format.ts";
import type { AnyState } from "./local-state.ts";
import { RoundTime, timers } from "./timing.ts";

/** How long a request waits for a new entry, and the interval at which an idle gateway reads the log. */
export const pollMs = 200;
/** The shortest wait for the writer before a gateway takes over. */
const takeoverMsMin = 300;
/** The first large entries take much longer than the usual round, and a race between writers would repeat their work. */
const bulkTakeoverMsMin = 1_000;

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

  /**
   * Resolves with undefined if the request fails. A batch that `mayQueue` waits for as long as the peer writes other
   * entries: gateways that took over from a busy writer would race with it, and delay the urgent batches too.
   */
  forward(peer: Peer, batch: Batch, mayQueue: boolean): Promise<PeerResponse | undefined> {
    return this.#roundTime.measure(this.#exchange(peer, batch, false, mayQueue));
  }

  async fetchEntries(peer: Peer, waits: boolean): Promise<PeerResponse | undefined> {
    // An overdue response may still occupy the link.
    return this.isReachable(peer) || this.#calls.size === 0 ? await this.#exchange(peer, undefined, waits) : undefined;
  }

  close(): void {
    for (const call of this.#calls) call.abort();
  }

  async #exchange(
    peer: Peer,
    batch: Batch | undefined,
    waits: boolean,
    mayQueue = false,
  ): Promise<PeerResponse | undefined> {
    const [after, startedAt, waitMs] = [this.#state.position, timers.now(), waits ? pollMs : 0];
    // A request must have time left for the takeover.
    const timeoutMsMax = this.#options.timeoutMs / 3;
    const sending = this.#send(
      peer,
      { to: peer.id, after, batch, waits },
      mayQueue ? 2 * this.#options.timeoutMs : timeoutMsMax + waitMs,
    );
    let response: PeerResponse;
    try {
      const timeoutMs = this.#roundTime.boundMs(mayQueue ? bulkTakeoverMsMin : takeoverMsMin, timeoutMsMax) + waitMs;
      response = await (mayQueue
        ? this.#awaitWhileWriting(peer, sending, timeoutMs)
        : awaitResponse(sending, timeoutMs));
    } catch (error) {
      if (this.isReachable(peer)) {
        this.#options.onError("forward", new Error(`cannot reach the gateway at ${peer.url}: ${messageOf(error)}`));
      }
      this.#unreachable.set(peer.id, true);
      // A late response shows that the peer is distant and not down, so the timeout must grow.
      sending.then(() => this.#roundTime.record(timers.now() - startedAt)).catch(() => undefined);
      return undefined;
    }
    for (const [index, entry] of response.entries.entries()) this.#state.apply(after + 1 + index, entry);
    return response;
  }

  async #awaitWhileWriting(peer: Peer, sending: Promise<PeerResponse>, timeoutMs: number): Promise<PeerResponse> {
    for (;;) {
      const { position } = this.#state;
      const response = await withTimeout(timers, timeoutMs, sending);
      if (response !== undefined) return response;
      if (this.#state.position === position || this.#state.writer?.id !== peer.id) throw timeoutError(timeoutMs);
    }
  }

  async #send(peer: Peer, request: PeerRequest, timeoutMs: number): Promise<PeerResponse> {
    const call = new AbortController();
    this.#calls.add(call);
    try {
      const sending = this.#options.transport(peer.url, requestCodec.encode(request), call.signal);
      const response = responseCodec.decode(await awaitResponse(sending, timeoutMs));
      this.#unreachable.delete(peer.id);
      return response;
    } catch (error) {
      call.abort();
      throw error;
    } finally {
      this.#calls.delete(call);
    }
  }
}

function awaitResponse<Response>(response: Promise<Response>, timeoutMs: number): Promise<Response> {
  return withTimeout(timers, timeoutMs, response, (): Promise<never> => Promise.reject(timeoutError(timeoutMs)));
}

function timeoutError(timeoutMs: number): Error {
  return new Error(`no response within ${Math.round(timeoutMs)}ms`);
}
