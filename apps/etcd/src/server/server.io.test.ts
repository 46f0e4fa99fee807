import { once } from "node:events";
import http from "node:http";
import http2 from "node:http2";
import { type Socket, connect } from "node:net";
import { networkInterfaces } from "node:os";
import { buffer, text } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { pino } from "pino";
import { MetricRegistry } from "@quorate/node/internal";
import { eventually } from "@quorate/harness/wait";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import type { Calls, Gateway, HealthCheck } from "../gateway/api.ts";
import { EtcdError } from "../wire/errors.ts";
import { methods } from "../wire/methods.ts";
import type { CallLimits } from "./calls.ts";
import { FrameReader, frame } from "./grpc-frames.ts";
import { healthMethods } from "./grpc-health.ts";
import { PeerTunnels } from "./peers.ts";
import { Server } from "./server.ts";

const header = { revision: 1 };
const key = Buffer.from("a");
const putRequest = methods.put.request.encode({ key });

function useFakeTimers(...toFake: ("performance" | "setTimeout" | "clearTimeout")[]): void {
  vi.useFakeTimers({ toFake });
  onTestFinished(() => void vi.useRealTimers());
}

/** A range of 16 values of 1 MB, which reports how many of them have been encoded. */
function largeRange() {
  const [value, reads] = [Buffer.alloc(1_000_000, "v"), Array.from({ length: 16 }, () => 0)];
  const fields = { key, createRevision: 1, modRevision: 1, version: 1, lease: 0n };
  const kvs = reads.map((_, index) => ({
    ...fields,
    get value() {
      reads[index] = (reads[index] ?? 0) + 1;
      return value;
    },
  }));
  // Measuring the response reads each value once.
  const countEncoded = (): number => reads.filter((count) => count > 1).length;
  return { response: { header, kvs, more: false, count: kvs.length }, countEncoded };
}

/** A gateway whose watch sends large responses for as long as there is room. */
function fakeGateway() {
  const state = { sent: 0, closed: 0, loseLeader: (): void => {} };
  const put = vi.fn<Calls["put"]>(async () => ({ header }));
  const range = vi.fn<Calls["range"]>(async () => largeRange().response);
  const leaseKeepAlive = vi.fn<Calls["leaseKeepAlive"]>(async ({ id }) => ({ header, id, ttl: 5 }));
  const servePeer = vi.fn<Gateway["servePeer"]>(async (request) => request);
  const watch: Gateway["watch"] = (sink) => {
    let isOpen = true;
    const resume = (): void => {
      while (isOpen && ++state.sent < 50 && sink.send({ header, watchId: 0n, cancelReason: "x".repeat(200_000) }));
    };
    const close = (): void => {
      isOpen = false;
      state.closed++;
    };
    return { handle: async () => resume(), resume, close };
  };
  const onLeaderLost = (listener: () => void) => (state.loseLeader = listener);
  const checkHealth = async ({ serializable }: HealthCheck) => (serializable ? undefined : "RAFT NO LEADER");
  const gateway = {
    calls: { put, range, leaseKeepAlive },
    streamingCalls: {},
    hasLeader: true,
    metrics: { writerChanges: 2, failedCommands: 3 },
    watch,
    servePeer,
    onLeaderLost,
    checkHealth,
  };
  return { gateway, state, put, range, leaseKeepAlive, servePeer };
}

async function start(limits?: CallLimits) {
  const fake = fakeGateway();
  const log = pino({ level: "silent" });
  const server = new Server({
    certificates: () => ({}),
    maxRequestBytes: 1_024,
    registry: new MetricRegistry(),
    log,
    limits,
    nodeMetrics: async () => "process_open_fds 9\nquorate_disk_batch_fsync_duration_seconds_count 7\n",
  });
  const url = await server.clients.listen("http://127.0.0.1:0");
  server.serve(fake.gateway as unknown as Gateway);
  const session = http2.connect(url).on("error", () => {});
  onTestFinished(async () => {
    session.destroy();
    await server.close(0);
  });
  const open = (path: string, headers: http2.OutgoingHttpHeaders = {}) => {
    const stream = session.request({
      ":method": "POST",
      ":path": path,
      "content-type": "application/grpc",
      ...headers,
    });
    const status = new Promise<string>((resolve) => {
      const read = ({ "grpc-status": code, "grpc-message": message = "" }: http2.IncomingHttpHeaders): void => {
        if (code !== undefined) resolve(`${String(code)} ${String(message)}`.trim());
      };
      stream
        .on("response", read)
        .on("trailers", read)
        .on("error", () => resolve("reset"));
    });
    return { stream, status };
  };
  const call = (body: Uint8Array = frame(putRequest), headers: http2.OutgoingHttpHeaders = {}): Promise<string> => {
    const { stream, status } = open(methods.put.path, headers);
    stream.resume().end(body);
    return status;
  };
  const post = async (path: string, body: string, headers: Record<string, string> = {}): Promise<string> => {
    const response = await fetch(url + path, { method: "POST", body, headers });
    return `${response.status} ${await response.text()}`;
  };
  return { ...fake, server, url, session, open, call, post };
}

