import { AsyncLocalStorage } from "node:async_hooks";
import {
  ROOT_CONTEXT,
  type Context,
  type Span,
  SpanKind,
  SpanStatusCode,
  type Tracer,
  defaultTextMapGetter,
  trace,
} from "@opentelemetry/api";
import { W3CTraceContextPropagator } from "@opentelemetry/core";
import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-proto";
import { defaultResource, detectResources, envDetector, resourceFromAttributes } from "@opentelemetry/resources";
import {
  AlwaysOffSampler,
  AlwaysOnSampler,
  BatchSpanProcessor,
  ParentBasedSampler,
  type Sampler,
  TraceIdRatioBasedSampler,
  TracerProvider,
} from "@opentelemetry/sdk-trace";
import type { Delays, SlowOperation } from "@quorate/replica";
import { messageOf, withTimeout } from "@quorate/primitives";
import { systemClock } from "@quorate/transport-grpc/system";
import type { Logger } from "../base/log.ts";
import { type EndedStep, RecentSteps, isStepOfOperation } from "./steps.ts";
import type { TraceSettings } from "./trace-settings.ts";
import {
  type ErrorReason,
  type TraceHeaders,
  type Tracing,
  type WorkSpan,
  wireStatus,
} from "@quorate/services/internal";

/** How long a shutdown waits for the last spans to be exported. */
const closeMs = 1_000;
/** The maximum number of keys whose protocol steps are recorded. */
const keysMax = 10_000;

/** Reads the trace context that pending work stores, whichever propagator is configured for callers. */
const storedContext = new W3CTraceContextPropagator();

/** A request that is being served. */
interface ActiveRequest {
  readonly span: Span;
  readonly context: Context;
}

/** Logs once when exports start failing, and when they recover. The library reports neither. */
class Exporter extends OTLPTraceExporter {
  readonly #log: Logger;
  #isFailing = false;

  constructor(log: Logger) {
    super();
    this.#log = log;
  }

  override export(...[spans, done]: Parameters<OTLPTraceExporter["export"]>): void {
    super.export(spans, (result) => {
      const { error } = result;
      if (error !== undefined && !this.#isFailing) this.#log.warn(`cannot export traces: ${messageOf(error)}`);
      if (error === undefined && this.#isFailing) this.#log.info("exporting traces again");
      this.#isFailing = error !== undefined;
      done(result);
    });
  }
}

/** Exports a node's traces over OTLP. Loaded only if tracing is enabled, because the libraries are large. */
export class Traces implements Tracing {
  readonly #provider: TracerProvider;
  readonly #tracer: Tracer;
  readonly #propagator: W3CTraceContextPropagator | undefined;
  readonly #serving = new AsyncLocalStorage<ActiveRequest>();
  readonly #steps = new RecentSteps(keysMax, () => Date.now());

  constructor(settings: TraceSettings, name: string, log: Logger) {
    this.#propagator = settings.isPropagating ? new W3CTraceContextPropagator() : undefined;
    const own = resourceFromAttributes({ "service.name": "quorate", "service.instance.id": name });
    this.#provider = new TracerProvider({
      resource: defaultResource()
        .merge(own)
        .merge(detectResources({ detectors: [envDetector] })),
      sampler: samplerOf(settings),
      spanLimits: settings.spanLimits,
      spanProcessors: [new BatchSpanProcessor({ ...settings.batching, exporter: new Exporter(log) })],
    });
    this.#tracer = this.#provider.getTracer("@quorate/node");
  }

  delays(nameOf: (store: string) => string): Delays {
    return {
      operationMs: 0,
      stepMs: 0,
      isDetailed: true,
      onOperation: (operation) => this.#onOperationEnded(operation, nameOf),
      onStep: (step) => this.#steps.add(step),
    };
  }

  async serve<Result>(name: string, caller: TraceHeaders, run: () => Promise<Result>): Promise<Result> {
    const parent = this.#propagator?.extract(ROOT_CONTEXT, caller, defaultTextMapGetter) ?? ROOT_CONTEXT;
    const span = this.#tracer.startSpan(name, { kind: SpanKind.SERVER }, parent);
    try {
      return await this.#serving.run({ span, context: trace.setSpan(parent, span) }, run);
    } catch (error) {
      const { reason, message } = error as { readonly reason?: string; readonly message?: string };
      span.setAttribute("error.type", reason ?? "INTERNAL");
      if (!isCallerError(reason)) span.setStatus({ code: SpanStatusCode.ERROR, message: message ?? String(error) });
      throw error;
    } finally {
      span.end();
    }
  }

  current(): string | undefined {
    const span = this.#serving.getStore()?.span;
    return span?.isRecording() === true ? traceparentOf(span) : undefined;
  }

  resume(name: string, traceparent: string, register: string): WorkSpan | undefined {
    const parent = storedContext.extract(ROOT_CONTEXT, { traceparent }, defaultTextMapGetter);
    const options = { kind: SpanKind.CONSUMER, attributes: { "quorate.register": register } };
    const span = this.#tracer.startSpan(name, options, parent);
    if (!span.isRecording()) return undefined;
    const end = (message: string | undefined): void => {
      if (!span.isRecording()) return;
      if (message !== undefined) span.setStatus({ code: SpanStatusCode.ERROR, message });
      span.end();
    };
    return { traceparent: traceparentOf(span), end };
  }

  async close(): Promise<void> {
    await withTimeout(systemClock, closeMs, this.#provider.shutdown()).catch(() => undefined);
  }

  /** Called in the async context of the operation's request, after its steps. */
  #onOperationEnded({ key, tookMs }: SlowOperation, nameOf: (store: string) => string): void {
    const served = this.#serving.getStore();
    if (served === undefined || !served.span.isRecording()) return;
    served.span.setAttribute("quorate.register", key);
    const arrivedAtMs = Date.now() - tookMs;
    const own = this.#steps.forKey(key).filter((step) => isStepOfOperation(step, arrivedAtMs));
    for (const step of own) this.#recordStep(step, served.context, nameOf);
  }

  /** Peers create no spans, so their response times are recorded here. */
  #recordStep(
    { step, tookMs, endedAtMs, answers = [] }: EndedStep,
    parent: Context,
    nameOf: (store: string) => string,
  ): void {
    const startTime = endedAtMs - tookMs;
    const span = this.#tracer.startSpan(step, { startTime }, parent);
    const within = trace.setSpan(parent, span);
    for (const { store, afterMs } of answers) {
      const options = { startTime, kind: SpanKind.CLIENT, attributes: { "quorate.member": nameOf(store) } };
      this.#tracer.startSpan(`${step} at ${nameOf(store)}`, options, within).end(startTime + afterMs);
    }
    span.end(endedAtMs);
  }
}

/** Formats the context of a sampled span. */
function traceparentOf(span: Span): string {
  const { traceId, spanId } = span.spanContext();
  return `00-${traceId}-${spanId}-01`;
}

function samplerOf({ sampler, ratio }: TraceSettings): Sampler {
  const root = sampler.endsWith("traceidratio")
    ? new TraceIdRatioBasedSampler(ratio)
    : sampler.endsWith("always_off")
      ? new AlwaysOffSampler()
      : new AlwaysOnSampler();
  return sampler.startsWith("parentbased_") ? new ParentBasedSampler({ root }) : root;
}

/** By OpenTelemetry's conventions, a 4xx response, such as a failed precondition, is no error of the server's span. */
function isCallerError(reason = ""): boolean {
  return Object.hasOwn(wireStatus, reason) && wireStatus[reason as ErrorReason].http < 500;
}
