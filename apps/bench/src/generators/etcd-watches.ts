import type { Tell, Watched } from "./driver.ts";
import { type EtcdConnection, etcd, type WatchResponse } from "../etcd/api.ts";
import { endOf } from "../etcd/prefix.ts";

interface Watch {
  readonly tell: Tell;
  readonly stands: () => void;
  readonly fails: (error: Error) => void;
}

/** Multiplexes etcd watches on one stream, which is opened for the first watch. */
export function etcdWatches(connection: EtcdConnection): (what: Watched, tell: Tell) => Promise<void> {
  const watches = new Map<string, Watch>();
  let stream: ReturnType<typeof begin> | undefined;
  let nextId = 1;

  function begin() {
    const begun = connection.stream(etcd.Watch);
    begun.on("data", take);
    begun.on("error", (error) => {
      for (const { fails } of watches.values()) fails(error);
    });
    return begun;
  }

  function take({ watchId, created, canceled, cancelReason, events }: WatchResponse): void {
    const watch = watches.get(watchId);
    if (created) watch?.stands();
    if (canceled) watch?.fails(new Error(`etcd cancelled a watch: ${cancelReason}`));
    for (const { type, kv } of events) if (type === "PUT") watch?.tell(kv.key, kv.value);
  }

  return (what, tell) =>
    new Promise((stands, fails) => {
      const watchId = String(nextId++);
      watches.set(watchId, { tell, stands, fails });
      stream ??= begin();
      const range = "key" in what ? what : { key: what.prefix, rangeEnd: endOf(what.prefix) };
      stream.write({ createRequest: { ...range, watchId } });
    });
}