describe("gRPC", () => {
  const gzip = { "grpc-encoding": "gzip" };

  it("finds the same messages wherever the input is split", () => {
    const messages = ["abc", "", "defghi", ""];
    const input = Buffer.concat(messages.map((message) => frame(Buffer.from(message))));
    for (let size = 1; size <= input.length; size++) {
      const reader = new FrameReader(6);
      const frames = [...input.keys()].flatMap((index) =>
        reader.push(input.subarray(index * size, (index + 1) * size)),
      );
      expect(frames.map(({ message }) => message.toString())).toEqual(messages);
    }
  });

  it.each([
    ["no message", Buffer.alloc(0), {}, /^3 unexpected EOF/],
    ["trailing bytes", Buffer.concat([frame(putRequest), key]), {}, /^3 unexpected EOF/],
    ["two messages", Buffer.concat([frame(putRequest), frame(putRequest)]), {}, /^3 .* takes one request/],
    ["invalid protobuf", frame(Buffer.of(10, 9)), {}, /^13 grpc: error unmarshalling/],
    ["a large message", frame(Buffer.alloc(600_000)), {}, /^8 .*larger than max \(600000 vs. 525312\)/],
    ["a large compressed message", frame(gzipSync(Buffer.alloc(600_000)), 1), gzip, /^8 /],
    ["invalid gzip", frame(putRequest, 1), gzip, /^13 grpc: cannot decompress/],
    ["another compression", frame(putRequest, 1), { "grpc-encoding": "100%" }, /^12 .*got 100%25$/],
    ["another method", frame(putRequest), { ":path": "/etcdserverpb.Auth/UserAdd" }, /^12 .*Auth\/UserAdd$/],
  ])("rejects %s, and then serves the same connection", async (_, body, headers, status) => {
    const { call, put } = await start();
    expect(await call(body, headers)).toMatch(status);
    expect(put).not.toHaveBeenCalled();
    expect(await call(frame(gzipSync(putRequest), 1), gzip)).toBe("0");
  });

  it("ends a call at its deadline, and survives an unexpected error", async () => {
    const { call, open, put } = await start();
    expect(await open(methods.watch.path, { "grpc-timeout": "1000u" }).status).toBe("4 context deadline exceeded");
    put.mockRejectedValueOnce(new TypeError("a bug"));
    expect(await call()).toMatch(/^13 internal error/);
    expect(await call(undefined, { "grpc-timeout": "99999999H" })).toBe("0");
  });

  it("fails only the calls that require a leader when there is none", async () => {
    const { call, open, gateway, state } = await start();
    const strict = open(methods.watch.path, { hasleader: "true" });
    open(methods.watch.path);
    await call();
    gateway.hasLeader = false;
    state.loseLeader();
    expect(await strict.status).toBe("14 etcdserver: no leader");
    expect(await call(undefined, { hasleader: "true" })).toBe("14 etcdserver: no leader");
    expect([await call(), state.closed]).toEqual(["0", 1]);
  });

  it("pauses a watch until its client reads, and closes it when the client leaves", async () => {
    const { call, open, state } = await start();
    const { stream } = open(methods.watch.path);
    await once(stream.end(frame(Buffer.alloc(0))), "response");
    expect([await call(), state.sent]).toEqual(["0", 1]);
    stream.resume();
    await eventually(() => expect(state.sent).toBe(50));
    stream.close(http2.constants.NGHTTP2_CANCEL);
    await eventually(() => expect(state.closed).toBe(1));
  });

  it("encodes a large response only as its client reads it, and serves other calls meanwhile", async () => {
    const { call, open, range } = await start();
    const { response, countEncoded } = largeRange();
    range.mockResolvedValueOnce(response);
    const { stream, status } = open(methods.range.path);
    await once(stream.end(frame(putRequest)), "response");
    for (let calls = 0; calls < 20; calls++) expect(await call()).toBe("0");
    expect(countEncoded()).toBe(2);
    const [received] = new FrameReader(2 ** 30).push(await buffer(stream));
    expect([await status, countEncoded()]).toEqual(["0", 16]);
    expect(received?.message.equals(methods.range.response.encode(response))).toBe(true);
  });

  it("encodes a large watch response only as fast as it is read, in gRPC and JSON", async () => {
    const { gateway, open, post } = await start();
    const { response, countEncoded } = largeRange();
    const large = { header, watchId: 1n, events: response.kvs.map((kv) => ({ type: 0, kv })) };
    gateway.watch = (sink) => ({
      handle: async () => void sink.send(large),
      resume: () => sink.fail(new EtcdError(14, "done")),
      close: () => {},
    });
    const { stream } = open(methods.watch.path);
    await once(stream.end(frame(Buffer.alloc(0))), "response");
    await eventually(() => expect(countEncoded()).toBe(2));
    const [received] = new FrameReader(2 ** 30).push(await buffer(stream));
    expect(received?.message.equals(methods.watch.response.encode(large))).toBe(true);
    const [result = "", error = ""] = (await post("/v3/watch", "{}")).slice("200 ".length).split("\n");
    expect([JSON.parse(result).result.events.length, JSON.parse(error).error.message]).toEqual([16, "done"]);
  });

  it("resets the first of five unread large responses, and stops encoding one whose client leaves", async () => {
    const { call, open, range } = await start({ calls: 9, bufferedBytes: 8_000_000 });
    const reads = [];
    for (const { response, countEncoded } of Array.from({ length: 5 }, largeRange)) {
      range.mockResolvedValueOnce(response);
      const { stream, status } = open(methods.range.path);
      await once(stream.end(frame(putRequest)), "response");
      await eventually(() => expect(countEncoded()).toBe(2));
      reads.push({ stream, status, countEncoded });
    }
    expect(await reads[0]?.status).toBe("reset");
    for (const { stream } of reads) stream.close(http2.constants.NGHTTP2_CANCEL);
    for (let calls = 0; calls < 20; calls++) expect(await call()).toBe("0");
    expect(reads.map(({ countEncoded }) => countEncoded())).toEqual([2, 2, 2, 2, 2]);
  });

  it("resets the most stalled call when the buffers are full, and limits the number of calls", async () => {
    const { call, open, state } = await start({ calls: 6, bufferedBytes: 900_000 });
    const watches = Array.from({ length: 5 }, () => open(methods.watch.path));
    for (const { stream } of watches) await once(stream.end(frame(Buffer.alloc(0))), "response");
    expect([await watches[0]?.status, await call(), state.closed]).toEqual(["reset", "0", 1]);
    open(methods.watch.path);
    open(methods.watch.path);
    expect(await call()).toBe("8 etcdserver: too many requests");
  });

  it.for([0, 1])("refuses a large request without running it while others have the memory (gzip: %i)", async (flag) => {
    const { open, put } = await start({ calls: 9, bufferedBytes: 900_000 });
    const message = methods.put.request.encode({ key, value: Buffer.alloc(400_000) });
    const send = () => {
      const call = open(methods.put.path, { "grpc-encoding": "gzip" });
      call.stream.resume().end(frame(flag === 1 ? gzipSync(message) : message, flag));
      return call;
    };
    const running = Promise.withResolvers<{ header: typeof header }>();
    put.mockReturnValueOnce(running.promise);
    const first = send();
    await eventually(() => expect(put).toHaveBeenCalledTimes(1));
    // The handler still has the request after its client has left.
    first.stream.close(http2.constants.NGHTTP2_CANCEL);
    await eventually(() => expect(put.mock.lastCall?.[1]?.signal?.aborted).toBe(true));
    expect([await send().status, put.mock.calls.length]).toEqual(["8 etcdserver: too many requests", 1]);
    running.resolve({ header });
    expect(await send().status).toBe("0");
  });

  it("reports congestion until the calls have stalled, and does not reset a small call", async () => {
    useFakeTimers("performance");
    const { server, open, put } = await start({ calls: 9, bufferedBytes: 900_000 });
    put.mockReturnValueOnce(new Promise(() => {}));
    const waiting = open(methods.put.path).stream.end(frame(putRequest));
    await eventually(() => expect(put.mock.calls.length).toBe(1));
    expect(server.buffers.isCongested).toBe(false);
    for (let count = 0; count < 5; count++)
      await once(open(methods.watch.path).stream.end(frame(Buffer.alloc(0))), "response");
    const signal = put.mock.lastCall?.[1]?.signal as AbortSignal;
    expect([server.buffers.isCongested, signal.aborted]).toEqual([true, false]);
    vi.advanceTimersByTime(5_000);
    expect(server.buffers.isCongested).toBe(false);
    waiting.close(http2.constants.NGHTTP2_CANCEL);
    await eventually(() => expect(signal.aborted).toBe(true));
  });

  it.each(["a reset", "a CONNECT request"])(
    "ends pipelined calls when their connection closes after %s",
    async (cause) => {
      const { url, put } = await start();
      put.mockReturnValue(new Promise(() => {}));
      const socket = connect(Number(new URL(url).port), "127.0.0.1");
      socket.write("POST /v3/kv/put HTTP/1.1\r\nhost: localhost\r\ncontent-length: 2\r\n\r\n{}".repeat(3));
      await eventually(() => expect(put).toHaveBeenCalledTimes(3));
      if (cause === "a reset") socket.resetAndDestroy();
      else socket.resume().end("CONNECT localhost:1 HTTP/1.1\r\nhost: localhost\r\n\r\n");
      const areAborted = () => put.mock.calls.map(([, context]) => context?.signal?.aborted);
      await eventually(() => expect(areAborted()).toEqual([true, true, true]));
    },
  );

  it("admits a keepalive when other calls have reached the limit", async () => {
    const { call, open, post } = await start({ calls: 1, bufferedBytes: 900_000 });
    open(methods.watch.path);
    expect(await call()).toBe("8 etcdserver: too many requests");
    expect(await post("/v3/lease/keepalive", '{"ID":1}')).toMatch(/^200 .*"TTL":"5"/);
  });

  it("overlaps a bounded number of keepalives, and answers them in order", async () => {
    const { call, open, leaseKeepAlive } = await start();
    const { path, request, response } = methods.leaseKeepAlive;
    const first = Promise.withResolvers<void>();
    leaseKeepAlive.mockImplementationOnce(({ id }) => first.promise.then(() => ({ header, id, ttl: 5 })));
    const ids = Array.from({ length: 1_100 }, (_, index) => BigInt(index));
    const { stream } = open(path);
    stream.end(Buffer.concat(ids.map((id) => frame(request.encode({ id })))));
    await eventually(() => expect(leaseKeepAlive.mock.calls.length).toBeGreaterThanOrEqual(1_024));
    await call();
    expect(leaseKeepAlive).toHaveBeenCalledTimes(1_024);
    first.resolve();
    expect(new FrameReader(99).push(await buffer(stream)).map(({ message }) => response.decode(message).id)).toEqual(
      ids,
    );
  });
});

