import { safeInteger, services } from "@quorate/protos/calls";
import type { MemberReceived, SessionHeader } from "@quorate/protos/contract";
import type { Endpoint } from "../connection/endpoint.ts";
import { QuorateError } from "../error.ts";
import { isFromServer } from "../failure.ts";
import type { Kind } from "../failure.ts";
import { healthCheck } from "../connection/health.ts";
import { connectMs, learnIntervalMs, learnMs, proofMs } from "../limits.ts";
import type { Pool } from "./pool.ts";
import { status } from "../status.ts";
import { parseEndpoint } from "../input/url.ts";
import { headerOf } from "../connection/unary-call.ts";

/** The result of the liveness check that precedes a write. */
export type Proof =
  | { readonly kind: "alive" }
  | { readonly kind: "foreign"; readonly error: QuorateError }
  | { readonly kind: "silent" };

/** Tracks the cluster ID and discovers the members, from the responses of endpoints. */
export class Directory {
  private readonly pool: Pool;
  private readonly closing: AbortSignal;
  private cluster: string | undefined;
  private epoch = -1;
  private learning = false;
  private readonly proofs = new Map<Endpoint, Promise<Proof>>();
  private learntAt: number = Number.NEGATIVE_INFINITY;

  constructor(pool: Pool, cluster: string | undefined, closing: AbortSignal) {
    this.pool = pool;
    this.cluster = cluster;
    this.closing = closing;
  }

  /**
   * Records a response header. The first header pins the cluster ID unless the caller set one, and a newer epoch starts
   * member discovery in the background. Returns an error if the response is from another cluster.
   */
  heard(endpoint: Endpoint, header: SessionHeader | null, kind: Kind): QuorateError | undefined {
    const time = this.pool.platform.now();
    endpoint.heardAt = time;
    const home = this.pool.dueHome(time);
    if (home !== undefined) void this.lookAt(home);
    // A node that has not joined a cluster has no cluster ID and knows no members.
    if (header === null || header.clusterId === "") return undefined;
    this.cluster ??= header.clusterId;
    if (header.clusterId !== this.cluster) {
      endpoint.foreign();
      return foreignError(endpoint.url, header.clusterId, this.cluster, kind);
    }
    endpoint.familiar = true;
    const isOutdated = this.pool.discovery && header.epoch > this.epoch;
    if (isOutdated && !this.learning && this.pool.platform.now() - this.learntAt >= learnIntervalMs)
      void this.learn(endpoint);
    return undefined;
  }

  /**
   * Checks that an endpoint responds promptly and belongs to this cluster, before a write is sent to it. Concurrent
   * callers share one request.
   */
  prove(endpoint: Endpoint): Promise<Proof> {
    const proof = this.proofs.get(endpoint) ?? this.ask(endpoint).finally(() => this.proofs.delete(endpoint));
    this.proofs.set(endpoint, proof);
    return proof;
  }

  private async ask(endpoint: Endpoint): Promise<Proof> {
    const answer = await endpoint.unary(services.Maintenance.Status, {}, proofMs, this.closing);
    if (answer.kind === "answered") {
      const error = this.heard(endpoint, headerOf(answer.response.header), "read");
      return error === undefined ? { kind: "alive" } : { kind: "foreign", error };
    }
    if (answer.kind !== "refused" || !isFromServer(answer.error)) return { kind: "silent" };
    endpoint.heardAt = this.pool.platform.now();
    return { kind: "alive" };
  }

  /**
   * Fails back to the first configured endpoint if it is healthy again. It may be the nearest one, and without failback
   * a rolling restart would leave all clients on one node. Never rejects.
   */
  private async lookAt(home: Endpoint): Promise<void> {
    if ((await home.connected(connectMs, this.closing)) !== "ready") return;
    const health = await home.unary(healthCheck, null, proofMs, this.closing);
    if (health.kind !== "answered" || health.response !== "serving") return;
    if ((await this.prove(home)).kind !== "alive") return;
    home.worked();
    this.pool.prefer(home);
  }

  /** Discovers the members. Never rejects: no operation depends on it, and the next response triggers it again. */
  private async learn(endpoint: Endpoint): Promise<void> {
    this.learning = true;
    this.learntAt = this.pool.platform.now();
    const answer = await endpoint.unary(services.Cluster.MemberList, {}, learnMs, this.closing);
    this.learning = false;
    if (answer.kind !== "answered") return;
    const { header, members, joining } = answer.response;
    const epoch = header?.clusterId === this.cluster ? (safeInteger(header?.epoch ?? "") ?? -1) : -1;
    if (epoch <= this.epoch || this.closing.aborted) return;
    this.epoch = epoch;
    // A witness or a suspended voter only proxies requests, so it is used only if no voter is reachable.
    const isVoter = ({ role }: MemberReceived): boolean => role === "" || role === "voter";
    const others = members.filter((member) => !isVoter(member));
    this.pool.learn(urlsOf(members.filter(isVoter)), urlsOf([...joining, ...others]));
  }
}

function urlsOf(members: readonly MemberReceived[]): readonly string[] {
  return members.map(({ peerUrl }) => parseEndpoint(peerUrl)).filter((url) => url !== undefined);
}

function foreignError(url: string, found: string, expected: string, kind: Kind): QuorateError {
  return new QuorateError(
    `${url} belongs to cluster ${found}, expected cluster ${expected}; check the client's endpoints`,
    {
      reason: "CLUSTER_ID_MISMATCH",
      // The cluster ID is checked before a write is sent. If another cluster still responds, it may have applied the
      // write.
      outcome: kind === "read" ? "not-applied" : "unknown",
      retryable: false,
      code: status.FAILED_PRECONDITION,
      metadata: { expected, found, endpoint: url },
    },
  );
}
