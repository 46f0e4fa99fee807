import type { IWatchResponse } from "etcd3";
import { etcd } from "../etcd/api.ts";
import type { GrpcConnection } from "../grpc.ts";
import { prefixRange } from "../etcd/prefix.ts";
import type { OnChange, WatchTarget } from "./driver.ts";

interface Watch {
  readonly onChange: OnChange;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

/** Multiplexes etcd watches on one stream, which is opened for the first watch. */
export function createWatchMultiplexer(
  connection: GrpcConnection,
): (what: WatchTarget, onChange: OnChange) => Promise<void> {
  const watches = new Map<string, Watch>();
  let stream: ReturnType<typeof openStream> | undefined;
  let nextId = 1;

  function openStream() {
    const opened = connection.stream(etcd.Watch);
    opened.on("data", (response: IWatchResponse) => {
      const watch = watches.get(response.watch_id);
      if (response.created) watch?.resolve();
      if (response.canceled) watch?.reject(new Error(`etcd cancelled a watch: ${response.cancel_reason}`));
      for (const { type, kv } of response.events) if (type === "Put") watch?.onChange(kv.key.toString(), kv.value);
    });
    opened.on("error", (error) => {
      for (const { reject } of watches.values()) reject(error);
    });
    return opened;
  }

  return (what, onChange) =>
    new Promise((resolve, reject) => {
      const watchId = String(nextId++);
      watches.set(watchId, { onChange, resolve, reject });
      stream ??= openStream();
      const range = "key" in what ? { key: Buffer.from(what.key) } : prefixRange(what.prefix);
      stream.write({ create_request: { ...range, watch_id: watchId } });
    });
}
