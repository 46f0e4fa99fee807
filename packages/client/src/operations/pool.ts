import { Endpoint } from "../connection/endpoint.ts";
import type { ExpectedCluster } from "../connection/expected-cluster.ts";
import type { Transport } from "../connection/transport.ts";
import { failbackIntervalMs, endpointsMax } from "../limits.ts";
import { type Platform, nodePlatform } from "../platform.ts";
import { isDowngrade } from "../input/url.ts";
import { OverloadRetries } from "./overload-retries.ts";

/** The endpoints of a client, and the order in which operations try them. */
export class EndpointPool {
  readonly transport: Transport;
  readonly platform: Platform;
  readonly overloadRetries: OverloadRetries;
  /** Whether URLs that the cluster advertises are used in addition to the configured ones. */
  readonly discovery: boolean;
  readonly cluster: ExpectedCluster;
  /** The configured URLs. */
  readonly seeds: readonly string[];
  private members: readonly string[] = [];
  private fallback: readonly string[] = [];
  private readonly endpoints = new Map<string, Endpoint>();
  /** The endpoint that operations try first: the first configured endpoint, or its replacement after a failover. */
  private preferred: Endpoint | undefined;
  /** The time of the next failback check. */
  private failbackAt: number = Number.POSITIVE_INFINITY;

  constructor(seeds: readonly string[], transport: Transport, discovery: boolean, clusterId?: string) {
    this.cluster = { id: clusterId, allowEtcdKeys: transport.allowEtcdKeys === true };
    this.discovery = discovery;
    this.transport = transport;
    this.platform = transport.platform ?? nodePlatform;
    this.overloadRetries = new OverloadRetries(this.platform);
    this.seeds = [...new Set(seeds)];
    this.rebuild();
    this.preferred = this.firstSeed;
  }

  /** The URLs in use: the configured ones at first, and the members' after discovery. */
  urls(): readonly string[] {
    return this.members.length > 0 ? this.members : this.seeds;
  }

  /** Returns the endpoint with this URL, if it is in the pool. */
  find(url: string): Endpoint | undefined {
    return this.endpoints.get(url);
  }

  /**
   * Returns the best endpoint that has not been tried. The order is: the preferred endpoint, members, joining or hinted
   * nodes, configured URLs, and finally endpoints that failed recently.
   */
  nextUntriedEndpoint(tried: ReadonlySet<Endpoint>): Endpoint | undefined {
    const time = this.platform.now();
    const avoidMsLeft = (endpoint: Endpoint): number => Math.max(0, endpoint.avoidUntil - time);
    let best: Endpoint | undefined;
    for (const endpoint of this.endpoints.values()) {
      if (tried.has(endpoint)) continue;
      const [mine, least] = [avoidMsLeft(endpoint), best === undefined ? Number.POSITIVE_INFINITY : avoidMsLeft(best)];
      if (best === undefined || mine < least || (mine === least && endpoint === this.preferred)) best = endpoint;
    }
    return best;
  }

  /** Returns the preferred endpoint unless it is being avoided. A fast path for {@link nextUntriedEndpoint}. */
  getHealthyPreferred(time: number): Endpoint | undefined {
    return this.preferred !== undefined && this.preferred.avoidUntil <= time ? this.preferred : undefined;
  }

  /** Records a success. The endpoint becomes the preferred one if the current one has failed. */
  recordSuccess(endpoint: Endpoint): void {
    endpoint.recordSuccess();
    if (endpoint !== this.preferred && this.getHealthyPreferred(this.platform.now()) === undefined)
      this.prefer(endpoint);
  }

  /** Makes this the preferred endpoint. */
  prefer(endpoint: Endpoint): void {
    if (endpoint === this.preferred) return;
    this.preferred = endpoint;
    this.failbackAt =
      endpoint === this.firstSeed
        ? Number.POSITIVE_INFINITY
        : this.platform.now() + failbackIntervalMs * (1 + this.platform.random());
  }

  /** Returns the first configured endpoint if a failback check is due. */
  failbackCandidate(time: number): Endpoint | undefined {
    if (time < this.failbackAt) return undefined;
    this.failbackAt = time + failbackIntervalMs * (1 + this.platform.random());
    return this.firstSeed;
  }

  /**
   * Replaces the discovered member URLs, and keeps the configured endpoints. The URLs of joining members are used only
   * if no member serves requests.
   */
  setMembers(members: readonly string[], joining: readonly string[]): void {
    this.members = this.filterAdvertised(members).slice(0, endpointsMax);
    this.fallback = this.filterAdvertised(joining).slice(0, endpointsMax);
    this.rebuild();
  }

  /** Adds the URLs that an endpoint suggested when it refused to serve. */
  addFallbackUrls(urls: readonly string[]): void {
    this.fallback = [...new Set([...this.filterAdvertised(urls), ...this.fallback])].slice(0, endpointsMax);
    this.rebuild();
  }

  close(): void {
    for (const endpoint of this.endpoints.values()) {
      endpoint.stop();
      endpoint.retire();
    }
  }

  /** Whether the client may connect to a URL that a node advertises. */
  permits(url: string): boolean {
    return this.seeds.includes(url) || this.filterAdvertised([url]).length > 0;
  }

  private filterAdvertised(advertised: readonly string[]): readonly string[] {
    return this.discovery ? advertised.filter((url) => !isDowngrade(url, this.seeds)) : [];
  }

  private get firstSeed(): Endpoint | undefined {
    return this.endpoints.get(this.seeds[0] ?? "");
  }

  /** Rebuilds the map from the URLs in use, in order, reusing existing endpoints. */
  private rebuild(): void {
    const before = new Map(this.endpoints);
    this.endpoints.clear();
    for (const url of new Set([...this.members, ...this.fallback, ...this.seeds])) {
      this.endpoints.set(url, before.get(url) ?? new Endpoint(url, this.transport, this.cluster));
      before.delete(url);
    }
    for (const endpoint of before.values()) {
      if (endpoint === this.preferred) this.preferred = undefined;
      endpoint.retire();
    }
  }
}
