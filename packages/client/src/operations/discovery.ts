import { type MemberWatchResponseReceived, safeInteger, services } from "@quorate/protos/calls";
import type { MemberReceived, SessionHeader } from "@quorate/protos/contract";
import type { Endpoint } from "../connection/endpoint.ts";
import { type QuorateError, createError } from "../error.ts";
import { isFromServer, type OperationKind } from "../classify-failure.ts";
import { healthCheck } from "../connection/health.ts";
import {
  connectMs,
  discoveryIntervalMs,
  discoveryTimeoutMs,
  livenessCheckTimeoutMs,
  timeoutMsDefault,
} from "../limits.ts";
import { collectVotes, rankClusters } from "./majority.ts";
import { watchMembers } from "./member-watch.ts";
import type { EndpointPool } from "./pool.ts";
import { parseEndpoint } from "../input/url.ts";
import { decodeHeader } from "../connection/unary-call.ts";

/** The result of the liveness check that precedes a write. */
export type LivenessResult =
  { readonly kind: "alive" } | { readonly kind: "foreign"; readonly error: QuorateError } | { readonly kind: "silent" };

type MemberSets = Pick<MemberWatchResponseReceived, "header" | "members" | "joining">;

/** Tracks the cluster ID and discovers the members, from the responses of endpoints. */
export class Discovery {
  private readonly pool: EndpointPool;
  private readonly closing: AbortSignal;
  private identifying: Promise<void> | undefined;
  private epoch = -1;
  private isWatching = false;
  private discovering: Promise<void> | undefined;
  private readonly livenessChecks = new Map<Endpoint, Promise<LivenessResult>>();
  private discoveredAt: number = Number.NEGATIVE_INFINITY;

  constructor(pool: EndpointPool, closing: AbortSignal) {
    this.pool = pool;
    this.closing = closing;
  }

  /**
   * Resolves when the client has pinned the cluster of most of its endpoints, or none has named a cluster. Returns
   * undefined if there is nothing to choose. Concurrent callers share the requests.
   */
  identifyCluster(connected: Endpoint, waitMsMax: number): Promise<void> | undefined {
    if (this.pool.cluster.id !== undefined || this.pool.seeds.length === 1) return undefined;
    return (this.identifying ??= this.followMajority(connected, waitMsMax).finally(
      () => (this.identifying = undefined),
    ));
  }

  private async followMajority(connected: Endpoint, waitMsMax: number): Promise<void> {
    const [best = [], ...others] = rankClusters(await collectVotes(this.pool, connected, waitMsMax, this.closing));
    this.pool.cluster.id ??= best[0]?.header?.clusterId;
    for (const { url } of others.flat()) this.pool.find(url)?.recordClusterMismatch();
    const header = best.find(({ url }) => url === connected.url)?.header;
    if (header !== undefined) this.recordResponse(connected, header, "read");
  }

  /**
   * Records a response header. The first header pins the cluster ID unless it is already known, and a newer epoch starts
   * member discovery in the background. Returns an error if the response is from another cluster.
   */
  recordResponse(endpoint: Endpoint, header: SessionHeader | null, kind: OperationKind): QuorateError | undefined {
    const time = this.pool.platform.now();
    endpoint.lastMessageAt = time;
    const primary = this.pool.failbackCandidate(time);
    if (primary !== undefined) void this.tryFailback(primary);
    // A node that has not joined a cluster has no cluster ID and knows no members.
    if (header === null || header.clusterId === "") return undefined;
    const expected = (this.pool.cluster.id ??= header.clusterId);
    if (header.clusterId !== expected) {
      endpoint.recordClusterMismatch();
      return clusterMismatchError(endpoint.url, header.clusterId, expected, kind);
    }
    endpoint.isClusterVerified = true;
    endpoint.isForeign = false;
    const isOutdated = this.pool.discovery && header.epoch > this.epoch;
    if (
      isOutdated &&
      this.discovering === undefined &&
      this.pool.platform.now() - this.discoveredAt >= discoveryIntervalMs
    )
      this.discovering = this.discoverMembers(endpoint);
    return undefined;
  }