describe("HTTP", () => {
  it("streams JSON without rounding 64-bit numbers", async () => {
    const { post } = await start();
    const line = (id: string): string => `{"result":{"header":{"revision":"1"},"ID":"${id}","TTL":"5"}}\n`;
    const body = String.raw`{"ID":9223372036854775807,"unknown":"}\"{"} {"ID":"-2"}`;
    expect(await post("/v3beta/lease/keepalive", body)).toBe(`200 ${line("9223372036854775807")}${line("-2")}`);
  });

  it.each([
    ["{", "unexpected EOF"],
    ["[]", "a request must be a JSON object, got '['"],
    ['{"key":"a b"}', 'key must be base64, got "a b"'],
    ['{"prevKv":"false"}', 'prev_kv must be a bool, got "false"'],
    ['{"lease":9223372036854775808}', 'lease must be of type int64, got "9223372036854775808"'],
  ])("rejects the body %s", async (body, message) => {
    const { post } = await start();
    expect(await post("/v3/kv/put", body)).toBe(`400 ${JSON.stringify({ error: message, code: 3, message })}`);
  });

  it("sends a large response as one JSON object", async () => {
    const { post } = await start();
    const [status, body] = (await post("/v3/kv/range", "{}")).split(" ");
    const { kvs, count } = JSON.parse(body ?? "") as { kvs: { value: string }[]; count: string };
    const expected = Buffer.alloc(1_000_000, "v").toString("base64");
    expect([status, count, kvs.filter(({ value }) => value === expected).length]).toEqual(["200", "16", 16]);
  });

  it("does not end a large response as if it were complete after an error", async () => {
    const { post, range } = await start();
    const { response } = largeRange();
    let reads = 0;
    const failsWhenEncoded = {
      ...response.kvs.at(0)!,
      get version() {
        if (++reads > 1) throw new TypeError("a bug");
        return 1;
      },
    };
    range.mockResolvedValueOnce({ ...response, kvs: [...response.kvs, failsWhenEncoded] });
    await expect(post("/v3/kv/range", "{}")).rejects.toThrow("terminated");
  });

  it("rejects endless bodies, browsers and other methods", async () => {
    const { post, put } = await start();
    expect(await post("/v3/kv/put", `{"key":"${"A".repeat(1_200_000)}`)).toMatch(/^429 /);
    expect(await post("/v3/kv/put", "{".repeat(1_200_000))).toMatch(/^400 .*at most 262144 objects/);
    expect(await post("/v3/kv/put", "{}", { origin: "null" })).toMatch(/^403 /);
    expect(await post("/v3/auth/enable", "{}")).toMatch(/^501 .*does not support \/v3\/auth\/enable/);
    expect(put).not.toHaveBeenCalled();
  });

  it("reports health over both versions of HTTP", async () => {
    const { url, session } = await start();
    await text(session.request({ ":method": "HEAD", ":path": "/health" }));
    expect(await text(session.request({ ":path": "/health" }))).toBe('{"health":"false","reason":"RAFT NO LEADER"}');
    expect([(await fetch(`${url}/livez`)).status, (await fetch(`${url}/readyz`)).status]).toEqual([200, 503]);
  });
});

