import type { Copies, Member } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import type { Context, Exchange } from "../peers/exchange.ts";
import type { ResponseBody, FencedBody } from "../api/frame.ts";
import type { Clock } from "../api/ports.ts";
import type { ReplicationLag } from "../api/replication-lag.ts";
import { digestOf } from "../encoding/digest.ts";
import type { PeerComparison, LocalRange } from "./anti-entropy-pass.ts";

/**
 * The timeout multiplier while no member has responded. If all are slow, the cause is probably this process or its
 * machine, and a member that is considered unresponsive must be compared again from the start.
 */
const initialTimeoutFactor = 5;

/**
 * The maximum number of retries of a request to a member that sends other messages, and so is slow rather than down.
 */
const retriesMax = 5;

export interface RepairRequestsOptions {
  readonly exchange: Pick<Exchange, "request">;
  readonly clock: Clock;
  /** How long to wait for a member's response once another member has responded. */
  readonly timeoutMs: number;
  /** Whether a frame has arrived from a store since `sinceMs`. */
  readonly hasReceivedSince: (store: StoreId, sinceMs: number) => boolean;
  /** Called when a request to a store is retried, because accepts may have been lost too. */
  readonly onRetry: (store: StoreId) => void;
}

type CompareBody = Extract<FencedBody, { readonly kind: "compare" }>;

/** A range of this store, with this store's lag. */
type ComparedRange = LocalRange & { readonly standing: ReplicationLag };

/** A member's reply to a comparison, with its lag. */
export interface CompareResponse {
  readonly finding: PeerComparison;
  /** Undefined if the member did not respond. */
  readonly standing: ReplicationLag | undefined;
}

/** The values that a member returned, and the keys that remain to be fetched. */
export interface Fetched {
  readonly copies: Copies;
  /** The keys that the member did not copy, because they may have a transaction record (M9). */
  readonly recorded: readonly string[];
  readonly rest: readonly string[];
}

/** Sends the requests of anti-entropy. */
export class RepairRequests {
  readonly #options: RepairRequestsOptions;
  readonly #waiting = new Set<() => void>();

  constructor(options: RepairRequestsOptions) {
    this.#options = options;
  }

  /** Compares a range of this store with the same range of other members. */
  compare(members: readonly Member[], context: Context, range: ComparedRange): Promise<readonly CompareResponse[]> {
    const waiting = new Set<() => void>();
    const { after, end, entries, standing } = range;
    const request = { kind: "compare", after, end, digest: digestOf(entries), standing } as const;
    return Promise.all(members.map((member) => this.#compare(member, context, request, waiting)));
  }

  async #compare(
    member: Member,
    context: Context,
    request: CompareBody,
    others: Set<() => void>,
  ): Promise<CompareResponse> {
    const response = await this.#sendWithRetries(member, context, request, others);
    if (response?.kind === "same") return { finding: "same", standing: response.standing };
    if (response?.kind === "differs") return { finding: response.page, standing: response.standing };
    return { finding: "silent", standing: undefined };
  }

  /**
   * Fetches a member's accepted values for these keys, in order, until they fill `bytesMax`. Resolves with undefined if
   * it does not respond, and with "stale" if it has a later configuration.
   */
  async fetch(
    member: Member,
    context: Context,
    keys: readonly string[],
    bytesMax: number,
  ): Promise<Fetched | "stale" | undefined> {
    const response = await this.#sendWithRetries(member, context, { kind: "fetch", keys, bytesMax });
    if (isStale(response)) return "stale";
    if (response?.kind !== "fetched") return undefined;
    const { copies, recorded = [] } = response;
    const last = Math.max(...[copies.keys, recorded].map((list) => keys.indexOf(list.at(-1) ?? "")));
    return { copies, recorded, rest: last < 0 ? [] : keys.slice(last + 1) };
  }

  stop(): void {
    for (const end of this.#waiting) end();
  }

  /**
   * Sends a request to a member. Resolves with undefined on timeout or after `stop`. The first reply shortens the
   * timeouts of the `others`, which received the same request.
   */
  #sendWithRetries(
    member: Member,
    context: Context,
    body: FencedBody,
    others: Set<() => void> = new Set(),
  ): Promise<ResponseBody | undefined> {
    const { exchange, clock, timeoutMs, hasReceivedSince, onRetry } = this.#options;
    const asksForValues = body.kind === "fetch";
    return new Promise((resolve) => {
      let sentAtMs = clock.now();
      const attempts: (() => void)[] = [];
      const settle = (response: ResponseBody | undefined) => {
        this.#waiting.delete(giveUp);
        others.delete(shortenTimeout);
        cancel();
        for (const cancelAttempt of attempts) cancelAttempt();
        if (response !== undefined) for (const each of others) each();
        resolve(response);
      };
      const giveUp = () => settle(undefined);
      const shortenTimeout = () => {
        cancel();
        cancel = clock.after(timeoutMs, retry);
      };
      const retry = () => {
        // A frame from the first round of a full wait may have been in flight already, and its sender dead. But a large
        // value holds up every later frame on a narrow link, so a request for values accepts that frame.
        const recentMs = clock.now() - (initialTimeoutFactor - 1) * timeoutMs;
        const sinceMs = asksForValues ? sentAtMs : Math.max(sentAtMs, recentMs);
        if (attempts.length > retriesMax || !hasReceivedSince(member.store, sinceMs)) return giveUp();
        onRetry(member.store);
        sentAtMs = clock.now();
        cancel = clock.after(initialTimeoutFactor * timeoutMs, retry);
        send();
      };
      const send = () => attempts.push(exchange.request([member], context, body, (_, response) => settle(response)));
      let cancel = clock.after(initialTimeoutFactor * timeoutMs, retry);
      others.add(shortenTimeout);
      this.#waiting.add(giveUp);
      send();
    });
  }
}

function isStale(response: ResponseBody | undefined): boolean {
  return response?.kind === "refused" && response.why === "stale";
}
