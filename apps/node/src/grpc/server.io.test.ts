// @isolated: replaces globals
import { once } from "node:events";
import { connect } from "node:http2";
import { Client, type ServiceError, credentials, status } from "@grpc/grpc-js";
import { eventually } from "@quorate/harness/wait";
import { clients, exchangeMethod, services } from "@quorate/protos/contract";
import { realClock } from "@quorate/services/testing/platform.test-support";
import { afterEach, describe, expect, it, vi } from "vitest";
import { planMemory } from "@quorate/services/plan";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import type { RequestContext } from "@quorate/services/assembly/services";
import { startGrpcServer } from "./server.test-support.ts";

const mebibyte = 1024 * 1024;

const channels: Client[] = [];

let node: RequestContext;

afterEach(() => {
  for (const channel of channels.splice(0)) channel.close();
});

/**
 * Starts a server that accepts this many client connections and two spare ones. Its peer service ends every stream
 * immediately.
 */
async function startServer(clientsMax: number, memoryBytes = 1024 * mebibyte): Promise<string> {
  // Timers never fire, so that a failed heartbeat cannot be what releases a stream.
  node = memoryNode(new MemoryReplica(), {
    memory: planMemory({ memoryBytes }),
    clock: { ...realClock, after: () => () => {} },
  });
  const { port } = await startGrpcServer(node, undefined, clientsMax);
  return `127.0.0.1:${port}`;
}

/** Makes a status call over a new connection, and returns its code and reason. */
function callOnNewConnection(target: string): Promise<{ readonly code: number; readonly reason: unknown }> {
  const client = new clients.Maintenance(target, credentials.createInsecure(), { "grpc.use_local_subchannel_pool": 1 });
  channels.push(client);
  return new Promise((resolve) => {
    client.status({}, (error: ServiceError | null) =>
      resolve({ code: error?.code ?? 0, reason: error?.metadata.get("quorate-reason")[0] }),
    );
  });
}

describe("the flow control window of a session", () => {
  it.each([
    { memory: 1024 * mebibyte, window: mebibyte },
    { memory: 512 * mebibyte, window: 65_535 },
  ])("is $window bytes on a node with $memory bytes of memory", async ({ memory, window }) => {
    const connection = connect(`http://${await startServer(1, memory)}`);
    try {
      const { path } = services.Session.Operate;
      const stream = connection.request({ ":method": "POST", ":path": path, "content-type": "application/grpc" });
      // The server sends its settings before it ends the call.
      await once(stream.end().resume(), "close");
      expect(connection.remoteSettings.initialWindowSize).toBe(window);
    } finally {
      connection.destroy();
    }
  });
});

describe("a node at its client connection limit", () => {
  it("rejects further clients with OVERLOADED, still serves peers, and accepts clients again after one disconnects", async () => {
    const target = await startServer(1);
    const warn = vi.spyOn(node.log, "warn");
    expect(await callOnNewConnection(target)).toMatchObject({ code: status.OK });
    expect(await callOnNewConnection(target)).toEqual({ code: status.RESOURCE_EXHAUSTED, reason: "OVERLOADED" });
    const peer = new Client(target, credentials.createInsecure(), { "grpc.use_local_subchannel_pool": 1 });
    channels.push(peer);
    const { path, requestSerialize, responseDeserialize } = exchangeMethod;
    const stream = peer.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
    const code = await new Promise((resolve) => {
      stream.on("error", () => undefined).on("status", (ended) => resolve(ended.code));
      stream.resume();
    });
    expect(code).toBe(status.OK);
    for (const channel of channels.splice(0)) channel.close();
    await eventually(async () => expect((await callOnNewConnection(target)).code).toBe(status.OK));
    expect(warn).toHaveBeenCalledTimes(1);
  });
});

it("the gRPC server releases a watch stream promptly when the client's connection closes", async () => {
  const session = connect(`http://${await startServer(1)}`);
  const headers = { ":method": "POST", ":path": services.Watch.Watch.path, "content-type": "application/grpc" };
  const stream = session.request({ ...headers, te: "trailers" });
  await once(stream, "response");
  expect(node.watchers.streams).toBe(1);
  // The node sees only the end of the connection.
  session.destroy();
  await eventually(() => expect(node.watchers.streams).toBe(0));
});

describe("gRPC reflection", () => {
  const list = Buffer.of(0x3a, 0x01, 0x2a);

  it.each(["v1", "v1alpha"])("lists the services over %s, for repeated requests and calls", async (version) => {
    const channel = new Client(await startServer(2), credentials.createInsecure());
    channels.push(channel);
    const path = `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo`;
    const identity = (bytes: Buffer): Buffer => bytes;
    for (let calls = 0; calls < 2; calls++) {
      const stream = channel.makeBidiStreamRequest(path, identity, identity);
      const responses: string[] = [];
      const ended = once(stream, "status");
      stream.on("data", (response: Buffer) => responses.push(response.toString()));
      for (let sent = 0; sent < 2; sent++) stream.write(list);
      stream.end();
      expect(await ended).toMatchObject([{ code: status.OK }]);
      expect(responses).toHaveLength(2);
      for (const response of responses) expect(response).toContain("quorate.v1.Session");
    }
  });
});