describe("monitoring", () => {
  it.each([
    ["/livez?verbose", 200, "[+]serializable_read ok\nok\n"],
    ["/readyz/data_corruption", 200, "ok\n"],
    ["/readyz?exclude=linearizable_read", 200, "ok\n"],
    ["/readyz/linearizable_read", 503, "[-]linearizable_read failed: RAFT NO LEADER\n\n"],
    ["/livez/linearizable_read", 404, "404 page not found\n"],
  ])("answers %s without a quorum", async (path, status, body) => {
    const response = await fetch((await start()).url + path);
    expect([response.status, await response.text()]).toEqual([status, body]);
  });

  it("serves gRPC health checks until it stops", async () => {
    const { server, open, call } = await start();
    const { path, request } = healthMethods.check;
    const [empty, serving] = [frame(Buffer.of()), frame(Buffer.of(8, 1))];
    expect(await buffer(open(path).stream.end(empty))).toEqual(serving);
    expect(await call(frame(request.encode({ service: "x" })), { ":path": path })).toBe("5 unknown service");
    const watch = open(healthMethods.watch.path);
    expect(await once(watch.stream.end(empty), "data")).toEqual([serving]);
    await server.close(Number.POSITIVE_INFINITY);
    expect(await watch.status).toBe("14 etcdserver: server stopped");
  });

  it("counts calls and bytes, and includes the node's syncs", async () => {
    const { url, open, call } = await start();
    const scrape = async () => (await (await fetch(`${url}/metrics`)).text()).split("\n");
    await call();
    expect(await scrape()).not.toContain("process_open_fds 9");
    await once(open(healthMethods.watch.path).stream.end(frame(Buffer.of())), "data");
    const watch = 'grpc_method="Watch",grpc_service="grpc.health.v1.Health",grpc_type="server_stream"';
    expect(await scrape()).toEqual(
      expect.arrayContaining([
        `grpc_server_started_total{${watch}} 1`,
        `grpc_server_handled_total{grpc_code="OK",${watch}} 0`,
        'grpc_server_handled_total{grpc_code="OK",grpc_method="Put",grpc_service="etcdserverpb.KV",grpc_type="unary"} 1',
        "etcd_network_client_grpc_received_bytes_total 3",
        "etcd_network_client_grpc_sent_bytes_total 6",
        "etcd_server_leader_changes_seen_total 2",
        "etcd_server_proposals_failed_total 3",
        "etcd_disk_wal_fsync_duration_seconds_count 7",
      ]),
    );
  });
});

