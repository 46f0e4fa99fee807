import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "@quorate/client";
import { eventually } from "@quorate/harness/wait";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type NodeProcess, startWithFlags } from "../../start/process.test-support.ts";
import { writeCertificates } from "./issuing.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-changeover-"));
const pathOf = (name: string): string => join(folder, name);
const nodes: NodeProcess[] = [];

beforeAll(() => writeCertificates({ folder, nodes: [{ name: "node", hosts: [] }], clients: ["alice"], days: 2 }));
afterAll(async () => {
  for (const node of nodes) node.child.kill("SIGKILL");
  await Promise.all(nodes.map((node) => node.ended()));
  rmSync(folder, { recursive: true });
});

async function start(name: string, url: string, ...flags: readonly string[]): Promise<NodeProcess> {
  const http = `${url.slice(0, url.indexOf(":"))}://127.0.0.1:0`;
  const node = startWithFlags([
    "--name",
    name,
    "--data-dir",
    pathOf(name),
    "--listen-url",
    url,
    "--listen-http-url",
    http,
    ...flags,
  ]);
  nodes.push(node);
  await node.ready();
  return node;
}

it("a plaintext cluster migrates to mutual TLS with a rolling restart and stays available", async () => {
  const first = await start("n1", "http://127.0.0.1:0", "--form");
  const { grpcUrl: one } = await first.ready();
  const second = await start("n2", "http://127.0.0.1:0", "--join", one);
  const { grpcUrl: two } = await second.ready();
  const tls = { ca: pathOf("ca.pem"), cert: pathOf("alice.pem"), key: pathOf("alice.key") };
  const client = connect({ endpoints: [one, two], tls, timeoutMs: 30_000 });
  const files = [
    "--cert-file",
    pathOf("node.pem"),
    "--key-file",
    pathOf("node.key"),
    "--trusted-ca-file",
    pathOf("ca.pem"),
  ];
  const secure = [one, two].map((url) => url.replace("http:", "https:"));
  try {
    await client.put("key", "plain");
    for (const [index, node] of [first, second].entries()) {
      node.child.kill("SIGTERM");
      await node.ended();
      await start(`n${index + 1}`, secure[index] ?? "", ...files, "--client-cert-auth");
      await client.put("key", `with ${index + 1}`);
    }
    const listPeerUrls = async (): Promise<readonly string[]> =>
      (await client.members()).members.map(({ peerUrl }) => peerUrl);
    await eventually(async () => expect(await listPeerUrls()).toEqual(secure));
    expect(String(Buffer.from((await client.get("key"))?.value ?? []))).toBe("with 2");
    const anonymous = connect({ endpoints: secure, tls: { ca: tls.ca }, timeoutMs: 1_000 });
    await expect(anonymous.get("key")).rejects.toMatchObject({ reason: "UNREACHABLE" });
    anonymous.close();
  } finally {
    client.close();
  }
});
