// @isolated: spies on a prototype of grpc-js
import { once } from "node:events";
import { connect } from "node:http2";
import { gzipSync } from "node:zlib";
import { Server, type ServerDuplexStream, status } from "@grpc/grpc-js";
import { StreamDecoder } from "@grpc/grpc-js/build/src/stream-decoder.js";
import { services } from "@quorate/protos/contract";
import { RpcServer } from "@quorate/services/internal";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { expect, it, onTestFinished, vi } from "vitest";
import { bindFreePort, startGrpcServer } from "./server.test-support.ts";
import { skipReassembly } from "./small-requests.ts";

const { path, requestSerialize } = services.KV.Put;

function addPrefix(message: Buffer, isCompressed = false): Buffer {
  return Buffer.concat([Buffer.of(Number(isCompressed), 0, 0, 0, message.length), message]);
}

/** The value looks like a whole message, so that the end of a request can be mistaken for one. */
const value = addPrefix(Buffer.from("value"));
const message = requestSerialize({ key: "k", value });
const request = addPrefix(message);

/** Sends each chunk in a frame of its own. Returns the status, the values put, and the calls of grpc-js' decoder. */
async function put(chunks: readonly Buffer[], encoding = "identity") {
  const [unary, decode] = [vi.spyOn(RpcServer.prototype, "unary"), vi.spyOn(StreamDecoder.prototype, "write")];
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
  return { code: Number(code), values, decodings: decode.mock.calls.length };
}

it("reads a small request in one frame without the decoder of grpc-js", async () => {
  expect(await put([request])).toEqual({ code: status.OK, values: [value], decodings: 0 });
});

it("decompresses such a request", async () => {
  const result = await put([addPrefix(gzipSync(message), true)], "gzip");
  expect(result).toEqual({ code: status.OK, values: [value], decodings: 0 });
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
  const server = new Server({ interceptors: [skipReassembly] });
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
