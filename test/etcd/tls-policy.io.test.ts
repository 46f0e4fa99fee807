// @isolated: mocks node:fs/promises
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { stat } from "node:fs/promises";
import https from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { connect } from "node:tls";
import { eventually } from "@quorate/harness/wait";
import { expect, it, onTestFinished, vi } from "vitest";
import type { CallContext, Gateway } from "../../apps/etcd/src/gateway/api.ts";
import { loadCertificates } from "../../apps/etcd/src/server/certificates.ts";
import { serveForTest } from "../../apps/etcd/src/server/server.test-support.ts";
import type { ServerOptions } from "../../apps/etcd/src/server/server.ts";
import { parseTlsPolicy } from "../../apps/etcd/src/server/tls-policy.ts";
import { createTestPki, revoke } from "../../apps/node/src/net/tls/pki.test-support.ts";

vi.mock("node:fs/promises", { spy: true });

const authenticate = async (_: unknown, { credentials }: CallContext) => ({
  token: credentials?.commonName ?? "anonymous",
});
const gateway = { calls: { authenticate }, streamingCalls: {}, onLeaderLost() {} } as unknown as Gateway;

/** `call` resolves with the name that the gateway sees, or with "rejected". */
async function start(options: Partial<ServerOptions>) {
  const { issue, folder } = createTestPki();
  const ca = await issue("ca", { subject: "CN=ca", isCa: true });
  const server = await issue("server", { subject: "CN=server", issuer: ca });
  const client = await issue("alice", { subject: "CN=alice", issuer: ca });
  const files = { cert: server.certFile, key: server.keyFile, ca: ca.certFile, crl: join(folder, "crl") };
  writeFileSync(files.crl, await revoke(ca));
  const url = await serveForTest(gateway, options, files);
  const own = {
    method: "POST",
    agent: new https.Agent(),
    ca: ca.pem,
    cert: client.pem,
    key: readFileSync(client.keyFile),
  };
  const call = (tls: https.RequestOptions = {}): Promise<string> =>
    once(https.request(`${url}/v3/auth/authenticate`, { ...own, ...tls }).end(), "response").then(
      async ([response]) => JSON.parse(await text(response)).token,
      () => "rejected",
    );
  return { ca, issue, client, files, url, call };
}

it("takes a user's name from a certificate only if it is told to", async () => {
  expect(await (await start({})).call()).toBe("anonymous");
  expect(await (await start({ trustsCommonNames: true })).call()).toBe("alice");
});

const tls12 = (ciphers?: string) => ({ maxVersion: "TLSv1.2", ciphers }) as const;
const chacha = { cipherSuites: ["TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256", "TLS_RSA_WITH_AES_128_CBC_SHA"] };

it.each([
  [{ tlsMinVersion: "TLS1.3" }, {}, tls12()],
  [{ tlsMaxVersion: "TLS1.2" }, {}, { minVersion: "TLSv1.3" } as const],
  [chacha, tls12("ECDHE-ECDSA-CHACHA20-POLY1305"), tls12("ECDHE-ECDSA-AES128-GCM-SHA256")],
  [{ cipherSuites: ["TLS_AES_128_GCM_SHA256"] }, {}, tls12()],
])("enforces %j", async (flags, allowed, forbidden) => {
  const { call } = await start({ tlsPolicy: parseTlsPolicy(flags) });
  expect([await call(allowed), await call(forbidden)]).toEqual(["anonymous", "rejected"]);
});

it.each([
  [["other", "127.0.0.1"], "anonymous"],
  [["alice", "127.0.0.2"], "rejected"],
])("matches the allowed hosts %j against the alternative names only", async (clientCertAllowedHostname, result) => {
  const { call } = await start({ tlsPolicy: parseTlsPolicy({ clientCertAllowedHostname }) });
  expect(await call()).toBe(result);
});

it("rejects a client once it is revoked, even if it resumes a session or the list becomes unreadable", async () => {
  const { ca, client, files, call } = await start({});
  expect(await call()).toBe("anonymous");
  const list = (await revoke(ca, client)).toString("base64");
  writeFileSync(files.crl, `-----BEGIN X509 CRL-----\n${list}\n-----END X509 CRL-----\n`);
  expect(await call()).toBe("rejected");
  writeFileSync(files.crl, "");
  expect(await call()).toBe("rejected");
  await expect(serveForTest(gateway, {}, files)).rejects.toThrow(/--client-crl-file .* cannot be read/);
});

