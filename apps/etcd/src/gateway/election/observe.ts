import { EventType, type KeyValue, type LeaderResponse } from "../../wire/messages.ts";
import type { CallContext } from "../api.ts";
import { headOf, throwWithoutCode } from "./queue.ts";
import { type ElectionParts, Subscription } from "./subscription.ts";

/** Yields the current leader, and then each new leader and value. A client that falls behind a compaction skips some. */
export async function* observeLeader(
  parts: ElectionParts,
  name: Uint8Array,
  context: CallContext,
): AsyncGenerator<LeaderResponse> {
  const { replica, access } = parts;
  const head = headOf(name);
  await replica.sync();
  const subscription = new Subscription(parts, context.signal);
  try {
    const watcher = subscription.watch(head.key, head.rangeEnd);
    let leader: KeyValue | undefined;
    const readAt = (revision: number): LeaderResponse[] => {
      const previous = leader;
      [leader] = replica.store.range({ ...head, revision }).kvs;
      const isSame = previous && leader?.modRevision === previous.modRevision && hasKey(leader, previous);
      return leader === undefined || isSame ? [] : [{ header: replica.header(revision), kv: leader }];
    };
    for (; ; await subscription.wait()) {
      const { store } = replica;
      access.permissions(context).requireRead(head);
      if (watcher.backlog === undefined || watcher.backlog.first < store.compactRevision) {
        watcher.backlog = undefined;
        yield* readAt(store.revision);
      } else {
        const { events } = watcher.read(store);
        yield* events.flatMap(({ type, kv }) =>
          (leader ? hasKey(kv, leader) : type === EventType.put) ? readAt(kv.modRevision) : [],
        );
      }
    }
  } catch (error) {
    throwWithoutCode(error);
  } finally {
    subscription.close();
  }
}

function hasKey(kv: KeyValue, { key }: KeyValue): boolean {
  return Buffer.compare(kv.key, key) === 0;
}
