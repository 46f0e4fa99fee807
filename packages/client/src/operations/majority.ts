import { services } from "@quorate/protos/calls";
import type { SessionHeader } from "@quorate/protos/contract";
import { offAbort, onAbort } from "../abort.ts";
import { Endpoint } from "../connection/endpoint.ts";
import { decodeHeader } from "../connection/unary-call.ts";
import { dialTimeoutMs, smallClusterWaitMs, stragglerWaitMs } from "../limits.ts";
import type { Timer } from "../platform.ts";
import type { EndpointPool } from "./pool.ts";

// Finds the cluster that most of a client's configured endpoints belong to. A node that has lost its disk can form a
// second cluster at its old URL, so the first response does not identify the cluster.

/** What one endpoint reports about its cluster. */
export interface Vote {
  readonly url: string;
  /** Null if the node rejects the client's credentials. Such nodes count as one cluster. */
  readonly header: SessionHeader | null;
  readonly members: number;
}

/**
 * Groups votes by cluster, with the best cluster first: that of the most endpoints, then that with the most members,
 * then that of the earliest vote.
 */
export function rankClusters(votes: readonly Vote[]): readonly (readonly Vote[])[] {
  const clusters = [...Map.groupBy(votes, ({ header }) => header?.clusterId).values()];
  return clusters.toSorted((one, other) => other.length - one.length || sizeOf(other) - sizeOf(one));
}

/** How long after the first response to wait for the `pending` ones of `total` endpoints. */
export function waitForPendingMs(votes: readonly Vote[], pending: number, total: number): number {
  const [best = [], second = []] = rankClusters(votes);
  if (pending === 0 || best.length > second.length + pending) return 0;
  // A cluster with too few members for most of the endpoints is what a node that has lost its disk forms.
  return 2 * sizeOf(best) > total ? stragglerWaitMs : smallClusterWaitMs;
}

function sizeOf(cluster: readonly Vote[]): number {
  return Math.max(cluster.length, ...cluster.map(({ members }) => members));
}

/**
 * Queries all configured endpoints at once, and resolves with their votes in the configured order. After the first
 * response it waits at most `waitMsMax`. It keeps no connection but that of `connected`. Never rejects.
 */
export async function collectVotes(
  pool: EndpointPool,
  connected: Endpoint,
  waitMsMax: number,
  closing: AbortSignal,
): Promise<Vote[]> {
  const { seeds, platform, transport } = pool;
  const endpoints = seeds.map((url) => (url === connected.url ? connected : new Endpoint(url, transport)));
  const responses = new Map<Endpoint, Response>();
  const votes = (): Vote[] => endpoints.map((each) => responses.get(each)).filter((each) => typeof each === "object");
  const ended = new AbortController();
  const end = (): void => ended.abort();
  const giveUp = (): void => {
    for (const silent of endpoints) if (!responses.has(silent)) pool.find(silent.url)?.recordFailure();
    end();
  };
  let firstAt: number | undefined;
  let timer: Timer | undefined;
  const ask = async (endpoint: Endpoint): Promise<void> => {
    const response = await requestVote(endpoint, ended.signal);
    if (ended.signal.aborted) return;
    responses.set(endpoint, response);
    if (response !== "unreachable") firstAt ??= platform.now();
    const waitMs = Math.min(waitMsMax, waitForPendingMs(votes(), seeds.length - responses.size, seeds.length));
    platform.clear(timer);
    if (waitMs === 0) end();
    else if (firstAt !== undefined) timer = platform.setTimeout(giveUp, Math.max(0, firstAt + waitMs - platform.now()));
  };
  onAbort(closing, end);
  await Promise.all(endpoints.map(ask));
  offAbort(closing, end);
  platform.clear(timer);
  for (const endpoint of endpoints) if (endpoint !== connected) endpoint.retire();
  return votes();
}

/** `undecided` is the response of a node that belongs to no cluster, or cannot report it now. */
type Response = Vote | "undecided" | "unreachable";

async function requestVote(endpoint: Endpoint, stop: AbortSignal): Promise<Response> {
  const { url } = endpoint;
  if ((await endpoint.waitForConnection(dialTimeoutMs, stop)) !== "ready") return "unreachable";
  const result = await endpoint.unary(services.Maintenance.Status, {}, dialTimeoutMs, stop);
  if (result.kind === "refused")
    return result.error.reason === "UNAUTHENTICATED" ? { url, header: null, members: 0 } : "undecided";
  if (result.kind !== "answered") return "unreachable";
  const header = decodeHeader(result.response.header);
  return header?.clusterId ? { url, header, members: Number(result.response.members) } : "undecided";
}
