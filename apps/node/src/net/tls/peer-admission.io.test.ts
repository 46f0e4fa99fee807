// @isolated: mocks node:fs/promises
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { stat } from "node:fs/promises";
import { type AddressInfo, type Socket, connect, createServer } from "node:net";
import { join } from "node:path";
import { connect as connectSecurely } from "node:tls";
import { http2Transport } from "@quorate/client/local";
import { pino } from "pino";
import { expect, it, onTestFinished, vi } from "vitest";
import { Certificates } from "./certificates.ts";
import { createPeerEncrypter, proxyEncryption } from "./dial.ts";
import { terminateTls } from "./client-verification.ts";
import { type CertificateRequest, createTestPki, revoke } from "./pki.test-support.ts";
import type { PeerAdmissionSettings } from "./settings.ts";

vi.mock("node:fs/promises", { spy: true });

async function createPeers() {
  const { issue, folder } = createTestPki();
  const [ca, crlFile] = [await issue("ca", { subject: "CN=ca", isCa: true }), join(folder, "crl")];
  writeFileSync(crlFile, await revoke(ca));
  const start = async (
    name: string,
    peerAdmission: PeerAdmissionSettings = {},
    request: Partial<CertificateRequest> = {},
  ) => {
    const [own, log] = [
      await issue(name, { subject: `CN=${name}`, issuer: ca, ...request }),
      pino({ level: "silent" }),
    ];
    const side = { ...own, trustedCaFile: ca.certFile, certAuth: true, auto: false, allowedNames: undefined };
    const settings = { clients: side, peers: side, minVersion: "TLSv1.2", peersOnly: true, peerAdmission } as const;
    const certificates = new Certificates(settings, undefined, log);
    const accepted: Socket[] = [];
    const greet = (socket: Socket): void => {
      accepted.push(socket);
      socket.resume().write("hello");
    };
    const server = createServer(terminateTls(certificates, log, greet));
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void server.close());
    /** Resolves with undefined if either end rejects the other. */
    const dial = ({ port }: { readonly port: number }, localAddress = "127.0.0.1") => {
      const socket = connect({ host: "127.0.0.1", port, localAddress });
      onTestFinished(() => void socket.destroy());
      return createPeerEncrypter(certificates)(socket, { host: "127.0.0.1", port, secure: true }).catch(
        () => undefined,
      );
    };
    return {
      own,
      certificates,
      admission: certificates.admission!,
      port: (server.address() as AddressInfo).port,
      accepted,
      dial,
    };
  };
  return { ca, crlFile, issue, start };
}

it("closes and refuses the connections of a revoked peer in both directions", async () => {
  const { ca, crlFile, start } = await createPeers();
  const [a, b, c] = [await start("a", { crlFile }), await start("b"), await start("c")];
  for (const caller of [b, c]) await caller.dial(a);
  const sockets = [...a.accepted, await a.dial(b), await a.dial(c)];
  writeFileSync(crlFile, await revoke(ca, b.own));
  await a.admission.refresh();
  expect(sockets.map((socket) => socket?.destroyed)).toEqual([true, false, true, false]);
  writeFileSync(crlFile, "");
  expect([await b.dial(a), await a.dial(b)].map(Boolean)).toEqual([false, false]);
  expect(a.admission.findings()).toMatchObject([{ found: expect.stringContaining("cannot be read") }]);
  writeFileSync(crlFile, await revoke(ca, a.own));
  expect(await b.dial(a)).toBeDefined();
  expect(a.admission.findings()).toMatchObject([{ found: expect.stringContaining("CN=a is revoked") }]);
});

it("relays no call to a revoked peer", async () => {
  const { ca, crlFile, start } = await createPeers();
  const b = await start("b");
  writeFileSync(crlFile, await revoke(ca, b.own));
  const a = await start("a", { crlFile });
  const check = vi.spyOn(a.admission, "track");
  const attempt = http2Transport(proxyEncryption(a.certificates)).connect(`https://127.0.0.1:${b.port}`);
  expect(await attempt.ready).toBeUndefined();
  expect(check).toHaveReturnedWith(expect.stringContaining("CN=b is revoked"));
});

