import type { Delays } from "@quorate/replica";

/** The W3C Trace Context headers of a request. */
export type TraceHeaders = Readonly<Record<"traceparent" | "tracestate", string | readonly string[] | undefined>>;

/** The span of a transition that a message or the result of an effect calls. */
export interface WorkSpan {
  readonly traceparent: string;
  /** Only the first call has an effect. */
  end(error: string | undefined): void;
}

/** Records client requests as spans in the clients' traces. */
export interface Tracing {
  /** Runs one request in a child span of the caller's span. */
  serve<Result>(name: string, caller: TraceHeaders, run: () => Promise<Result>): Promise<Result>;
  /** The `traceparent` of the request that is being served, if it is sampled. */
  current?(): string | undefined;
  /** Starts a span for pending work that stores this `traceparent`; undefined if the span is not sampled. */
  resume?(name: string, traceparent: string, register: string): WorkSpan | undefined;
  /** Returns the observer of the replica's latencies. `nameOf` maps a store id to its member's name. */
  delays(nameOf: (store: string) => string): Delays;
  /** Flushes pending spans, waiting at most one second. */
  close(): Promise<void>;
}
