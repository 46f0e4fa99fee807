import type { IndexItem, LocalIndex } from "@quorate/replica";
import { type PendingMessage, type Tag, activeWorkOf } from "../transitions/tag.ts";
import { receiverOf, routeQueueOf, routeQueuePrefix } from "./routes.ts";

// The entries of messages in the index of pending work (R48). A change here needs a new version of the indexer. Pure.

/** Returns one entry for each route of an instance. Its group is the receiver, and its data the first message's key. */
export function messageEntries(tag: Tag): IndexItem[] {
  const { outbox = [] } = activeWorkOf(tag);
  if (outbox.length === 0) return [];
  return Array.from(Map.groupBy(outbox, receiverOf), ([group, messages]) => {
    const first = messages[0] as PendingMessage;
    return { queue: routeQueueOf(first), group, data: first.key, weight: messages.length };
  });
}

/** The number of undelivered messages in the local store, except those that a pause holds. */
export function countMessages(index: LocalIndex): number {
  return index.queues(routeQueuePrefix).reduce((sum, queue) => sum + index.count(queue), 0);
}
