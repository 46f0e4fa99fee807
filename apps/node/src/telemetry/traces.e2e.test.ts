import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createTraceState, trace } from "@opentelemetry/api";
import { InMemorySpanExporter, SamplingDecision, SimpleSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import { connect } from "@quorate/client";
import type { ReadyInfo } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { pino } from "pino";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { type NodeProcess, startNode } from "../start/process.test-support.ts";
import { OtlpReceiver } from "./receiver.test-support.ts";
import { openTracing } from "./tracing.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-traces-"));
const receiver = new OtlpReceiver();
const own = new InMemorySpanExporter();
let node: NodeProcess;
let ready: ReadyInfo;

const relay = `import { defineMachine } from "@quorate/machine";
export default defineMachine({
  name: "relay",
  initial: "new",
  transitions: {
    start: { apply: (state, _, { id }) => ({ state, send: [{ machine: "relay", id: id + "2", transition: "received" }] }) },
    received: { apply: (state) => ({ state, effects: { x: { type: "mail", onDone: "sent" } } }) },
    sent: { apply: () => ({ state: "sent" }) },
  },
});`;

beforeAll(async () => {
  const variables = { OTEL_EXPORTER_OTLP_ENDPOINT: await receiver.listen() };
  const flags = ["--form", "--name", "n1", "--data-dir", join(folder, "n1"), "--warning-unary-request-duration", "1ms"];
  writeFileSync(join(folder, "relay.ts"), relay);
  node = startNode([...flags, "--machines", join(folder, "relay.ts")], variables);
  ready = await node.ready();
  const sampled = { decision: SamplingDecision.RECORD_AND_SAMPLED, traceState: createTraceState("a=1,b=2") };
  const sampler = { shouldSample: () => sampled };
  trace.setGlobalTracerProvider(
    new TracerProvider({ sampler, spanProcessors: [new SimpleSpanProcessor({ exporter: own })] }),
  );
});

afterAll(async () => {
  trace.disable();
  node.child.kill("SIGKILL");
  await node.ended();
  receiver.close();
  rmSync(folder, { recursive: true, force: true });
});

/** Returns the names of a span and its ancestors, up to the first span that the node exported. */
function ancestorNames(name: string, traceId: string): readonly string[] {
  const all = receiver.spans.filter((span) => span.traceId === traceId);
  const path: string[] = [];
  for (let at = all.find((span) => span.name === name); at !== undefined;) {
    const { parentId } = at;
    path.push(at.name);
    at = all.find(({ id }) => id === parentId);
  }
  return path;
}

describe("observability of a node process", () => {
  it("provides register details to client.inspect, host diagnostics to client.examine, and a slow operation log", async () => {
    const client = connect({ endpoints: [ready.grpcUrl] });
    await client.put("greeting", "hello");
    const { member, register } = await client.inspect(ready.grpcUrl, { key: "greeting" }, { withValue: true });
    expect([member, register?.kind, register?.value?.toString()]).toEqual(["n1", "value", "hello"]);
    const { host, room, unreached } = await client.examine(ready.grpcUrl);
    expect([host?.problem, room, unreached]).toEqual(["", "ample", []]);
    expect(host?.syncUs).toBeGreaterThan(0);
    await eventually(() => expect(node.stderr()).toMatch(/slow operation: .*kv\/greeting.* in accept/));
    client.close();
  });

  it("follows a request through its messages and effects in one trace", async () => {
    const client = connect({ endpoints: [ready.grpcUrl] });
    const worker = client.work("relay", { mail: () => {} });
    await client.machine("relay", "a").execute("start", undefined, { idempotencyKey: "a" });
    await eventually(() => expect(receiver.spans.map(({ name }) => name)).toContain("relay.sent"));
    await worker.close();
    client.close();
    const [request, handler] = [/^quorate execute/, /^relay effect mail$/].map((pattern) =>
      own.getFinishedSpans().find(({ name }) => pattern.test(name)),
    );
    const { traceId } = request!.spanContext();
    expect(ancestorNames("relay.sent", traceId)).toEqual(["relay.sent", "relay.received", "txn"]);
    const spanId = receiver.spans.find(({ name }) => name === "relay.received")?.id;
    expect(handler?.parentSpanContext).toMatchObject({ traceId, spanId });
  });

  it("continues its clients' traces over sessions, unary calls and HTTP", async () => {
    own.reset();
    const client = connect({ endpoints: [ready.grpcUrl] });
    await client.put("a", "1");
    await client.members();
    const caller = "0af7651916cd43dd8448eb211c80319c";
    const headers = { traceparent: `00-${caller}-b7ad6b7169203331-01`, tracestate: "c=3" };
    expect((await fetch(`${ready.httpUrl}/v1/kv/a`, { headers })).status).toBe(200);
    const stale = { method: "DELETE", headers: { ...headers, "if-match": '"stale"' } };
    expect((await fetch(`${ready.httpUrl}/v1/kv/a`, stale)).status).toBe(412);
    client.close();
    node.child.kill("SIGTERM");
    expect(await node.ended()).toBe(0);
    const [put, members] = own.getFinishedSpans().map((span) => ({ name: span.name, ...span.spanContext() }));
    expect([put?.name, members?.name]).toEqual(["quorate put", "quorate members"]);
    expect(ancestorNames("accept at n1", put?.traceId ?? "")).toEqual(["accept at n1", "accept", "put"]);
    const served = receiver.spans.filter(({ parentId }) => [put?.spanId, members?.spanId].includes(parentId));
    expect(served.map(({ name }) => name).toSorted()).toEqual(["put", "quorate.v1.Cluster/MemberList"]);
    const overHttp = receiver.spans.find(({ parentId }) => parentId === "b7ad6b7169203331");
    expect(overHttp).toMatchObject({ traceId: caller, name: "GET /v1/kv/*", traceState: "c=3" });
    expect(receiver.spans.find(({ name }) => name === "DELETE /v1/kv/*")).toMatchObject({ error: undefined });
    expect(served.map(({ traceState }) => traceState)).toEqual(["a=1,b=2", "a=1,b=2"]);
  });
});

