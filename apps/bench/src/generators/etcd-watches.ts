import type { OnChange, WatchTarget } from "./driver.ts";
import { type EtcdConnection, etcd, type WatchResponse } from "../etcd/api.ts";
import { prefixRangeEnd } from "../etcd/prefix.ts";

interface Watch {
  readonly onChange: OnChange;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

/** Multiplexes etcd watches on one stream, which is opened for the first watch. */
export function createWatchMultiplexer(
  connection: EtcdConnection,
): (what: WatchTarget, onChange: OnChange) => Promise<void> {
  const watches = new Map<string, Watch>();
  let stream: ReturnType<typeof openStream> | undefined;
  let nextId = 1;

  function openStream() {
    const opened = connection.stream(etcd.Watch);
    opened.on("data", handleResponse);
    opened.on("error", (error) => {
      for (const { reject } of watches.values()) reject(error);
    });
    return opened;
  }

  function handleResponse({ watchId, created, canceled, cancelReason, events }: WatchResponse): void {
    const watch = watches.get(watchId);
    if (created) watch?.resolve();
    if (canceled) watch?.reject(new Error(`etcd cancelled a watch: ${cancelReason}`));
    for (const { type, kv } of events) if (type === "PUT") watch?.onChange(kv.key, kv.value);
  }

  return (what, onChange) =>
    new Promise((resolve, reject) => {
      const watchId = String(nextId++);
      watches.set(watchId, { onChange, resolve, reject });
      stream ??= openStream();
      const range = "key" in what ? what : { key: what.prefix, rangeEnd: prefixRangeEnd(what.prefix) };
      stream.write({ createRequest: { ...range, watchId } });
    });
}
