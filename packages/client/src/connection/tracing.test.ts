// @isolated: registers a global tracer provider
// oxlint-disable-next-line no-restricted-imports -- checks the client against the real API, which it does not load
import { type Context, SpanKind, SpanStatusCode, type TracerProvider, trace } from "@opentelemetry/api";
import { afterEach, expect, it, vi } from "vitest";
import { isTracingEnabled, runInConsumerSpan, runInSpan, traceHeadersOf } from "./tracing.ts";

type StartActiveSpan = (name: string, options: object, parent: Context, run: (span: object) => void) => void;

const [traceId, spanId] = ["0af7651916cd43dd8448eb211c80319c", "b7ad6b7169203331"];
const traceparent = `00-${traceId}-${spanId}-01`;

afterEach(() => {
  trace.disable();
  vi.restoreAllMocks();
});

function registerProvider(tracestate = "a=1") {
  const spanContext = vi.fn<() => object>(() => ({
    traceId,
    spanId,
    traceFlags: 1,
    traceState: { serialize: () => tracestate },
  }));
  const span = {
    spanContext,
    setAttribute: vi.fn<() => void>(),
    setStatus: vi.fn<() => void>(),
    end: vi.fn<() => void>(),
  };
  const tracer = {
    startSpan: vi.fn<(name: string, options: object) => object>(() => span),
    startActiveSpan: vi.fn<StartActiveSpan>((_name, _options, _parent, run) => run(span)),
  };
  const getTracer = vi.fn<() => object>(() => tracer);
  trace.setGlobalTracerProvider({ getTracer } as unknown as TracerProvider);
  return { getTracer, ...tracer, ...span };
}

it("uses the registry, the context key and the constants of the OpenTelemetry API", async () => {
  expect(isTracingEnabled()).toBe(false);
  const { startSpan, startActiveSpan, setStatus } = registerProvider();
  const sent = {};
  await expect(runInSpan("put", sent, () => Promise.reject(new Error("down")))).rejects.toThrow("down");
  expect(traceHeadersOf(sent)).toEqual({ traceparent, tracestate: "a=1" });
  expect(startSpan).toHaveBeenCalledWith("quorate put", expect.objectContaining({ kind: SpanKind.CLIENT }));
  expect(setStatus).toHaveBeenCalledWith({ code: SpanStatusCode.ERROR, message: "down" });
  for (const header of [traceparent, ""]) await runInConsumerSpan("effect", header, {}, () => Promise.resolve());
  expect(startActiveSpan.mock.calls.map(([, options, parent]) => [options, trace.getSpanContext(parent)])).toEqual([
    [
      { kind: SpanKind.CONSUMER, attributes: {} },
      { traceId, spanId, traceFlags: 1, isRemote: true },
    ],
    [{ kind: SpanKind.CONSUMER, attributes: {} }, undefined],
  ]);
});

it.each(["getTracer", "startSpan", "startActiveSpan", "spanContext", "setStatus", "end"] as const)(
  "a call and a handler run once and keep their results if %s throws",
  async (method) => {
    vi.spyOn(process, "emitWarning").mockReturnValue();
    registerProvider()[method].mockImplementation(() => {
      throw new Error("broken provider");
    });
    const [succeed, fail] = [
      vi.fn<() => Promise<number>>(() => Promise.resolve(1)),
      vi.fn<() => Promise<number>>(() => Promise.reject(new Error("down"))),
    ];
    expect([await runInSpan("put", {}, succeed), await runInConsumerSpan("effect", "", {}, succeed)]).toEqual([1, 1]);
    await expect(runInSpan("put", {}, fail)).rejects.toThrow("down");
    await expect(runInConsumerSpan("effect", "", {}, fail)).rejects.toThrow("down");
    expect([succeed.mock.calls.length, fail.mock.calls.length]).toEqual([2, 2]);
  },
);

it("omits a trace state that is not a valid header", async () => {
  registerProvider("a=1\nb=2");
  const sent = {};
  await runInSpan("put", sent, () => Promise.resolve());
  expect(traceHeadersOf(sent)).toEqual({ traceparent });
});
