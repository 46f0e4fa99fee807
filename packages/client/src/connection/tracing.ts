import { createRequire } from "node:module";
import type * as Api from "@opentelemetry/api";

/** The global key under which every copy of the OpenTelemetry API stores the registered provider. */
const registry = Symbol.for("opentelemetry.js.api.1");

/** The W3C Trace Context headers of a span. */
export interface TraceHeaders {
  readonly traceparent: string;
  readonly tracestate?: string;
}

/** The trace headers of each session operation or request object. */
let parents: WeakMap<object, TraceHeaders> | undefined;
let api: typeof Api | undefined;

/** Whether the program has registered a tracer provider. The OpenTelemetry API is loaded only if it has. */
export function isTracingEnabled(): boolean {
  const { [registry]: registered } = globalThis as { [registry]?: { readonly trace?: unknown } };
  return registered?.trace !== undefined;
}

/** Runs an operation in a client span. Every request for the operation carries that span's trace context. */
export async function runInSpan<Result>(name: string, sent: object, run: () => Promise<Result>): Promise<Result> {
  const { SpanKind, trace } = loadApi();
  const attributes = { "db.system.name": "quorate", "db.operation.name": name };
  const span = trace.getTracer("@quorate/client").startSpan(`quorate ${name}`, { kind: SpanKind.CLIENT, attributes });
  const { traceId, spanId, traceFlags, traceState } = span.spanContext();
  parents ??= new WeakMap();
  // Format the header here instead of using the program's global propagator, which may be unset or use a format that
  // nodes do not read.
  const traceparent = `00-${traceId}-${spanId}-${traceFlags.toString(16).padStart(2, "0")}`;
  const tracestate = traceState?.serialize();
  parents.set(sent, tracestate ? { traceparent, tracestate } : { traceparent });
  return await endAfter(span, run);
}

/** Runs an effect handler in an active span, which continues the trace in `traceparent` unless that is empty. */
export function runInConsumerSpan<Result>(
  name: string,
  traceparent: string,
  attributes: Api.Attributes,
  run: () => Promise<Result>,
): Promise<Result> {
  const { ROOT_CONTEXT, SpanKind, TraceFlags, trace } = loadApi();
  const [, traceId = "", spanId = ""] = traceparent.split("-");
  // Nodes store only sampled contexts. The active context is not used, because it is that of the worker's poll loop.
  const remote = { traceId, spanId, traceFlags: TraceFlags.SAMPLED, isRemote: true };
  const parent = trace.isSpanContextValid(remote) ? trace.setSpanContext(ROOT_CONTEXT, remote) : ROOT_CONTEXT;
  const options = { kind: SpanKind.CONSUMER, attributes };
  return trace.getTracer("@quorate/client").startActiveSpan(name, options, parent, (span) => endAfter(span, run));
}

function loadApi(): typeof Api {
  return (api ??= createRequire(import.meta.url)("@opentelemetry/api") as typeof Api);
}

async function endAfter<Result>(span: Api.Span, run: () => Promise<Result>): Promise<Result> {
  try {
    return await run();
  } catch (error) {
    const { reason, message } = Object(error) as { readonly reason?: string; readonly message?: string };
    span.setAttribute("error.type", reason ?? "Error");
    span.setStatus({ code: loadApi().SpanStatusCode.ERROR, message: message ?? "" });
    throw error;
  } finally {
    span.end();
  }
}

/** Gives a unary request the trace context of the operation that it was built from. */
export function inheritTrace(request: object, operation: object): void {
  const headers = parents?.get(operation);
  if (headers !== undefined) parents?.set(request, headers);
}

/** Returns the headers to send with an operation or request; undefined if it is not traced. */
export function traceHeadersOf(sent: unknown): TraceHeaders | undefined {
  return parents?.get(sent as object);
}