  /**
   * Checks that an endpoint responds promptly and belongs to this cluster, before a write is sent to it. Concurrent
   * callers share one request.
   */
  checkLiveness(endpoint: Endpoint): Promise<LivenessResult> {
    return this.livenessChecks.getOrInsertComputed(endpoint, () =>
      this.sendLivenessCheck(endpoint).finally(() => this.livenessChecks.delete(endpoint)),
    );
  }

  /** Resolves when the pool has the members that an endpoint knows, or their discovery has failed. */
  async refreshMembers(endpoint: Endpoint): Promise<void> {
    if (!this.pool.discovery) return;
    // An error has no header, so a client that has received only errors has not started discovery.
    await this.checkLiveness(endpoint);
    await this.discovering;
  }

  private async sendLivenessCheck(endpoint: Endpoint): Promise<LivenessResult> {
    const { Status } = services.Maintenance;
    const result = await endpoint.unary(Status, {}, livenessCheckTimeoutMs, this.closing, timeoutMsDefault);
    if (result.kind === "answered") {
      const error = this.recordResponse(endpoint, decodeHeader(result.response.header), "read");
      return error === undefined ? { kind: "alive" } : { kind: "foreign", error };
    }
    if (result.kind !== "refused" || !isFromServer(result.error)) return { kind: "silent" };
    endpoint.lastMessageAt = this.pool.platform.now();
    return { kind: "alive" };
  }

  /**
   * Fails back to the first configured endpoint if it is healthy again. It may be the nearest one, and without failback
   * a rolling restart would leave all clients on one node. Never rejects.
   */
  private async tryFailback(primary: Endpoint): Promise<void> {
    if ((await primary.waitForConnection(connectMs, this.closing)) !== "ready") return;
    const health = await primary.unary(healthCheck, null, livenessCheckTimeoutMs, this.closing);
    if (health.kind !== "answered" || health.response !== "serving") return;
    if ((await this.checkLiveness(primary)).kind !== "alive") return;
    primary.recordSuccess();
    this.pool.prefer(primary);
  }

  /** Discovers the members. Never rejects: no operation depends on it, and the next response triggers it again. */
  private async discoverMembers(endpoint: Endpoint): Promise<void> {
    this.discoveredAt = this.pool.platform.now();
    const result = await endpoint.unary(services.Cluster.MemberList, {}, discoveryTimeoutMs, this.closing);
    this.discovering = undefined;
    if (result.kind !== "answered") return;
    this.adoptMembers(result.response);
    if (this.isWatching || this.pool.transport.hasBackgroundCalls !== true) return;
    this.isWatching = true;
    void watchMembers(this.pool, this.closing, (response) => this.adoptMembers(response)).then(() => {
      this.isWatching = false;
    });
  }

  private adoptMembers({ header, members, joining }: MemberSets): void {
    const epoch = header?.clusterId === this.pool.cluster.id ? (safeInteger(header?.epoch ?? "") ?? -1) : -1;
    if (epoch <= this.epoch || this.closing.aborted) return;
    this.epoch = epoch;
    // A witness or a suspended voter only proxies requests, so it is used only if no voter is reachable.
    const isVoter = ({ role }: MemberReceived): boolean => role === "" || role === "voter";
    const others = members.filter((member) => !isVoter(member));
    this.pool.setMembers(urlsOf(members.filter(isVoter)), urlsOf([...joining, ...others]));
  }
}

function urlsOf(members: readonly MemberReceived[]): readonly string[] {
  return members.map(({ peerUrl }) => parseEndpoint(peerUrl)).filter((url) => url !== undefined);
}

function clusterMismatchError(url: string, found: string, expected: string, kind: OperationKind): QuorateError {
  const message = `${url} belongs to cluster ${found}, expected cluster ${expected}; check the client's endpoints`;
  // The node has responded instead of rejecting the cluster ID of the call, so it may have applied the write.
  const outcome = kind === "read" ? "not-applied" : "unknown";
  return createError("CLUSTER_ID_MISMATCH", message, { outcome, metadata: { expected, found, endpoint: url } });
}
