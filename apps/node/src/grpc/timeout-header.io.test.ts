import { once } from "node:events";
import { connect } from "node:http2";
import { services } from "@quorate/protos/contract";
import { RpcServer } from "@quorate/services/internal";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { expect, it, onTestFinished, vi } from "vitest";
import { startGrpcServer } from "./server.test-support.ts";

const dayMs = 86_400_000;

it.each([
  ["24H", 1],
  ["2147483S", 25],
  ["2147484S", Infinity],
  ["600H", Infinity],
  // Truncated to 32 bits, this is less than a second.
  ["4294968S", Infinity],
  ["5256000M", Infinity],
  ["99999999H", Infinity],
])("a put with grpc-timeout %s succeeds, with a deadline in %d days", async (timeout, days) => {
  const unary = vi.spyOn(RpcServer.prototype, "unary");
  onTestFinished(() => unary.mockRestore());
  const session = connect(`http://127.0.0.1:${(await startGrpcServer(memoryNode(new MemoryReplica()))).port}`);
  onTestFinished(() => session.destroy());
  const { path, requestSerialize } = services.KV.Put;
  const message = requestSerialize({ key: "k", value: Buffer.from("v") });
  const headers = { ":method": "POST", ":path": path, "content-type": "application/grpc", "grpc-timeout": timeout };
  const stream = session.request(headers).end(Buffer.concat([Buffer.of(0, 0, 0, 0, message.length), message]));
  let status: unknown;
  for (const event of ["response", "trailers"]) stream.on(event, (fields) => (status = fields["grpc-status"]));
  await once(stream.resume(), "close");
  expect(status).toBe("0");
  expect(Math.round((unary.mock.calls[0]?.[2].timeoutMs ?? 0) / dayMs)).toBe(days);
});
