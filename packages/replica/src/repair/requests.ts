import type { Member } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import type { Context } from "../peers/exchange.ts";
import type { ResponseBody, FencedBody } from "../api/frame.ts";
import type { ReplicationLag } from "../api/replication-lag.ts";
import { digestOf } from "../encoding/digest.ts";
import { Fetch, type FetchOptions, type Silence } from "../ranges/fetch.ts";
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

export interface RepairRequestsOptions extends FetchOptions {
  /** How long to wait for a member's response once another member has responded. */
  readonly timeoutMs: number;
  /** Whether a frame has arrived from a store since `sinceMs`. */
  readonly hasReceivedSince: (store: StoreId, sinceMs: number) => boolean;
  /** Called when a request to a store is retried, because accepts may have been lost too. */
  readonly onRetry: (store: StoreId) => void;
}

/** A range of this store, with this store's lag. */
type ComparedRange = LocalRange & { readonly standing: ReplicationLag };

/** A member's reply to a comparison, with its lag. */
export interface CompareResponse {
  readonly finding: PeerComparison;
  /** Undefined if the member did not respond. */
  readonly standing: ReplicationLag | undefined;
}

/** Sends the comparisons of anti-entropy. */
export class RepairRequests {
  readonly #options: RepairRequestsOptions;
  readonly #running = new Set<Fetch>();

  constructor(options: RepairRequestsOptions) {
    this.#options = options;
  }

  /** Compares a range of this store with the same range of other members. */
  async compare(
    members: readonly Member[],
    context: Context,
    range: ComparedRange,
  ): Promise<readonly CompareResponse[]> {
    const { after, end, entries, standing } = range;
    const request = { kind: "compare", after, end, digest: digestOf(entries), standing } as const;
    const responses = await this.#ask(members, context, request);
    return members.map(({ store }) => {
      const response = responses.get(store);
      if (response?.kind === "same") return { finding: "same", standing: response.standing };
      if (response?.kind === "differs") return { finding: response.page, standing: response.standing };
      return { finding: "silent", standing: undefined };
    });
  }

  stop(): void {
    for (const fetch of this.#running) fetch.end();
  }

  /** A member that times out, or has not responded by `stop`, is missing. Each reply shortens the wait for the others. */
  #ask(members: readonly Member[], context: Context, body: FencedBody): Promise<ReadonlyMap<StoreId, ResponseBody>> {
    const { clock, timeoutMs, hasReceivedSince, onRetry } = this.#options;
    const [waitMs, startedAtMs, retriedAtMs] = [
      initialTimeoutFactor * timeoutMs,
      clock.now(),
      new Map<StoreId, number>(),
    ];
    const extend = ({ store, waits }: Silence): number | undefined => {
      // A frame from the first round of a full wait may have been in flight already, and its sender dead.
      const sentAtMs = retriedAtMs.get(store) ?? startedAtMs;
      const sinceMs = Math.max(sentAtMs, clock.now() - waitMs + timeoutMs);
      if (waits > retriesMax || !hasReceivedSince(store, sinceMs)) return undefined;
      onRetry(store);
      retriedAtMs.set(store, clock.now());
      return waitMs;
    };
    const fetch: Fetch = new Fetch(this.#options, context, { waitMs, extend }, () => fetch.waitFor(timeoutMs));
    this.#running.add(fetch);
    return fetch.ask(members, body).ended.finally(() => this.#running.delete(fetch));
  }
}
