import { BoundedMap, WeightedMap } from "@quorate/primitives";
import type { Route } from "./routes.ts";

/** The maximum number of routes that stay in memory for the detection of deadlocks. */
const pinnedMax = 4_096;

/** Selects the routes that leave memory when there are too many (R48). It performs no I/O. */
export class RouteEviction {
  /** The routes whose last delivery made no progress, and the others, each by name in order of arrival. */
  readonly #blocked = new WeightedMap<string, Route>();
  readonly #queued = new WeightedMap<string, Route>();
  /** The routes from one full instance to another. A cycle is only found while all of its routes are in memory. */
  readonly #pinned = new Set<Route>();
  readonly #fullInstances = new BoundedMap<string, true>(pinnedMax);

  /** Must be called when a route begins to wait for a timer or a batch. */
  add(route: Route): void {
    this.delete(route);
    const waitsForOutbox = route.blockedSinceMs !== undefined;
    if (waitsForOutbox) this.#fullInstances.set(route.receiver, true);
    if (waitsForOutbox && this.#fullInstances.has(route.sender) && this.#pinned.size < pinnedMax)
      this.#pinned.add(route);
    else if (route.isWaitingForReceiver || route.attempts > 1) this.#blocked.set(route.name, route);
    else this.#queued.set(route.name, route);
  }

  /** Must be called when a route is being delivered or is gone. */
  delete(route: Route): void {
    for (const routes of [this.#queued, this.#blocked]) if (routes.get(route.name) === route) routes.delete(route.name);
    this.#pinned.delete(route);
  }

  /**
   * Removes and returns the oldest routes beyond the limits. Blocked routes have their own, so that they never displace
   * others. It is lower, because each of them is retried periodically.
   */
  takeExcess(windowEntriesMax: number): Route[] {
    return [...takeOldest(this.#blocked, windowEntriesMax / 2), ...takeOldest(this.#queued, 2 * windowEntriesMax)];
  }
}

function takeOldest(routes: WeightedMap<string, Route>, keptWeight: number): Route[] {
  const oldest: Route[] = [];
  const hasExcess = (): boolean => routes.weight > Math.ceil(keptWeight) && routes.size > 1;
  // A new iterator steps over all deleted entries.
  if (!hasExcess()) return oldest;
  for (const route of routes.values()) {
    routes.delete(route.name);
    oldest.push(route);
    if (!hasExcess()) break;
  }
  return oldest;
}
