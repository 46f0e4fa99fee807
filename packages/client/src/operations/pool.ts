import { Endpoint } from "../connection/endpoint.ts";
import type { Transport } from "../connection/transport.ts";
import { awayMs, endpointsMax } from "../limits.ts";
import { isDowngrade } from "../tls/downgrade.ts";
import { now } from "../wait.ts";

/** The endpoints an operation may go to, and which of them comes first. */
export class Pool {
  readonly transport: Transport;
  /** Whether URLs that the cluster advertises are used in addition to the configured ones. */
  readonly discovery: boolean;
  private readonly seeds: readonly string[];
  private members: readonly string[] = [];
  private fallback: readonly string[] = [];
  private readonly endpoints = new Map<string, Endpoint>();
  /** Where operations go for as long as it serves: the endpoint that was given first, or the one that stands in for it. */
  private preferred: Endpoint | undefined;
  /** When to look whether the endpoint that was given first serves again. */
  private lookAt: number = Number.POSITIVE_INFINITY;

  constructor(seeds: readonly string[], transport: Transport, discovery: boolean) {
    this.discovery = discovery;
    this.transport = transport;
    this.seeds = [...new Set(seeds)];
    this.settle();
    this.preferred = this.home;
  }

  /** The URLs in use: the members' once they are known, before that those the client was given. */
  urls(): readonly string[] {
    return this.members.length > 0 ? this.members : this.seeds;
  }

  /** The endpoint with this URL, if it is one of the pool's. */
  find(url: string): Endpoint | undefined {
    return this.endpoints.get(url);
  }

  /**
   * The best endpoint that was not tried yet: those that failed lately come last, the one that served last comes
   * first, then members, then whoever may become or know one.
   */
  next(tried: ReadonlySet<Endpoint>): Endpoint | undefined {
    const time = now();
    const penalty = (endpoint: Endpoint): number => Math.max(0, endpoint.avoidUntil - time);
    let best: Endpoint | undefined;
    for (const endpoint of this.endpoints.values()) {
      if (tried.has(endpoint)) continue;
      const [mine, least] = [penalty(endpoint), best === undefined ? Number.POSITIVE_INFINITY : penalty(best)];
      if (best === undefined || mine < least || (mine === least && endpoint === this.preferred)) best = endpoint;
    }
    return best;
  }

  /** The endpoint that {@link next} would answer first, if that is plain: it served last, and is not avoided. */
  first(time: number): Endpoint | undefined {
    return this.preferred !== undefined && this.preferred.avoidUntil <= time ? this.preferred : undefined;
  }

  /** An operation went well there. The next ones go there too if those before failed elsewhere. */
  worked(endpoint: Endpoint): void {
    endpoint.worked();
    if (endpoint !== this.preferred && this.first(now()) === undefined) this.prefer(endpoint);
  }

  /** Operations go there from now on. */
  prefer(endpoint: Endpoint): void {
    if (endpoint === this.preferred) return;
    this.preferred = endpoint;
    this.lookAt = endpoint === this.home ? Number.POSITIVE_INFINITY : now() + awayMs * (1 + Math.random());
  }

  /** The endpoint that was given first, if operations have gone elsewhere for so long that it should be looked at again. */
  dueHome(time: number): Endpoint | undefined {
    if (time < this.lookAt) return undefined;
    this.lookAt = time + awayMs * (1 + Math.random());
    return this.home;
  }

  /** Uses the members' URLs from now on; those of a set that is about to be in force only if no member serves. */
  learn(members: readonly string[], joining: readonly string[]): void {
    this.members = this.usable(members).slice(0, endpointsMax);
    this.fallback = this.usable(joining).slice(0, endpointsMax);
    this.settle();
  }

  /** Adds URLs that an endpoint named when it refused to serve. */
  hint(urls: readonly string[]): void {
    this.fallback = [...new Set([...this.usable(urls), ...this.fallback])].slice(0, endpointsMax);
    this.settle();
  }

  close(): void {
    for (const endpoint of this.endpoints.values()) {
      endpoint.stop();
      endpoint.retire();
    }
  }

  private usable(advertised: readonly string[]): readonly string[] {
    return this.discovery ? advertised.filter((url) => !isDowngrade(url, this.seeds)) : [];
  }

  private get home(): Endpoint | undefined {
    return this.endpoints.get(this.seeds[0] ?? "");
  }

  /** Makes the map hold exactly the URLs in use, in their order, and keeps the endpoints that stay. */
  private settle(): void {
    const before = new Map(this.endpoints);
    this.endpoints.clear();
    for (const url of new Set([...this.members, ...this.fallback, ...this.seeds])) {
      this.endpoints.set(url, before.get(url) ?? new Endpoint(url, this.transport));
      before.delete(url);
    }
    for (const endpoint of before.values()) {
      if (endpoint === this.preferred) this.preferred = undefined;
      endpoint.retire();
    }
  }
}
