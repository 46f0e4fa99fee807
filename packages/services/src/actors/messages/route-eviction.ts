import { BoundedMap } from "@quorate/primitives";
import { take } from "../../base/take.ts";
import type { Route } from "./routes.ts";

/** The maximum number of routes that stay in memory for the detection of deadlocks. */
const pinnedMax = 4_096;

/** Selects the routes that leave memory when there are too many (R48). It performs no I/O. */
export class RouteEviction {
  /** The routes whose last delivery made no progress, and the others, each in order of arrival. */
  readonly #blocked = new Set<Route>();
  readonly #queued = new Set<Route>();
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
    else if (route.isWaitingForReceiver || route.attempts > 1) this.#blocked.add(route);
    else this.#queued.add(route);
  }

  /** Must be called when a route is being delivered or is gone. */
  delete(route: Route): void {
    if (!this.#queued.delete(route) && !this.#blocked.delete(route)) this.#pinned.delete(route);
  }

  /**
   * Removes and returns the oldest routes beyond the limits. Blocked routes have their own, so that they never displace
   * others. It is lower, because each of them is retried periodically.
   */
  takeExcess(windowEntriesMax: number): Route[] {
    return [...takeOldest(this.#blocked, windowEntriesMax / 2), ...takeOldest(this.#queued, 2 * windowEntriesMax)];
  }
}

function takeOldest(routes: Set<Route>, keptCount: number): Route[] {
  const oldest = take(routes, routes.size - Math.ceil(keptCount));
  for (const route of oldest) routes.delete(route);
  return oldest;
}
