import type { Delays } from "@quorate/replica";
import type { Tracing } from "@quorate/services/internal";
import type { Logger } from "../base/log.ts";
import { type Environment, traceSettingsOf } from "./trace-settings.ts";

/** Starts tracing if the OpenTelemetry environment variables ask for it. Otherwise its libraries are not loaded. */
export async function openTracing(environment: Environment, name: string, log: Logger): Promise<Tracing | undefined> {
  const settings = traceSettingsOf(environment, (message) => log.warn(message));
  if (settings === undefined) return undefined;
  const { Traces } = await import("./traces.ts");
  log.info({ endpoint: settings.endpoint }, "sending traces");
  return new Traces(settings, name, log);
}

/** Combines the hooks of the slow log and of tracing. The slow log keeps its own thresholds. */
export function combineHooks(slow: Delays, tracing: Delays | undefined): Delays {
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
