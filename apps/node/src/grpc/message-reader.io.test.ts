import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { type IncomingHttpHeaders, connect } from "node:http2";
import { deflateSync, gzipSync } from "node:zlib";
import { Server, type ServerDuplexStream, status } from "@grpc/grpc-js";
import { exchangeMethod, operateMethod, services } from "@quorate/protos/contract";
import { RpcServer } from "@quorate/services/internal";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { bindFreePort, startGrpcServer } from "./server.test-support.ts";
import { createAdmissionInterceptor } from "./admission.ts";

const { path, requestSerialize } = services.KV.Put;

function addPrefix(message: Buffer, flag: boolean | number = false): Buffer {
  const prefix = Buffer.of(Number(flag), 0, 0, 0, 0);
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}

/** The value looks like a whole message, so that the end of a request can be mistaken for one. */
const value = addPrefix(Buffer.from("value"));
const message = requestSerialize({ key: "k", value });
const request = addPrefix(message);

/** Sends each chunk in a frame of its own. Returns the status and the values put. */
async function put(chunks: readonly Buffer[], encoding = "identity") {
  const unary = vi.spyOn(RpcServer.prototype, "unary");
  onTestFinished(() => void vi.restoreAllMocks());
  const session = connect(`http://127.0.0.1:${(await startGrpcServer(memoryNode(new MemoryReplica()))).port}`);
  onTestFinished(() => session.destroy());
  const headers = { ":method": "POST", ":path": path, "content-type": "application/grpc", "grpc-encoding": encoding };
  const stream = session.request(headers);
  const closed = once(stream.resume(), "close");
  let code: unknown;
  for (const event of ["response", "trailers"]) stream.on(event, (fields) => (code = fields["grpc-status"]));
  for (const chunk of chunks) await new Promise((resolve) => stream.write(chunk, resolve));
  stream.end();
  await closed;
  const values = unary.mock.calls.map(([, decoded]) => Buffer.from((decoded as { value: Uint8Array }).value));
  return { code: Number(code), values };
}

it("reads a small request in one frame", async () => {
  expect(await put([request])).toEqual({ code: status.OK, values: [value] });
});

it.each([
  ["gzip", gzipSync, value],
  ["deflate", deflateSync, value],
  ["gzip", gzipSync, Buffer.alloc(100_000, 1)],
  ["gzip", gzipSync, randomBytes(100_000)],
])("decompresses a request with %s (%#)", async (encoding, compress, sent) => {
  const { values } = await put([addPrefix(compress(requestSerialize({ key: "k", value: sent })), true)], encoding);
  expect(values.map((each) => each.equals(sent))).toEqual([true]);
});

it.each([
  ["inflates beyond the limit", gzipSync(Buffer.alloc(5_000_000)), "gzip", status.RESOURCE_EXHAUSTED],
  ["is cut off", gzipSync(message).subarray(0, -3), "gzip", status.INTERNAL],
])("rejects a compressed request that %s", async (_, bytes, encoding, code) => {
  expect(await put([addPrefix(bytes, true)], encoding)).toEqual({ code, values: [] });
});

describe.each([
  ["a put", path, 1_000],
  ["a health check", "/grpc.health.v1.Health/Check", 1_000],
  ["a session", operateMethod.path, 1_000],
  ["a peer stream", exchangeMethod.path, 1_000],
  ["a peer stream beyond the limit on clients", exchangeMethod.path, 0],
])("%s", (_, method, clients) => {
  it.each([
    [1, undefined, status.INTERNAL, /Compressed-Flag/],
    [1, "identity", status.INTERNAL, /Compressed-Flag/],
    [2, "gzip", status.INTERNAL, /Compressed-Flag/],
    [1, "gzip", status.INTERNAL, /decompress/],
    [1, "snappy", status.UNIMPLEMENTED, /identity, deflate, gzip, got snappy/],
  ])("rejects a plain message with the flag %i and the encoding %s", async (flag, encoding, code, details) => {
    const onPeerStream = (call: ServerDuplexStream<Buffer, Buffer>) => void call.on("data", () => call.end());
    const { port } = await startGrpcServer(memoryNode(new MemoryReplica()), undefined, clients, {}, onPeerStream);
    const session = connect(`http://127.0.0.1:${port}`);
    onTestFinished(() => session.destroy());
    const headers = { ":method": "POST", ":path": method, "content-type": "application/grpc" };
    const stream = session.request({ ...headers, "grpc-encoding": encoding });
    const received: IncomingHttpHeaders = {};
    for (const event of ["response", "trailers"]) stream.on(event, (fields) => Object.assign(received, fields));
    await once(stream.end(addPrefix(message, flag)).resume(), "close");
    expect(Number(received["grpc-status"])).toBe(code);
    expect(decodeURI(String(received["grpc-message"]))).toMatch(details);
    if (encoding === "gzip" || encoding === "snappy")
      expect(received["grpc-accept-encoding"]).toBe("identity,deflate,gzip");
  });
});

it.each([
  ["in its prefix", 2],
  ["after its prefix", 5],
  ["before a part that looks like a message", request.length - value.length],
])("reassembles a request that is split %s", async (_, at) => {
  const result = await put([request.subarray(0, at), request.subarray(at)]);
  expect(result).toMatchObject({ code: status.OK, values: [value] });
});

it.each([
  ["in the same frame", [Buffer.concat([request, request])]],
  ["in another frame", [request, request]],
])("rejects a second message %s", async (_, chunks) => {
  expect(await put(chunks)).toMatchObject({ code: status.UNIMPLEMENTED, values: [] });
});

it("reads the messages of a stream, wherever a frame ends", async () => {
  const rpc = new RpcServer(memoryNode(new MemoryReplica()));
  const server = new Server({ interceptors: [createAdmissionInterceptor(rpc, [], {})] });
  onTestFinished(() => server.forceShutdown());
  const echo = (call: ServerDuplexStream<Buffer, Buffer>) =>
    void call.on("data", (bytes: Buffer) => call.write(bytes)).on("end", () => call.end());
  const unchanged = (bytes: Buffer) => bytes;
  server.register("/Echo/Echo", echo, unchanged, unchanged, "bidi");
  const session = connect(`http://127.0.0.1:${await bindFreePort(server)}`);
  onTestFinished(() => session.destroy());
  const messages = Buffer.concat([request, addPrefix(value), request]);
  for (let at = 1; at < messages.length; at++) {
    const stream = session.request({ ":method": "POST", ":path": "/Echo/Echo", "content-type": "application/grpc" });
    const echoed = stream.toArray();
    for (const chunk of [request, messages.subarray(0, at), messages.subarray(at), request])
      await new Promise((resolve) => stream.write(chunk, resolve));
    stream.end();
    expect(Buffer.concat(await echoed)).toEqual(Buffer.concat([request, messages, request]));
  }
});
