// @isolated: replaces globals
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { type ChannelCredentials, Client, Server, type ServerDuplexStream, credentials } from "@grpc/grpc-js";
import { clients, operateMethod } from "@quorate/protos/contract";
import { pino } from "pino";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { Certificates } from "../net/tls/certificates.ts";
import { writeCertificates } from "../net/tls/issuing.ts";
import { RpcServer } from "@quorate/services/api/rpc/server";
import { addMethods } from "./adapter.ts";
import { bindFreePort, startGrpcServer } from "./server.test-support.ts";

// These tests use the real grpc-js server, so they fail when an upgrade of it or of Node.js removes a private field.

const value = Buffer.alloc(500_000, 1);

async function setUpMutualTls(): Promise<readonly [Certificates, ChannelCredentials]> {
  const folder = await mkdtemp(join(tmpdir(), "quorate-private-fields-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeCertificates({ folder, nodes: [{ name: "n1", hosts: ["localhost"] }], clients: ["alice"], days: 2 });
  const pathOf = (name: string): string => join(folder, name);
  const own = { certFile: pathOf("n1.pem"), keyFile: pathOf("n1.key"), trustedCaFile: pathOf("ca.pem") };
  const none = { certFile: undefined, keyFile: undefined, trustedCaFile: undefined, certAuth: false, auto: false };
  const sides = { clients: { ...none, ...own, certAuth: true }, peers: { ...none, allowedNames: undefined } };
  const pems = await Promise.all(["ca.pem", "alice.key", "alice.pem"].map((name) => readFile(pathOf(name))));
  const certificates = new Certificates({ ...sides, minVersion: "TLSv1.2" }, undefined, pino({ level: "silent" }));
  return [certificates, credentials.createSsl(pems[0], pems[1], pems[2])];
}

async function startServer([certificates, secrets]: readonly [Certificates | undefined, ChannelCredentials]) {
  const node = memoryNode(new MemoryReplica(), { valueBytesMax: value.length });
  const target = `127.0.0.1:${(await startGrpcServer(node, certificates)).port}`;
  const kv = new clients.KV(target, secrets, { "grpc.ssl_target_name_override": "localhost" });
  onTestFinished(() => kv.close());
  return { node, kv };
}

const setUpPlaintext = async () => [undefined, credentials.createInsecure()] as const;

describe("memory limits that depend on private fields of grpc-js and Node.js", () => {
  // With a peer CA, another interceptor comes first.
  it.each([
    ["plaintext", setUpPlaintext],
    ["mutual TLS", setUpMutualTls],
  ])("count large unary requests and unsent responses over %s", async (_, security) => {
    const { node, kv } = await startServer(await security());
    const [admitted, unsent] = [vi.spyOn(node.gate, "receive"), vi.spyOn(node.gate.responses, "open")];
    await promisify((done: (error: Error | null) => void) => kv.put({ key: "a", value }, done))();
    expect(admitted.mock.calls.map(([, , bytes]) => bytes >= value.length)).toEqual([true]);
    await promisify((done: (error: Error | null) => void) => kv.get({ key: "a" }, done))();
    expect(unsent).toHaveBeenCalledOnce();
  });

  it("limit the read-ahead of a session to one message", async () => {
    const server = new Server();
    onTestFinished(() => server.forceShutdown());
    const readAhead = Promise.withResolvers<number>();
    const addService: Server["addService"] = (definition, { handle }) =>
      server.addService(definition, {
        handle: (call: ServerDuplexStream<Buffer, Buffer>) => {
          (handle as (stream: typeof call) => void)(call);
          readAhead.resolve(call.readableHighWaterMark);
        },
      });
    addMethods({ addService }, new RpcServer(memoryNode(new MemoryReplica())));
    const port = await bindFreePort(server);
    const client = new Client(`127.0.0.1:${port}`, credentials.createInsecure());
    onTestFinished(() => client.close());
    const { path, requestSerialize, responseDeserialize } = operateMethod;
    client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize).on("error", () => undefined);
    expect(await readAhead.promise).toBe(1);
  });
});