const untraced = { traceparent: undefined, tracestate: undefined };
const lines: string[] = [];
const log = pino({ base: null }, { write: (line) => void lines.push(line) });

it("tracing uses a caller's span as parent only if its traceparent header is valid W3C Trace Context", async () => {
  const [traceId, spanId] = ["0af7651916cd43dd8448eb211c80319c", "b7ad6b7169203331"];
  const isParent: Readonly<Record<string, boolean>> = {
    [`00-${traceId}-${spanId}-01`]: true,
    // A future version may append fields, version 00 may not, and version ff is invalid.
    [`01-${traceId}-${spanId}-01-more`]: true,
    [`00-${traceId}-${spanId}-01-more`]: false,
    [`ff-${traceId}-${spanId}-01`]: false,
    [`00-${"0".repeat(32)}-${spanId}-01`]: false,
    [`00-${traceId}-${"0".repeat(16)}-01`]: false,
    nonsense: false,
  };
  const collector = new OtlpReceiver();
  vi.stubEnv("OTEL_EXPORTER_OTLP_ENDPOINT", await collector.listen());
  try {
    const tracing = await openTracing(process.env, "n1", log);
    for (const header of Object.keys(isParent))
      await tracing?.serve(header, { ...untraced, traceparent: header }, () => Promise.resolve());
    await tracing?.close();
    const received = collector.spans.map((span) => [span.name, span.parentId === spanId && span.traceId === traceId]);
    expect(Object.fromEntries(received)).toEqual(isParent);
  } finally {
    vi.unstubAllEnvs();
    collector.close();
    lines.length = 0;
  }
});

