import type { Delays } from "@quorate/replica";

/** The W3C Trace Context headers of a request. */
export type TraceHeaders = Readonly<Record<"traceparent" | "tracestate", string | readonly string[] | undefined>>;

/** Makes spans of what clients ask, as parts of their traces. */
export interface Tracing {
  /** Runs one request in a child span of the caller's span. */
  serve<Result>(name: string, caller: TraceHeaders, run: () => Promise<Result>): Promise<Result>;
  /** Hears where the time of each operation goes; `nameOf` knows the members by their stores. */
  delays(nameOf: (store: string) => string): Delays;
  /** Sends what there is, for a second at most. */
  close(): Promise<void>;
}
