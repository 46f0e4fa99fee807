import { expect, it, onTestFinished } from "vitest";
import { type Encryption, readCredentials, secure } from "@quorate/client/tls";
import { Client, Metadata, status } from "@grpc/grpc-js";
import { exchangeMethod } from "@quorate/protos/contract";
import type { Encrypt } from "@quorate/transport-grpc";
import { PeerCredentials, placeOf, targetOf } from "@quorate/transport-grpc/internal";
import { addAdministrator, createTestNodes } from "../../embedded/cluster.test-support.ts";
import { PeerClient } from "../../start/joining/peer-client.ts";
import { peerServerName } from "./names.ts";
import { type TestCertificate, createTestPki } from "./pki.test-support.ts";

/** Returns the TLS settings that connect as a peer with this certificate. */
function encryptionOfPeer({ certFile, keyFile }: TestCertificate, ca: TestCertificate): Encryption {
  const credentials = readCredentials({ ca: ca.certFile, cert: certFile, key: keyFile });
  return { isGiven: true, serverName: peerServerName, current: () => credentials };
}

/**
 * Opens a peer stream without a handshake message and returns its status. FAILED_PRECONDITION means that the caller
 * passed authentication.
 */
function probePeerService(url: string, encryption: Encryption): Promise<status> {
  const encrypt: Encrypt = (socket, { host, port }) =>
    secure({ host, port, socket, serverName: encryption.serverName }, encryption.current()).ready;
  const client = new Client(targetOf(url), new PeerCredentials(placeOf(url), encrypt));
  onTestFinished(() => client.close());
  const { path, requestSerialize, responseDeserialize } = exchangeMethod;
  const stream = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, new Metadata());
  stream.on("error", () => undefined).resume();
  return new Promise((resolve) => stream.on("status", ({ code }) => resolve(code)));
}

it("the certificate of a restricted or deleted user is not accepted as a node's certificate", async () => {
  const { issue } = createTestPki();
  const { start } = createTestNodes();
  const ca = await issue("ca", { subject: "CN=ca", isCa: true });
  const issueTlsFiles = async (name: string) => {
    const { certFile, keyFile } = await issue(name, { subject: `CN=${name}.example`, issuer: ca });
    return { certFile, keyFile, trustedCaFile: ca.certFile };
  };
  const n1 = await start("n1", { tls: await issueTlsFiles("n1") });
  await addAdministrator(n1);
  for (const addUser of ["eve", "gone"]) await n1.auth.change({ addUser });
  await n1.auth.change({ deleteUser: "gone" });
  await n1.auth.change({ enabled: true });

  const reasons = { "CN=eve": "PERMISSION_DENIED", "CN=gone": "UNAUTHENTICATED", "CN=n9, CN=eve": "UNAUTHENTICATED" };
  for (const [subject, reason] of Object.entries(reasons)) {
    const encryption = encryptionOfPeer(await issue("user", { subject, issuer: ca }), ca);
    const peer = new PeerClient(n1.url, { signal: new AbortController().signal, encryptionFor: () => encryption });
    await expect(
      peer.addMember("n9", "https://127.0.0.1:1", () => undefined),
      subject,
    ).rejects.toMatchObject({ reason });
    expect(await probePeerService(n1.url, encryption), subject).toBe(status.UNAUTHENTICATED);
  }
  const node = encryptionOfPeer(await issue("n9", { subject: "CN=n9", issuer: ca }), ca);
  expect(await probePeerService(n1.url, node)).toBe(status.FAILED_PRECONDITION);

  // Adding a user with the common name of a member's certificate does not lock that member out.
  const tls = await issueTlsFiles("n2");
  const n2 = await start("n2", { tls, join: [n1.url] });
  for (const addUser of ["n1.example", "n2.example"]) await n1.auth.change({ addUser });
  await n2.close();
  await (await (await start("n2", { tls })).lock("job")).release();
});
