import { join } from "node:path";
import { type Client, connect } from "@quorate/client";
import { createTempDirectory } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type NodeProcess, startWithFlags } from "../../start/process.test-support.ts";
import { writeCertificates } from "./issuing.ts";

const { path: folder, remove } = createTempDirectory("joining-node");
const nodes: NodeProcess[] = [];
let client: Client;

function tlsFlags(name: string, issuer = "own", trusted = "own"): readonly string[] {
  const fileOf = (extension: string) => join(folder, issuer, `${name}.${extension}`);
  return [
    "--cert-file",
    fileOf("pem"),
    "--key-file",
    fileOf("key"),
    "--trusted-ca-file",
    join(folder, trusted, "ca.pem"),
  ];
}

async function start(name: string, ...flags: readonly string[]): Promise<string> {
  const url = `${flags.includes("--cert-file") ? "https" : "http"}://127.0.0.1:0`;
  const listen = ["--listen-url", url, "--listen-http-url", url];
  const node = startWithFlags(["--name", name, "--data-dir", join(folder, name), ...listen, ...flags]);
  nodes.push(node);
  return (await node.ready()).grpcUrl;
}

beforeAll(async () => {
  const certificates = { nodes: ["listed", "unlisted"].map((name) => ({ name, hosts: [] })), clients: [], days: 2 };
  for (const ca of ["own", "other"]) await writeCertificates({ folder: join(folder, ca), ...certificates });
  const url = await start(
    "n1",
    "--form",
    ...tlsFlags("listed"),
    "--peer-cert-allowed-cn",
    "listed",
    "--client-cert-auth=false",
  );
  client = connect({ endpoints: [url], tls: { ca: join(folder, "own", "ca.pem") }, timeoutMs: hangMs });
  await client.put("key", "secret");
});

afterAll(async () => {
  client.close();
  for (const node of nodes) node.child.kill("SIGKILL");
  await Promise.all(nodes.map((node) => node.ended()));
  remove();
});

it.each([
  ["no TLS", "plain", [], /unencrypted/],
  ["a certificate from another CA", "foreign", tlsFlags("listed", "other"), /certificate/],
  ["another trusted CA", "distrustful", tlsFlags("listed", "own", "other"), /certificate/],
  ["a certificate that the members do not accept", "unlisted", tlsFlags("unlisted"), /cannot reach n1.*certificate/],
])("a node with %s is rejected with the cause, before the change starts", async (_, name, flags, cause) => {
  const url = await start(name, "--wait-to-join", ...flags);
  const { epoch } = await client.members();
  await expect(client.addMember(name, url)).rejects.toThrow(cause);
  expect((await client.members()).epoch).toBe(epoch);
});

it("a node with the cluster's TLS settings is added", async () => {
  await client.addMember("n2", await start("n2", "--wait-to-join", ...tlsFlags("listed")));
  expect((await client.members()).members.map(({ name }) => name)).toEqual(["n1", "n2"]);
});
