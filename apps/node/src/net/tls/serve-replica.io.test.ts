import { readFileSync } from "node:fs";
import { eventually, hangMs } from "@quorate/harness/wait";
import { createMemoryDisk, createMemoryStore } from "@quorate/replica/memory";
import { deadlineIn, serveReplica } from "@quorate/transport-grpc";
import { expect, it, onTestFinished } from "vitest";
import { type TestCertificate, createTestPki } from "./pki.test-support.ts";

it("serveReplica takes a node's certificate for a peer, but not a client's from the same CA", async () => {
  const { issue } = createTestPki();
  const ca = await issue("ca", { subject: "CN=ca", isCa: true });
  const refusals: string[] = [];
  const serve = async (node: string, { certFile, keyFile }: TestCertificate) => {
    const served = await serveReplica({
      node,
      address: "https://127.0.0.1:0",
      store: createMemoryStore(createMemoryDisk()),
      tls: { ca: readFileSync(ca.certFile), cert: readFileSync(certFile), key: readFileSync(keyFile) },
      onTransportEvent: (event) => void (event.kind === "refused" && refusals.push(event.reason)),
    });
    onTestFinished(() => served.close());
    return served;
  };
  const own = await issue("node", { subject: "CN=node", issuer: ca });
  const [target, peer] = [await serve("a", own), await serve("b", own)];
  expect(await peer.replica.probe(target.address, deadlineIn(hangMs))).toMatchObject({ node: "a" });
  const client = await serve("c", await issue("client", { subject: "CN=client", issuer: ca, usages: ["clientAuth"] }));
  void client.replica.probe(target.address, deadlineIn(hangMs)).catch(() => undefined);
  await eventually(() => expect(refusals.join()).toContain("lacks the extended key usage serverAuth"));
});
