import type { Delays } from "@quorate/replica";

/** The W3C Trace Context headers of a request. */
export type TraceHeaders = Readonly<Record<"traceparent" | "tracestate", string | readonly string[] | undefined>>;

/** Records client requests as spans in the clients' traces. */
export interface Tracing {
  /** Runs one request in a child span of the caller's span. */
  serve<Result>(name: string, caller: TraceHeaders, run: () => Promise<Result>): Promise<Result>;
  /** Returns the observer of the replica's latencies. `nameOf` maps a store id to its member's name. */
  delays(nameOf: (store: string) => string): Delays;
  /** Flushes pending spans, waiting at most one second. */
  close(): Promise<void>;
}
