import { connect } from "@quorate/client";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { createTestPki } from "../net/tls/pki.test-support.ts";
import { createTestNodes } from "./cluster.test-support.ts";

it("admits a client's certificate by default, and only a peer's with `peersOnly`", async () => {
  const [{ issue }, { start, logOf }] = [createTestPki(), createTestNodes()];
  const ca = await issue("ca", { subject: "CN=ca", isCa: true });
  const peer = await issue("peer", { subject: "CN=peer", issuer: ca });
  const otherName = await issue("other", { subject: "CN=other", issuer: ca });
  const clientOnly = await issue("client", { subject: "CN=peer", issuer: ca, usages: ["clientAuth"] });
  const { certFile, keyFile } = peer;
  const tls = { certFile, keyFile, trustedCaFile: ca.certFile, clientCertAuth: true, peerCertAllowedCn: ["peer"] };
  const write = (url: string, { certFile: cert, keyFile: key }: typeof peer) => {
    const client = connect({ endpoints: [url], tls: { ca: ca.certFile, cert, key }, timeoutMs: hangMs });
    onTestFinished(() => client.close());
    return client.put("a", "1");
  };

  const ordinary = await start("ordinary", { tls });
  for (const [name, caller] of Object.entries({ otherName, clientOnly })) {
    await write(ordinary.url, caller);
    const node = await start(name, { tls, peersOnly: true });
    // The client retries until it is closed.
    write(node.url, caller).catch(() => undefined);
    await eventually(() => expect(logOf(name)).toMatch(/rejected/));
    expect(await write(node.url, peer)).toMatchObject({ created: true });
  }
});
