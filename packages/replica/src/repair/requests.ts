import type { Copies, Member } from "@quorate/membership";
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
    const response = (await this.#ask([member], context, { kind: "fetch", keys, bytesMax })).get(member.store);
    if (response?.kind === "refused" && response.why === "stale") return "stale";
    if (response?.kind !== "fetched") return undefined;
    const { copies, recorded = [] } = response;
    const last = Math.max(...[copies.keys, recorded].map((list) => keys.indexOf(list.at(-1) ?? "")));
    return { copies, recorded, rest: last < 0 ? [] : keys.slice(last + 1) };
  }

  stop(): void {
    for (const fetch of this.#running) fetch.end();
  }

  /** A member that times out, or has not responded by `stop`, is missing. Each reply shortens the wait for the others. */
  #ask(members: readonly Member[], context: Context, body: FencedBody): Promise<ReadonlyMap<StoreId, ResponseBody>> {
    const { clock, timeoutMs, hasReceivedSince, onRetry } = this.#options;
    const [asksForValues, waitMs] = [body.kind === "fetch", initialTimeoutFactor * timeoutMs];
    const [startedAtMs, retriedAtMs] = [clock.now(), new Map<StoreId, number>()];
    const extend = ({ store, waits }: Silence): number | undefined => {
      // A frame from the first round of a full wait may have been in flight already, and its sender dead. But a large
      // value holds up every later frame on a narrow link, so a request for values accepts that frame.
      const sentAtMs = retriedAtMs.get(store) ?? startedAtMs;
      const sinceMs = asksForValues ? sentAtMs : Math.max(sentAtMs, clock.now() - waitMs + timeoutMs);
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
