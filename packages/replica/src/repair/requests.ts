import type { Member } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import type { Context } from "../peers/exchange.ts";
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

/**
 * Compares a range of this store with the same range of other members. Each reply shortens the wait for the others, and
 * a member that times out is silent.
 */
export async function compareWithMembers(
  options: RepairRequestsOptions,
  members: readonly Member[],
  context: Context,
  { after, end, entries, standing }: ComparedRange,
): Promise<readonly CompareResponse[]> {
  const { clock, timeoutMs, hasReceivedSince, onRetry } = options;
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
  const fetch: Fetch = new Fetch(options, context, { waitMs, extend }, () => fetch.waitFor(timeoutMs));
  const responses = await fetch.ask(members, { kind: "compare", after, end, digest: digestOf(entries), standing })
    .ended;
  return members.map(({ store }) => {
    const response = responses.get(store);
    if (response?.kind === "same") return { finding: "same", standing: response.standing };
    if (response?.kind === "differs") return { finding: response.page, standing: response.standing };
    return { finding: "silent", standing: undefined };
  });
}
