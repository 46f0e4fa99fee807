import type { Delays } from "@quorate/replica";
import type { Logger } from "../../../../apps/node/src/base/log.ts";
import { type Environment, traceSettingsOf } from "../../../../apps/node/src/telemetry/trace-settings.ts";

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

/** Starts tracing if the OpenTelemetry environment variables ask for it. Otherwise its libraries are not loaded. */
export async function openTracing(environment: Environment, name: string, log: Logger): Promise<Tracing | undefined> {
  const settings = traceSettingsOf(environment, (message) => log.warn(message));
  if (settings === undefined) return undefined;
  const { Traces } = await import("../../../../apps/node/src/telemetry/traces.ts");
  log.info({ endpoint: settings.endpoint }, "sending traces");
  return new Traces(settings, name, log);
}

/** Both are told everything that they want to hear. */
export function bothHear(slow: Delays, tracing: Delays | undefined): Delays {
  if (tracing === undefined) return slow;
  return {
    ...tracing,
    onOperation: (operation) => {
      if (operation.tookMs >= slow.operationMs) slow.onOperation(operation);
      tracing.onOperation(operation);
    },
    onStep: (step) => {
      if (step.tookMs >= slow.stepMs) slow.onStep(step);
      tracing.onStep(step);
    },
  };
}
