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
const watching = new WeakMap<Values, Set<(key: string) => void>>();
const heartbeatMs = 100;

/** The watch service of a fake node. It watches only keys, and ignores state machine targets. */
export class FakeWatches {
  /** The create request of each watch. */
  readonly created: WatchCreateReceived[] = [];
  /** If set, new streams fail with this error. */
  failure: Partial<ServiceError> | undefined;
  /** If set, new watches are rejected with this error. */
  refusal: SessionError | undefined;
  /** False for a node without a quorum, which sends heartbeats but cannot confirm progress. */
  hasQuorum = true;
  readonly streams: Set<Stream> = new Set();
  private readonly values: Values;
  private readonly header: () => SessionHeader | undefined;

  /** `header` returns undefined while the node is paused. */
  constructor(values: Values, header: () => SessionHeader | undefined) {
    this.values = values;
    this.header = header;
    if (!watching.has(values)) watching.set(values, new Set());
  }

  static changed(values: Values, key: string): void {
    for (const tell of watching.get(values) ?? []) tell(key);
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
    const say = (message: WatchResponse): void => {
      const header = this.header();
      if (header !== undefined && !call.writableEnded) call.write({ header, ...message });
    };
    const tell = (key: string): void => {
      for (const [id, { key: one, prefix }] of watches) {
        if (one === undefined ? key.startsWith(prefix ?? "") : key === one)
          say({ watches: [{ id, events: [this.eventOf(key)] }] });
      }
    };
    const beating = setInterval(() => say({}), heartbeatMs);
    say({});
    watching.get(this.values)?.add(tell);
    call.on("data", ({ create, cancel, progress }: WatchRequestReceived) => {
      if (cancel !== undefined) watches.delete(cancel);
      if (progress !== undefined && this.hasQuorum) {
        say({ watches: [{ id: progress, events: [{ kind: "PROGRESS", position: "p" }] }] });
      }
      if (!create) return;
      this.created.push(create);
      const { id, key, prefix = "", after } = create;
      if (this.refusal !== undefined) return say({ watches: [{ id, error: this.refusal }] });
      watches.set(id, create);
      const keys = [...this.values.keys()].filter((one) => (key === undefined ? one.startsWith(prefix) : one === key));
      const reset: WatchEvent[] = after === "" ? [] : [{ kind: "RESET", position: "p" }];
      say({ watches: [{ id, events: [...reset, ...keys.map(this.eventOf), { kind: "SYNCED", position: "p" }] }] });
    });
    call.on("cancelled", () => {
      clearInterval(beating);
      watching.get(this.values)?.delete(tell);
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
