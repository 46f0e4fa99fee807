import type * as Api from "@opentelemetry/api";
import { messageOf } from "@quorate/primitives";

// Uses the program's tracer provider without loading the OpenTelemetry API. An import would slow the start of every
// program, and a bundler cannot follow a lazy `require`. An error in the provider never fails or repeats a call.

/** The global keys that all copies of the OpenTelemetry API share: of the providers, and of a context's span. */
const registry = Symbol.for("opentelemetry.js.api.1");
const spanKey = Symbol.for("OpenTelemetry Context Key SPAN");

/* oxlint-disable typescript/no-unsafe-enum-assignment -- the enums are imported only as types, which check the values */
const clientKind: Api.SpanKind.CLIENT = 2;
const consumerKind: Api.SpanKind.CONSUMER = 4;
const errorStatus: Api.SpanStatusCode.ERROR = 2;
const sampled: Api.TraceFlags.SAMPLED = 1;
/* oxlint-enable typescript/no-unsafe-enum-assignment */

const traceparentPattern = /^00-(?!0{32})([\da-f]{32})-(?!0{16})([\da-f]{16})-[\da-f]{2}$/i;

/** The W3C Trace Context headers of a span. */
export interface TraceHeaders {
  readonly traceparent: string;
  readonly tracestate?: string;
}

/** The trace headers of each session operation or request object. */
let parents: WeakMap<object, TraceHeaders> | undefined;
let hasWarned = false;

/** Whether the program has registered a tracer provider. */
export function isTracingEnabled(): boolean {
  return findProvider() !== undefined;
}

/** Runs an operation in a client span. Every request for the operation carries that span's trace context. */
export async function runInSpan<Result>(name: string, sent: object, run: () => Promise<Result>): Promise<Result> {
  const attributes = { "db.system.name": "quorate", "db.operation.name": name };
  const span = guard(() => findTracer()?.startSpan(`quorate ${name}`, { kind: clientKind, attributes }));
  if (span === undefined) return await run();
  const headers = guard(() => formatHeaders(span.spanContext()));
  if (headers !== undefined) (parents ??= new WeakMap()).set(sent, headers);
  return await endAfter(span, run);
}

/** Runs an effect handler in an active span, which continues the trace in `traceparent` unless that is empty. */
export function runInConsumerSpan<Result>(
  name: string,
  traceparent: string,
  attributes: Readonly<Record<string, string | number>>,
  run: () => Promise<Result>,
): Promise<Result> {
  const [, traceId, spanId] = traceparentPattern.exec(traceparent) ?? [];
  // Nodes store only sampled contexts. The active context is not used, because it is that of the worker's poll loop.
  const remote = {
    spanContext: () => ({ traceId, spanId, traceFlags: sampled, isRemote: true }),
    isRecording: () => false,
  };
  const parent = createContext(new Map(traceId === undefined ? [] : [[spanKey, remote]]));
  let running: Promise<Result> | undefined;
  const start = (span: Api.Span): void => {
    running = endAfter(span, run);
  };
  guard(() => findTracer()?.startActiveSpan(name, { kind: consumerKind, attributes }, parent, start));
  return running ?? run();
}

function findProvider(): Api.TracerProvider | undefined {
  return (globalThis as { [registry]?: { readonly trace?: Api.TracerProvider } })[registry]?.trace;
}

function findTracer(): Api.Tracer | undefined {
  return findProvider()?.getTracer("@quorate/client");
}

function createContext(values: ReadonlyMap<symbol, unknown>): Api.Context {
  return {
    getValue: (key) => values.get(key),
    setValue: (key, value) => createContext(new Map(values).set(key, value)),
    deleteValue: (key) => createContext(new Map([...values].filter(([other]) => other !== key))),
  };
}

/** The program's global propagator is not used: it may be unset, or use a format that nodes do not read. */
function formatHeaders({ traceId, spanId, traceFlags, traceState }: Api.SpanContext): TraceHeaders | undefined {
  const traceparent = `00-${traceId}-${spanId}-${traceFlags.toString(16).padStart(2, "0")}`;
  if (!traceparentPattern.test(traceparent)) return undefined;
  const tracestate = traceState?.serialize() ?? "";
  // An invalid header would fail the request.
  return /^[\x20-\x7e]+$/.test(tracestate) ? { traceparent, tracestate } : { traceparent };
}

async function endAfter<Result>(span: Api.Span, run: () => Promise<Result>): Promise<Result> {
  try {
    return await run();
  } catch (error) {
    guard(() => {
      span.setAttribute("error.type", (Object(error) as { readonly reason?: string }).reason ?? "Error");
      span.setStatus({ code: errorStatus, message: messageOf(error) });
    });
    throw error;
  } finally {
    guard(() => span.end());
  }
}

/** Calls the provider, whose samplers and span processors are the program's code. Warns of the first error. */
function guard<Result>(call: () => Result): Result | undefined {
  try {
    return call();
  } catch (error) {
    if (!hasWarned) process.emitWarning(`the tracer provider failed: ${messageOf(error)}`, "QuorateWarning");
    hasWarned = true;
    return undefined;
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
