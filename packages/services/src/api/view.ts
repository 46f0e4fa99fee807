import type { Caller } from "../auth/caller.ts";
import type { RequestContext } from "../assembly/services.ts";

/** The node as whoever made a call may see it: lists, watches and alarms go by its `caller`. */
const views = new WeakMap<object, RequestContext>();

/** For a call or a request that was let in; the node itself where nobody was asked. */
export function nodeFor(node: RequestContext, call: object): RequestContext {
  return views.get(call) ?? node;
}

export function letIn(node: RequestContext, call: object, caller: Caller): RequestContext {
  const view = { ...node, caller };
  views.set(call, view);
  return view;
}
