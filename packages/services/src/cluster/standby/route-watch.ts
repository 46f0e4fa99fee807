import { authorizeWatch } from "../../store/watch/authorized-watch.ts";
import type { BeginWatch, Subscription, WatchContext, WatchRequest } from "../../store/watch/watch.ts";
import type { LocalRole } from "../directory/local-role.ts";
import { ProxiedWatch, type ProxiedWatchContext } from "./proxied-watch.ts";

/** The dependencies of a watch on a node of any role. */
export interface RoutedWatchContext extends WatchContext, Pick<ProxiedWatchContext, "relay"> {
  readonly role: Pick<LocalRole, "relays">;
}

/** Starts a watch with the caller's permissions: at a voter if this node proxies its calls (G2), and otherwise here. */
export function routeWatch<Context extends RoutedWatchContext>(
  node: Context,
  request: WatchRequest,
  begin: BeginWatch<Context>,
): Subscription {
  return node.role.relays ? new ProxiedWatch(node, request) : authorizeWatch(node, request, begin);
}