it("refuses a peer whose revoked intermediate CA is only in the CA file", async () => {
  const { ca, crlFile, issue, start } = await createPeers();
  const issuer = await issue("intermediate", { subject: "CN=intermediate", issuer: ca, isCa: true });
  writeFileSync(ca.certFile, ca.pem + issuer.pem);
  writeFileSync(crlFile, await revoke(ca, issuer));
  const [a, b] = [await start("a", { crlFile }), await start("b", { crlFile }, { issuer })];
  expect(await b.dial(a)).toBeUndefined();
  expect(b.admission.findings()).toMatchObject([{ found: expect.stringContaining("CN=intermediate is revoked") }]);
});

it.each([[["h2"]], [[]]])(
  "refuses a caller that sends a revoked intermediate CA, with ALPN %j",
  async (ALPNProtocols) => {
    const { ca, crlFile, issue, start } = await createPeers();
    const issuer = await issue("intermediate", { subject: "CN=intermediate", issuer: ca, isCa: true });
    const caller = await issue("caller", { subject: "CN=caller", issuer });
    const a = await start("a", { crlFile, addressCheck: "off" });
    const isAdmitted = () => {
      const credentials = { ca: ca.pem, cert: caller.pem + issuer.pem, key: readFileSync(caller.keyFile) };
      const socket = connectSecurely({ host: "127.0.0.1", port: a.port, ALPNProtocols, ...credentials });
      onTestFinished(() => void socket.destroy());
      return new Promise((resolve) =>
        socket
          .on("data", () => resolve(true))
          .on("error", () => undefined)
          .on("close", () => resolve(false)),
      );
    };
    expect(await isAdmitted()).toBe(true);
    writeFileSync(crlFile, await revoke(ca, issuer));
    expect(await isAdmitted()).toBe(false);
  },
);

it("applies the clients' list, unless it is missing or belongs to another CA of the same name", async () => {
  const { ca, crlFile: clientCrlFile, issue, start } = await createPeers();
  const [caller, other] = [await start("caller"), await issue("other", { subject: "CN=ca", isCa: true })];
  const admits = async (settings: PeerAdmissionSettings) => Boolean(await caller.dial(await start("a", settings)));
  writeFileSync(clientCrlFile, await revoke(ca, caller.own));
  expect(await admits({ clientCrlFile, clientCaFile: ca.certFile })).toBe(false);
  writeFileSync(clientCrlFile, await revoke(other, caller.own));
  expect(await admits({ clientCrlFile, clientCaFile: other.certFile })).toBe(true);
  expect(await admits({ clientCrlFile: `${clientCrlFile}.absent`, clientCaFile: `${ca.certFile}.absent` })).toBe(true);
});

it("admits a caller from another address only if its certificate was verified at a peer's URL", async () => {
  const { start } = await createPeers();
  const [a, strict] = [await start("a"), await start("strict", { addressCheck: "all" })];
  const [member, sameName] = [await start("member"), await start("other", {}, { subject: "CN=member" })];
  for (const node of [a, strict]) await node.dial(member);
  const results = [member.dial(a, "127.0.0.2"), sameName.dial(a, "127.0.0.2"), member.dial(strict, "127.0.0.2")];
  expect((await Promise.all(results)).map(Boolean)).toEqual([true, false, false]);
  expect(a.admission.findings()).toMatchObject([{ urgent: false, found: expect.stringContaining("is 127.0.0.2") }]);
});

it("uses the last list while the disk hangs, and queues no more work for it", async () => {
  const { ca, crlFile, start } = await createPeers();
  const [b, c] = [await start("b"), await start("c")];
  writeFileSync(crlFile, await revoke(ca, c.own));
  const a = await start("a", { crlFile });
  vi.mocked(stat)
    .mockClear()
    .mockReturnValueOnce(new Promise<never>(() => undefined));
  expect([await b.dial(a), await c.dial(a)].map(Boolean)).toEqual([true, false]);
  expect(stat).toHaveBeenCalledOnce();
});
