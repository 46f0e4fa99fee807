import { once } from "node:events";
import { type IncomingHttpHeaders, connect } from "node:http2";
import { gzipSync } from "node:zlib";
import { expect, it, onTestFinished } from "vitest";
import type { Gateway } from "../gateway/api.ts";
import { frame } from "./grpc-frames.ts";
import { serveForTest } from "./server.test-support.ts";

const empty = Buffer.alloc(0);

it.each([
  [1, "gzip", gzipSync(empty), /^0 /],
  [0, "snappy", empty, /^0 /],
  [1, "snappy", empty, /^12 .*identity, gzip, got snappy/],
  [1, "gzip", Buffer.of(1), /^13 .*decompress/],
  [1, "identity", empty, /^13 .*Compressed-Flag/],
  [1, undefined, empty, /^13 .*Compressed-Flag/],
  [2, "gzip", gzipSync(empty), /^13 .*Compressed-Flag/],
])("answers a message with the flag %i and the encoding %s (%#)", async (flag, encoding, body, status) => {
  const calls = { range: async () => ({ kvs: [] }) };
  const gateway = { calls, streamingCalls: {}, hasLeader: true, metrics: {}, onLeaderLost() {} };
  const session = connect(await serveForTest(gateway as unknown as Gateway));
  onTestFinished(() => session.destroy());
  const headers = { ":method": "POST", "content-type": "application/grpc", "grpc-encoding": encoding };
  const stream = session.request({ ...headers, ":path": "/etcdserverpb.KV/Range" });
  const received: IncomingHttpHeaders = {};
  for (const event of ["response", "trailers"]) stream.on(event, (fields) => Object.assign(received, fields));
  await once(stream.end(frame(body, flag)).resume(), "close");
  expect(`${String(received["grpc-status"])} ${String(received["grpc-message"])}`).toMatch(status);
  if (encoding === "gzip" || encoding === "snappy") expect(received["grpc-accept-encoding"]).toBe("identity,gzip");
});
