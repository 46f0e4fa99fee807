import type { ServerDuplexStream, ServiceError } from "@grpc/grpc-js";
import type {
  SessionError,
  SessionHeader,
  WatchCreateReceived,
  WatchEvent,
  WatchRequestReceived,
  WatchResponse,
} from "@quorate/protos/contract";

type Stream = ServerDuplexStream<WatchRequestReceived, WatchResponse>;
type Values = ReadonlyMap<string, Buffer>;

/** The change listeners for each map of values that fake nodes share. */
const changeListeners = new WeakMap<Values, Set<(key: string) => void>>();
const heartbeatMs = 100;

/** The watch service of a fake node. It watches only keys, and ignores state machine targets. */
export class FakeWatches {
  /** The create request of each watch. */
  readonly created: WatchCreateReceived[] = [];
  /** If set, new streams fail with this error. */
  failure: Partial<ServiceError> | undefined;
  /** If set, new watches are rejected with this error. */
  rejection: SessionError | undefined;
  /** False for a node without a quorum, which sends heartbeats but cannot confirm progress. */
  hasQuorum = true;
  readonly streams: Set<Stream> = new Set();
  private readonly values: Values;
  private readonly header: () => SessionHeader | undefined;

  /** `header` returns undefined while the node is paused. */
  constructor(values: Values, header: () => SessionHeader | undefined) {
    this.values = values;
    this.header = header;
    if (!changeListeners.has(values)) changeListeners.set(values, new Set());
  }

  static notifyChange(values: Values, key: string): void {
    for (const notify of changeListeners.get(values) ?? []) notify(key);
  }

  /** Announces that the node is draining, and ends all streams. */
  drain(): void {
    for (const stream of this.streams) {
      stream.write({ header: this.header() ?? null, draining: true });
      stream.end();
    }
  }

  readonly handler = (call: Stream): void => {
    if (this.failure !== undefined) return void call.emit("error", this.failure);
    this.streams.add(call);
    const watches = new Map<number, WatchCreateReceived>();
    const send = (message: WatchResponse): void => {
      const header = this.header();
      if (header !== undefined && !call.writableEnded) call.write({ header, ...message });
    };
    const notify = (key: string): void => {
      for (const [id, { key: one, prefix }] of watches) {
        if (one === undefined ? key.startsWith(prefix ?? "") : key === one)
          send({ watches: [{ id, events: [this.eventOf(key)] }] });
      }
    };
    const heartbeatTimer = setInterval(() => send({}), heartbeatMs);
    send({});
    changeListeners.get(this.values)?.add(notify);
    call.on("data", ({ create, cancel, progress }: WatchRequestReceived) => {
      if (cancel !== undefined) watches.delete(cancel);
      if (progress !== undefined && this.hasQuorum) {
        send({ watches: [{ id: progress, events: [{ kind: "PROGRESS", position: "p" }] }] });
      }
      if (!create) return;
      this.created.push(create);
      const { id, key, prefix = "", after } = create;
      if (this.rejection !== undefined) return send({ watches: [{ id, error: this.rejection }] });
      watches.set(id, create);
      const keys = [...this.values.keys()].filter((one) => (key === undefined ? one.startsWith(prefix) : one === key));
      const reset: WatchEvent[] = after === "" ? [] : [{ kind: "RESET", position: "p" }];
      send({ watches: [{ id, events: [...reset, ...keys.map(this.eventOf), { kind: "SYNCED", position: "p" }] }] });
    });
    call.on("cancelled", () => {
      clearInterval(heartbeatTimer);
      changeListeners.get(this.values)?.delete(notify);
      this.streams.delete(call);
    });
    call.on("error", () => undefined);
  };

  private readonly eventOf = (key: string): WatchEvent => {
    const value = this.values.get(key);
    if (value === undefined) return { kind: "DELETE", key, position: "p" };
    return { kind: "PUT", key, value, revision: `r-${value.toString()}`, version: 1, position: "p" };
  };
}