it("applies an expired list, and admits the clients that it does not name or whose CA has none", async () => {
  const { ca, issue, client, files, call } = await start({});
  const expired = { ...ca, nextUpdate: new Date(Date.now() - 1_000) };
  writeFileSync(files.crl, await revoke(expired));
  expect(await call()).toBe("anonymous");
  writeFileSync(files.crl, await revoke(expired, client));
  expect(await call()).toBe("rejected");
  writeFileSync(files.crl, await revoke(await issue("other", { subject: "CN=other", isCa: true }), client));
  expect(await call()).toBe("anonymous");
});

it.each(["TLSv1.2", "TLSv1.3"] as const)(
  "rejects the clients of a revoked CA on each attempt with %s",
  async (maxVersion) => {
    const { ca, issue, files, url, call } = await start({});
    const issuer = await issue("issuer", { subject: "CN=issuer", isCa: true, issuer: ca });
    const bob = await issue("bob", { subject: "CN=bob", issuer, chain: [issuer] });
    const own = { cert: readFileSync(bob.certFile), key: readFileSync(bob.keyFile), maxVersion };
    expect(await call(own)).toBe("anonymous");
    writeFileSync(files.crl, await revoke(ca, issuer));
    // An agent forgets the session of a failed connection.
    const socket = connect({ ...own, ca: ca.pem, host: "127.0.0.1", port: Number(new URL(url).port) });
    let session: Buffer | undefined;
    socket
      .on("session", (latest) => (session = latest))
      .on("error", () => undefined)
      .resume();
    socket.on("secureConnect", () => socket.write("GET /version HTTP/1.0\r\n\r\n"));
    await new Promise((resolve) => socket.once("close", resolve));
    expect(await call({ ...own, ...(session && { session }) })).toBe("rejected");
  },
);

it.each([2030, 2060])("warns once when a list expires in %i, and at the next start", async (year) => {
  const { ca, files } = await start({});
  const nextUpdate = new Date(Date.UTC(year, 1, 3, 4, 5, 6));
  writeFileSync(files.crl, await revoke({ ...ca, nextUpdate }));
  const now = vi.spyOn(Date, "now").mockReturnValue(nextUpdate.getTime());
  onTestFinished(() => now.mockRestore());
  const warn = vi.fn<(message: string) => void>();
  const certificates = loadCertificates(files, { warn } as never);
  expect(warn).not.toHaveBeenCalled();
  now.mockReturnValue(nextUpdate.getTime() + 1);
  certificates();
  certificates();
  loadCertificates(files, { warn } as never);
  const warning = [expect.stringContaining(`expired at ${year}-02-03T04:05:06.000Z`)];
  expect(warn.mock.calls).toEqual([warning, warning]);
});

it.each([
  [{ tlsMinVersion: "TLS1.1" }, "must be TLS1.2 or TLS1.3, got TLS1.1"],
  [{ tlsMinVersion: "TLS1.3", tlsMaxVersion: "TLS1.2" }, "must not exceed"],
  [{ tlsMinVersion: "TLS1.3", ...chacha }, "applies only to TLS 1.2"],
  [{ cipherSuites: ["TLS_RSA_WITH_RC4_128_SHA"] }, "got TLS_RSA_WITH_RC4_128_SHA"],
])("refuses %j", (flags, message) => expect(() => parseTlsPolicy(flags)).toThrow(message));

it("completes handshakes while the disk hangs, without queueing more work for it, and reloads afterwards", async () => {
  const { ca, client, files, call } = await start({});
  const hang = Promise.withResolvers<never>();
  vi.mocked(stat).mockReturnValue(hang.promise);
  expect(await call()).toBe("anonymous");
  vi.mocked(stat).mockClear();
  expect(await call()).toBe("anonymous");
  expect(stat).not.toHaveBeenCalled();
  vi.mocked(stat).mockReset();
  writeFileSync(files.crl, await revoke(ca, client));
  hang.reject(new Error("EIO"));
  await eventually(async () => expect(await call()).toBe("rejected"));
});
