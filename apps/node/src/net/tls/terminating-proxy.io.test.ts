import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { type AddressInfo, connect as connectTcp } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createServer } from "node:tls";
import { connect } from "@quorate/client";
import { hangMs } from "@quorate/harness/wait";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { expect, it, onTestFinished } from "vitest";
import { startGrpcServer } from "../../grpc/server.test-support.ts";
import { writeCertificates } from "./issuing.ts";

it("the client works through a proxy that ends TLS and, like HAProxy, sends nothing before the client does", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-proxy-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  await writeCertificates({ folder, nodes: [{ name: "proxy", hosts: [] }], clients: [], days: 2 });
  const [ca, cert, key] = ["ca.pem", "proxy.pem", "proxy.key"].map((name) => readFileSync(join(folder, name), "utf8"));
  const { port } = await startGrpcServer(memoryNode(new MemoryReplica()));
  const proxy = createServer({ cert, key, ALPNProtocols: ["h2"] }, (socket) => {
    socket.on("error", () => {});
    socket.once("readable", () => socket.pipe(connectTcp(port, "127.0.0.1").on("error", () => {})).pipe(socket));
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  const endpoints = [`https://127.0.0.1:${(proxy.address() as AddressInfo).port}`];
  const client = connect({ endpoints, tls: { ca }, discovery: false, timeoutMs: hangMs });
  onTestFinished(() => {
    client.close();
    proxy.close();
  });
  expect(await client.put("k", "v")).toMatchObject({ version: 1 });
});
