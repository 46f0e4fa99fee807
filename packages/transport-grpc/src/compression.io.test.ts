import { once } from "node:events";
import { type IncomingHttpHeaders, connect } from "node:http2";
import { gzipSync } from "node:zlib";
import { status } from "@grpc/grpc-js";
import { services } from "@quorate/protos/contract";
import { createMemoryDisk, createMemoryStore } from "@quorate/replica/memory";
import { expect, it, onTestFinished } from "vitest";
import { serveReplica } from "./serve-replica.ts";

const empty = Buffer.alloc(0);

it.each([
  [1, "gzip", gzipSync(empty), status.OK],
  [0, "snappy", empty, status.OK],
  [1, "snappy", empty, status.UNIMPLEMENTED],
  [1, "identity", empty, status.INTERNAL],
  [2, "gzip", empty, status.INTERNAL],
])("a served replica answers a message with the flag %i and the encoding %s", async (flag, encoding, body, code) => {
  const store = createMemoryStore(createMemoryDisk());
  const served = await serveReplica({ node: "a", address: "http://127.0.0.1:0", store, admin: true });
  await served.replica.form();
  const session = connect(served.address);
  onTestFinished(() => (session.destroy(), served.close()));
  const headers = { ":method": "POST", "content-type": "application/grpc", "grpc-encoding": encoding };
  const stream = session.request({ ...headers, ":path": services.Cluster.MemberList.path });
  const received: IncomingHttpHeaders = {};
  for (const event of ["response", "trailers"]) stream.on(event, (fields) => Object.assign(received, fields));
  stream.end(Buffer.concat([Buffer.of(flag, 0, 0, 0, body.length), body]));
  await once(stream.resume(), "close");
  expect(Number(received["grpc-status"])).toBe(code);
  if (encoding !== "identity") expect(received["grpc-accept-encoding"]).toBe("identity,deflate,gzip");
});