it("ends streams but finishes other calls when it closes", async () => {
  const { server, url, call, open, put } = await start();
  const write = Promise.withResolvers<{ header: typeof header }>();
  put.mockReturnValueOnce(write.promise);
  const [watch, idleWatch, putting] = [open(methods.watch.path), open(methods.watch.path), call()];
  watch.stream.write(frame(Buffer.alloc(0)));
  await once(watch.stream, "response");
  const jsonWatch = await fetch(`${url}/v3/watch`, { method: "POST", body: "{}" });
  await eventually(() => expect(put.mock.calls.length).toBe(1));
  const closing = server.close(Number.POSITIVE_INFINITY);
  watch.stream.resume();
  idleWatch.stream.resume();
  for (const { status } of [watch, idleWatch]) expect(await status).toBe("14 etcdserver: server stopped");
  expect((await jsonWatch.text()).split("\n").at(-1)).toContain('"grpc_code":14,"http_code":503');
  write.resolve({ header });
  expect(await putting).toBe("0");
  await closing;
});

it("carries the requests of other gateways, their errors and their cancellation", async () => {
  const { url, servePeer } = await start();
  const peers = new PeerTunnels(() => ({}), false);
  const { signal } = new AbortController();
  expect((await peers.send(url, Buffer.alloc(2 ** 24), signal)).length).toBe(2 ** 24);
  await expect(peers.send(url, Buffer.alloc(2 ** 24 + 1), signal)).rejects.toThrow();
  servePeer.mockRejectedValueOnce(new Error("the log is closed"));
  await expect(peers.send(url, key, signal)).rejects.toThrow("the log is closed");
  const cancelling = new AbortController();
  servePeer.mockImplementationOnce(async () => {
    cancelling.abort();
    return Buffer.from("late");
  });
  await expect(peers.send(url, key, cancelling.signal)).rejects.toThrow();
  expect(await peers.send(url, key, signal)).toEqual(key);
  await expect(new PeerTunnels(() => ({}), true).send(url, key, signal)).rejects.toThrow("does not use TLS");
});

