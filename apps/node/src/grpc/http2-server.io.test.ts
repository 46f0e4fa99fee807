import { once } from "node:events";
import { type ClientHttp2Session, connect, constants } from "node:http2";
import { hangMs } from "@quorate/harness/wait";
import { services } from "@quorate/protos/contract";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { expect, it, onTestFinished } from "vitest";
import { startGrpcServer } from "./server.test-support.ts";

const { KV, Maintenance } = services;
const keepalive = { "grpc.keepalive_time_ms": 5, "grpc.keepalive_timeout_ms": hangMs };

/** Returns a function that opens a connection to a new server. */
async function startServer(): Promise<() => ClientHttp2Session> {
  const { port } = await startGrpcServer(memoryNode(new MemoryReplica()), undefined, undefined, keepalive);
  return () => {
    const session = connect(`http://127.0.0.1:${port}`).on("error", () => {});
    onTestFinished(() => session.destroy());
    return session;
  };
}

/** Starts a call whose request is incomplete. */
function startCall(session: ClientHttp2Session, { path }: { readonly path: string }) {
  const stream = session.request({ ":method": "POST", ":path": path, "content-type": "application/grpc" });
  return stream.on("error", () => {}).resume();
}

/** Returns a function that completes the request, and resolves with the status. */
function startPut(session: ClientHttp2Session): () => Promise<unknown> {
  const stream = startCall(session, KV.Put);
  let status: unknown = "none";
  stream.on("trailers", (fields) => (status = fields["grpc-status"]));
  const closed = new Promise((resolve) => stream.on("close", () => resolve(status)));
  return () => {
    const message = KV.Put.requestSerialize({ key: "k", value: Buffer.from("v") });
    stream.end(Buffer.concat([Buffer.of(0, 0, 0, 0, message.length), message]));
    return closed;
  };
}

/** Resolves when the server has received everything that was sent. */
async function waitForServer(session: ClientHttp2Session): Promise<void> {
  if (session.connecting) await once(session, "connect");
  // A ping overtakes the frames that are queued with it.
  for (let pings = 0; pings < 2; pings++) await new Promise((resolve) => session.ping(resolve));
}

async function waitForPings(session: ClientHttp2Session): Promise<void> {
  for (let pings = 0; pings < 5; pings++) await once(session, "ping");
}

it("announces no limit on streams, from which a client would conclude that the node is a proxy", async () => {
  const session = (await startServer())();
  await waitForServer(session);
  expect(session.remoteSettings.maxConcurrentStreams).toBe(2 ** 32 - 1);
});

it("a put survives the cancellation of 1,500 other calls on its connection", async () => {
  const session = (await startServer())();
  const finishPut = startPut(session);
  const others = Array.from({ length: 1_500 }, () => startCall(session, KV.Get));
  await waitForServer(session);
  for (const stream of others) stream.close(constants.NGHTTP2_CANCEL);
  expect(await finishPut()).toBe("0");
});

it("a put survives the keepalive of a connection that is closing gracefully", async () => {
  const open = await startServer();
  const session = open();
  const finishPut = startPut(session);
  await waitForServer(session);
  session.close();
  await waitForPings(open());
  expect(await finishPut()).toBe("0");
});

it.each(["Backup", "SaveBackup"] as const)("a connection is not pinged while it carries a call of %s", async (rpc) => {
  const open = await startServer();
  const session = open();
  const backup = startCall(session, Maintenance[rpc]);
  await waitForServer(session);
  let pings = 0;
  session.on("ping", () => pings++);
  await waitForPings(open());
  expect(pings).toBe(0);
  backup.close(constants.NGHTTP2_CANCEL);
  await waitForPings(session);
});
