import { readFileSync } from "node:fs";
import { get } from "node:https";
import { type ConnectOptions, connect } from "@quorate/client";
import { freePort } from "@quorate/harness/ports";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { addAdministrator, createTestNodes } from "../../embedded/cluster.test-support.ts";
import { type TestCertificate, createTestPki } from "../../net/tls/pki.test-support.ts";

const refused = { reason: "UNAUTHENTICATED", outcome: "not-applied" };

async function createFiles() {
  const { issue } = createTestPki();
  const ca = await issue("ca", { subject: "CN=ca", isCa: true });
  const { certFile, keyFile } = await issue("node", { subject: "CN=node", issuer: ca });
  const user = await issue("user", { subject: "CN=user", issuer: ca });
  return { own: { certFile, keyFile }, tls: { certFile, keyFile, trustedCaFile: ca.certFile }, user };
}

function clientOf(url: string, { tls, ...options }: Partial<ConnectOptions> = {}) {
  const endpoints = [url.replace("0.0.0.0", "127.0.0.1")];
  const given = { tls: { insecureSkipVerify: true, ...tls }, ...options };
  const client = connect({ endpoints, discovery: false, timeoutMs: hangMs, ...given });
  onTestFinished(() => client.close());
  return client;
}

function statusOf(url: string, certificate?: TestCertificate, headers = {}): Promise<number | undefined> {
  const own = certificate && { cert: readFileSync(certificate.certFile), key: readFileSync(certificate.keyFile) };
  return new Promise((resolve, reject) => {
    const options = { rejectUnauthorized: false, agent: false, headers, ...own };
    get(url, options, (response) => resolve(response.resume().statusCode)).on("error", reject);
  });
}

it("a trusted CA requires a certificate at voters and standbys, except while authentication is enabled", async () => {
  const [{ tls, user }, { start }] = [await createFiles(), createTestNodes()];
  const http = "https://127.0.0.1:0";
  const voter = await start("n1", { tls, http });
  const standby = await start("s1", { tls, http, role: "standby", join: [voter.url] });
  await voter.put("secret", "value");
  const token = await addAdministrator(voter);
  for (const { url, httpUrl } of [voter, standby]) {
    for (const path of ["/v1/kv/secret", "/v1/watch?key=secret", "/metrics"])
      expect(await statusOf(httpUrl + path), path).toBe(401);
    expect(await statusOf(`${httpUrl}/livez`)).toBe(200);
    expect(await statusOf(`${httpUrl}/v1/kv/secret`, user)).toBe(200);
    await expect(clientOf(url).get("secret")).rejects.toMatchObject(refused);
    await expect(clientOf(url).auth.change({ addUser: "eve" })).rejects.toMatchObject(refused);
    await expect(clientOf(url, { token }).get("secret")).rejects.toMatchObject(refused);
    expect(await clientOf(url, { tls: { cert: user.certFile, key: user.keyFile } }).get("secret")).toBeDefined();
  }

  const administrator = clientOf(voter.url, { token });
  await administrator.auth.change({ enabled: true });
  expect(await administrator.get("secret")).toBeDefined();
  const headers = { authorization: `Bearer ${token}` };
  await eventually(async () => (await statusOf(`${standby.httpUrl}/v1/kv/secret`, undefined, headers)) === 200);

  await administrator.auth.change({ enabled: false });
  await expect(administrator.get("secret")).rejects.toMatchObject(refused);
  expect(await statusOf(`${standby.httpUrl}/v1/kv/secret`)).toBe(401);
});

it("a plaintext listener does not bypass the CA, unless the user opts out, which doctor reports", async () => {
  const [{ tls }, { start }] = [await createFiles(), createTestNodes()];
  const http = "http://127.0.0.1:0";
  const guarded = await start("n1", { tls, http });
  expect((await fetch(`${guarded.httpUrl}/v1/kv`)).status).toBe(401);
  await guarded.close();
  const open = await start("n1", { tls: { ...tls, clientCertAuth: false }, http });
  expect((await fetch(`${open.httpUrl}/v1/kv`)).status).toBe(200);
  const { security } = await clientOf(open.url).examine(open.url);
  expect(security).toContainEqual(expect.objectContaining({ check: "client access" }));
});

it("a non-loopback address without a CA needs `insecure` until authentication is enabled, and stays closed after it", async () => {
  const [{ own, tls }, { start }] = [await createFiles(), createTestNodes()];
  const exposed = async () => {
    const port = await freePort();
    const tls = { ...own, peerAutoTls: true };
    return { tls, listen: `https://0.0.0.0:${port}`, advertise: `https://127.0.0.1:${port}` };
  };
  const options = await exposed();
  await expect(start("n1", options)).rejects.toThrow("could read and write all data");
  await expect(start("n0", { tls: { ...tls, peerAutoTls: true } })).rejects.toThrow("connecting as a peer");
  await (await start("n1", { ...options, insecure: true })).close();
  await expect(start("n1", options)).rejects.toThrow("could read and write all data");
  const first = await start("n1", { ...options, insecure: true });
  const token = await addAdministrator(first);
  await first.auth.change({ enabled: true });
  await first.close();

  const n1 = await start("n1", options);
  const n2 = await start("n2", { ...(await exposed()), join: [n1.url], token });
  await clientOf(n2.url, { token }).put("secret", "value");
  await n1.auth.change({ enabled: false });
  await expect(clientOf(n2.url).get("secret")).rejects.toMatchObject(refused);
  await n2.put("secret", "the members still replicate");
  await clientOf(n2.url, { token }).auth.change({ enabled: true });
  expect(await clientOf(n1.url, { token }).get("secret")).toBeDefined();
});
