import type { Node } from "../assembly/services.ts";
import type { Caller } from "../auth/caller.ts";

/** The node as whoever made a call may see it: lists, watches and alarms go by its `caller`. */
const views = new WeakMap<object, Node>();

/** For a call or a request that was let in; the node itself where nobody was asked. */
export function nodeFor(node: Node, call: object): Node {
  return views.get(call) ?? node;
}

export function letIn(node: Node, call: object, caller: Caller): Node {
  const view = { ...node, caller };
  views.set(call, view);
  return view;
}