describe("OpenTelemetry environment variables", () => {
  it.each([{}, { OTEL_SDK_DISABLED: "true" }, { OTEL_TRACES_EXPORTER: "none" }])(
    "leave tracing disabled for %j",
    async (variables) => {
      const endpoint = Object.keys(variables).length === 0 ? {} : { OTEL_EXPORTER_OTLP_ENDPOINT: "http://127.0.0.1:1" };
      expect(await openTracing({ ...endpoint, ...variables }, "n1", log)).toBeUndefined();
      expect(lines).toEqual([]);
    },
  );

  it("disable tracing with a warning if the protocol is unsupported", async () => {
    const variables = { OTEL_TRACES_EXPORTER: "otlp", OTEL_EXPORTER_OTLP_PROTOCOL: "grpc" };
    expect(await openTracing(variables, "n1", log)).toBeUndefined();
    expect(lines.splice(0)).toEqual([expect.stringContaining("got grpc")]);
  });

  it.each(["127.0.0.1:4318", "localhost:4318", "collector"])(
    "disable tracing with a warning if the endpoint %s is not a URL",
    async (endpoint) => {
      expect(await openTracing({ OTEL_EXPORTER_OTLP_ENDPOINT: endpoint }, "n1", log)).toBeUndefined();
      expect(lines.splice(0)).toEqual([expect.stringContaining(`got \\"${endpoint}\\"`)]);
    },
  );

  const unsampled = { ...untraced, traceparent: "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-00" };

  it.each<[Record<string, string>, string[], string?]>([
    [{ OTEL_TRACES_SAMPLER: "traceidratio", OTEL_TRACES_SAMPLER_ARG: "" }, ["root", "child"]],
    [{ OTEL_TRACES_SAMPLER: "traceidratio", OTEL_TRACES_SAMPLER_ARG: " " }, ["root", "child"]],
    [{ OTEL_TRACES_SAMPLER: "traceidratio", OTEL_TRACES_SAMPLER_ARG: "0" }, []],
    [{ OTEL_TRACES_SAMPLER: "parentbased_traceidratio", OTEL_TRACES_SAMPLER_ARG: "-1" }, ["root"], "SAMPLER_ARG"],
    [{ OTEL_TRACES_SAMPLER: "parentbased_traceidratio", OTEL_TRACES_SAMPLER_ARG: "half" }, ["root"], "SAMPLER_ARG"],
    [{ OTEL_TRACES_SAMPLER: "" }, ["root"]],
    [{ OTEL_TRACES_SAMPLER: "ALWAYS_OFF" }, []],
    [{ OTEL_TRACES_SAMPLER: "sometimes" }, ["root"], "OTEL_TRACES_SAMPLER must be"],
    [{ OTEL_TRACES_EXPORTER: "OTLP", OTEL_EXPORTER_OTLP_PROTOCOL: "HTTP/protobuf" }, ["root"]],
    [{ OTEL_TRACES_EXPORTER: "console, otlp" }, ["root"], "console"],
    [{ OTEL_SDK_DISABLED: "1" }, ["root"], "OTEL_SDK_DISABLED must be"],
    [{ OTEL_PROPAGATORS: "none" }, ["root", "child"]],
    [{ OTEL_PROPAGATORS: "b3,tracecontext" }, ["root"], "b3"],
    [{ OTEL_BSP_MAX_QUEUE_SIZE: "0" }, ["root"], "OTEL_BSP_MAX_QUEUE_SIZE must be"],
  ])("set to %j cause the spans %j to be exported", async (variables, names, warning) => {
    const collector = new OtlpReceiver();
    vi.stubEnv("OTEL_EXPORTER_OTLP_ENDPOINT", await collector.listen());
    try {
      const tracing = await openTracing({ ...process.env, ...variables }, "n1", log);
      await tracing?.serve("root", untraced, () => Promise.resolve());
      await tracing?.serve("child", unsampled, () => Promise.resolve());
      await tracing?.close();
      expect(collector.spans.map(({ name }) => name)).toEqual(names);
      const warnings = warning === undefined ? [] : [expect.stringContaining(warning)];
      expect(lines).toEqual([...warnings, expect.stringContaining("sending traces")]);
    } finally {
      vi.unstubAllEnvs();
      collector.close();
      lines.length = 0;
    }
  });

  it("set the delay of the batch processor", async () => {
    const collector = new OtlpReceiver();
    vi.stubEnv("OTEL_EXPORTER_OTLP_ENDPOINT", await collector.listen());
    const tracing = await openTracing({ ...process.env, OTEL_BSP_SCHEDULE_DELAY: "1" }, "n1", log);
    try {
      vi.useFakeTimers({ toFake: ["setTimeout"] });
      await tracing?.serve("get", untraced, () => Promise.resolve());
      // The default delay is 5 s.
      vi.advanceTimersByTime(1).useRealTimers();
      await eventually(() => expect(collector.spans.length).toBe(1));
    } finally {
      await tracing?.close();
      vi.unstubAllEnvs();
      collector.close();
      lines.length = 0;
    }
  });

  it("that point to a collector that rejects exports cause the failure to be logged", async () => {
    const failingCollector = new OtlpReceiver();
    failingCollector.status = 400;
    const variables = { OTEL_EXPORTER_OTLP_ENDPOINT: await failingCollector.listen() };
    vi.stubEnv("OTEL_EXPORTER_OTLP_ENDPOINT", variables.OTEL_EXPORTER_OTLP_ENDPOINT);
    try {
      const tracing = await openTracing(variables, "n1", log);
      await tracing?.serve("get", untraced, () => Promise.resolve());
      await tracing?.close();
      expect(failingCollector.spans.map(({ name }) => name)).toEqual(["get"]);
      expect(lines.splice(0).slice(1)).toEqual([expect.stringContaining("cannot export traces")]);
    } finally {
      vi.unstubAllEnvs();
      failingCollector.close();
    }
  });
});
