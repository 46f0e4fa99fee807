import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Client, status } from "@grpc/grpc-js";
import { readCredentials, secure } from "@quorate/client/tls";
import { exchangeMethod } from "@quorate/protos/contract";
import type { Encrypt } from "@quorate/transport-grpc";
import { PeerCredentials, placeOf, targetOf } from "@quorate/transport-grpc/internal";
import { pino } from "pino";
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { startTestServers } from "../integration/interfaces.test-support.ts";
import { MemoryReplica, memoryNode, stubReconfigure } from "@quorate/services/testing/memory-node.test-support";
import { Certificates } from "../net/tls/certificates.ts";
import { createPeerEncrypter, createStartupEncryption } from "../net/tls/dial.ts";
import { PeerClient } from "../start/joining/peer-client.ts";
import { writeCertificates } from "../net/tls/issuing.ts";
import { startGrpcServer } from "./server.test-support.ts";

const log = pino({ level: "silent" });

/** Makes a peer RPC over this connection and returns its status code. */
function peerCallStatus(address: string, encrypt: Encrypt): Promise<status> {
  const client = new Client(targetOf(address), new PeerCredentials(placeOf(address), encrypt));
  onTestFinished(() => client.close());
  const { path, requestSerialize, responseDeserialize } = exchangeMethod;
  const stream = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
  stream.on("error", () => undefined).resume();
  return new Promise((resolve) => stream.on("status", ({ code }) => resolve(code)));
}

const folder = mkdtempSync(join(tmpdir(), "quorate-nodes-only-"));
const pathOf = (name: string): string => join(folder, name);
const trustedCaFile = pathOf("ca.pem");

function certificatesOf(name: string): Certificates {
  const [certFile, keyFile] = [pathOf(`${name}.pem`), pathOf(`${name}.key`)];
  const clients = { certFile, keyFile, trustedCaFile, certAuth: true, auto: false };
  const none = { certFile: undefined, keyFile: undefined, trustedCaFile: undefined, certAuth: false, auto: false };
  const peers = { ...none, allowedNames: undefined };
  return new Certificates({ clients, peers, minVersion: "TLSv1.2" }, undefined, log);
}

beforeAll(async () => {
  const nodes = ["n1", "n2"].map((name) => ({ name, hosts: [] }));
  await writeCertificates({ folder, nodes, clients: ["alice"], days: 2 });
});
afterAll(() => rmSync(folder, { recursive: true }));

it("a client certificate cannot make peer RPCs, even on a connection that claims to be a peer's", async () => {
  const { port } = await startGrpcServer(memoryNode(new MemoryReplica()), certificatesOf("n1"));
  const address = `https://127.0.0.1:${port}`;
  const alice = readCredentials({ ca: trustedCaFile, cert: pathOf("alice.pem"), key: pathOf("alice.key") });
  const encryptAsClient: Encrypt = (socket, { host }) => secure({ host, port, socket }, alice).ready;
  expect(await peerCallStatus(address, encryptAsClient)).toBe(status.PERMISSION_DENIED);
  expect(await peerCallStatus(address, createPeerEncrypter(certificatesOf("alice")))).toBe(status.UNAVAILABLE);
  expect(await peerCallStatus(address, createPeerEncrypter(certificatesOf("n1")))).toBe(status.OK);
});

it("a node certificate authorizes admin calls without a user, and appears in the audit log", async () => {
  const { node, replica, port, enable } = await startTestServers({}, {}, certificatesOf("n1"));
  stubReconfigure(replica);
  await enable();
  const allowed = vi.spyOn(node.access.audit, "allowed");
  const url = `https://127.0.0.1:${port}`;
  const encryptionFor = createStartupEncryption(certificatesOf("n2"));
  const other = new PeerClient(url, { signal: new AbortController().signal, encryptionFor });
  await other.members();
  expect(allowed).not.toHaveBeenCalled();
  await other.addMember("n2", "https://127.0.0.1:1", () => undefined);
  const from = expect.stringContaining("127.0.0.1:");
  expect(allowed.mock.calls).toEqual([
    [{ user: "node with certificate n2", from, call: "/quorate.v1.Cluster/MemberAdd", on: "n2" }],
  ]);
});