it("closes tunnels with partial requests when the buffers are full or time is up, but not idle ones", async () => {
  const { url } = await start({ calls: 1, bufferedBytes: 900_000 });
  useFakeTimers("setTimeout", "clearTimeout");
  const openTunnel = async (): Promise<Socket> => {
    const request = http.request(url, { method: "CONNECT", path: "quorate-etcd-peer.invalid:1", agent: false });
    const [, socket] = await once(request.end(), "connect");
    return (socket as Socket).resume();
  };
  const idle = await openTunnel();
  const echo = (): Promise<unknown> => {
    idle.write(frame(key));
    return once(idle, "data");
  };
  await echo();
  const stalled = await Promise.all(Array.from({ length: 5 }, openTunnel));
  const closings = stalled.map((socket) => once(socket, "close"));
  for (const socket of stalled) socket.write(frame(Buffer.alloc(200_000)).subarray(0, 10));
  await Promise.race(closings);
  expect(stalled.filter(({ closed }) => closed)).toHaveLength(1);
  vi.advanceTimersByTime(60_000);
  await Promise.all(closings);
  expect(await echo()).toEqual([frame(key)]);
});

it("listens on every address of a name, which another URL may repeat", async () => {
  const { server } = await start();
  const { port } = new URL(await server.clients.listen("http://localhost:0"));
  const hasIpv6 = Object.values(networkInterfaces())
    .flat()
    .some((each) => each?.address === "::1");
  for (const host of hasIpv6 ? ["127.0.0.1", "[::1]"] : ["127.0.0.1"]) {
    const url = `http://${host}:${port}`;
    expect((await fetch(`${url}/livez`)).status).toBe(200);
    expect(await server.clients.listen(url)).toBe(url);
  }
});
