import { watchInstances } from "../actors/watches/watch-instances.ts";
import type { RequestContext } from "../assembly/services.ts";
import { routeWatch } from "../cluster/standby/route-watch.ts";
import { type Subscription, type WatchRequest, watchKeys } from "../store/watch/watch.ts";

/** Starts a watch that reports only what the caller may currently read. It fails once the caller may read nothing. */
export function startAuthorizedWatch(node: RequestContext, request: WatchRequest): Subscription {
  return routeWatch(node, request, beginWatch);
}

/** Starts a watch of keys or instances on this node, without permission checks. Throws a ServiceError. */
export function beginWatch(node: RequestContext, request: WatchRequest): Subscription {
  return request.machine === undefined ? watchKeys(node, request) : watchInstances(node, request);
}
