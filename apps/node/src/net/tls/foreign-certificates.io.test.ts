import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { readCredentials, secure } from "@quorate/client/tls";
import { eventually } from "@quorate/harness/wait";
import { pino } from "pino";
import { expect, it, onTestFinished } from "vitest";
import { createTestNodes } from "../../embedded/cluster.test-support.ts";
import type { OpenTls } from "../../embedded/tls.ts";
import { tlsSettingsFromFlags } from "../../start/settings/tls.ts";
import { Certificates } from "./certificates.ts";
import { terminateTls } from "./client-verification.ts";
import { type TestCertificate, createTestPki } from "./pki.test-support.ts";
import { connectClient } from "../../integration/client.test-support.ts";

function tlsOptionsFor({ certFile, keyFile }: TestCertificate, ca: TestCertificate): OpenTls {
  return { certFile, keyFile, trustedCaFile: ca.certFile, clientCertAuth: true };
}

function connectAs(url: string, { certFile, keyFile }: TestCertificate, ca: TestCertificate) {
  return connectClient(url, { tls: { ca: ca.certFile, cert: certFile, key: keyFile } });
}

it("a node accepts peers and clients whose certificates have an empty subject", async () => {
  const { issue } = createTestPki();
  const { start, logOf } = createTestNodes();
  const ca = await issue("ca", { subject: "CN=ca", isCa: true });
  const nameless = await issue("nameless", { subject: "", issuer: ca });
  const n1 = await start("n1", { tls: tlsOptionsFor(nameless, ca) });
  await start("n2", { tls: tlsOptionsFor(nameless, ca), join: [n1.url] });
  await connectAs(n1.url, nameless, ca).put("key", "value");
  await eventually(async () => expect((await n1.members()).members).toHaveLength(2));

  const strict = await start("strict", { tls: { ...tlsOptionsFor(nameless, ca), peerCertAllowedCn: ["n1"] } });
  start("n3", { tls: tlsOptionsFor(nameless, ca), join: [strict.url] }).catch(() => undefined);
  await eventually(() => expect(logOf("strict")).toContain("--peer-cert-allowed-cn"));
});

it("the TLS listener closes only the connection whose handler throws", async () => {
  const { certFile, keyFile } = await createTestPki().issue("n1", { subject: "CN=n1" });
  const lines: string[] = [];
  const log = pino({}, { write: (line: string) => void lines.push(line) });
  const certificates = new Certificates(
    tlsSettingsFromFlags({ "cert-file": certFile, "key-file": keyFile }),
    undefined,
    log,
  );
  let connections = 0;
  const enter = terminateTls(certificates, log, (socket) => {
    if (++connections === 1) throw new TypeError("a bug in the handler");
    socket.on("error", () => undefined).end("hello");
  });
  const server = createServer(enter).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const destination = { host: "127.0.0.1", port: (server.address() as AddressInfo).port };
  const dial = () => secure(destination, readCredentials({ insecureSkipVerify: true })).ready;
  await expect(dial()).rejects.toThrow("closed the connection");
  expect(lines.join("")).toContain("a bug in the handler");
  const socket = await dial();
  expect(String(socket.read())).toBe("hello");
  socket.destroy();
});

it("the error for an RSA key that is too small names the certificate file", async () => {
  const { issue } = createTestPki();
  const ca = await issue("ca", { subject: "CN=ca", isCa: true });
  const weak = await issue("weak", { subject: "CN=weak", issuer: ca, rsaBits: 1024 });
  const message = /weak\.pem.*1024-bit RSA key.*at least 2048/;
  await expect(createTestNodes().start("n1", { tls: tlsOptionsFor(weak, ca) })).rejects.toThrow(message);
  await expect(async () => connectAs("https://127.0.0.1:1", weak, ca).put("key", "value")).rejects.toThrow(message);
});

it("a node trusts an intermediate CA without its root, but not other CAs under that root", async () => {
  const { issue } = createTestPki();
  const { start } = createTestNodes();
  const root = await issue("root", { subject: "CN=root", isCa: true });
  const ca = await issue("ca", { subject: "CN=ca", isCa: true, issuer: root });
  const sibling = await issue("sibling", { subject: "CN=sibling", isCa: true, issuer: root });
  const bare = await issue("bare", { subject: "CN=bare", issuer: ca });
  const full = await issue("full", { subject: "CN=full", issuer: ca, chain: [ca, root] });
  const n1 = await start("n1", { tls: tlsOptionsFor(bare, ca) });
  const n2 = await start("n2", { tls: tlsOptionsFor(full, ca), join: [n1.url] });
  await connectAs(n1.url, full, ca).put("key", "value");
  await connectAs(n2.url, bare, ca).put("key", "value");
  const cousin = await issue("cousin", { subject: "CN=cousin", issuer: sibling, chain: [sibling, root] });
  await expect(connectAs(n1.url, cousin, ca).status(n1.url)).rejects.toThrow("rejected the certificate CN=cousin");
});

it("a node enforces the key usages and the expiry of an intermediate CA", async () => {
  const { issue } = createTestPki();
  const { start } = createTestNodes();
  const root = await issue("root", { subject: "CN=root", isCa: true });
  const server = await issue("server", { subject: "CN=server", issuer: root });
  const limits = { usage: { usages: ["serverAuth"] as const }, expiry: { lifetimeMs: -30_000 } };
  for (const [name, limit] of Object.entries(limits)) {
    const ca = await issue("ca", { subject: "CN=ca", isCa: true, issuer: root, ...limit });
    const alice = await issue("alice", { subject: "CN=alice", issuer: ca });
    const { url } = await start(name, { tls: tlsOptionsFor(server, ca) });
    await expect(connectAs(url, alice, root).status(url), name).rejects.toThrow("rejected the certificate CN=alice");
  }
});
