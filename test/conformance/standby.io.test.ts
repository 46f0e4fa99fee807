import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type OpenNode, type OpenOptions, open } from "@quorate/node";
import { afterAll, beforeAll } from "vitest";
import { writeCertificates } from "../../apps/node/src/net/tls/issuing.ts";
import { counter, valueBytesMax } from "./model.ts";
import { type Cluster, declareConformanceTests } from "./suite.ts";

// Runs every case on every interface of a standby. Its node certificate has all permissions, and its clients must not
// inherit them.

const folder = mkdtempSync(join(tmpdir(), "quorate-conformance-"));
const caFile = join(folder, "ca.pem");
const nodes: OpenNode[] = [];
let cluster: Cluster;

async function start(name: string, options: OpenOptions = {}): Promise<OpenNode> {
  const anyPort = "https://127.0.0.1:0";
  const tls = { certFile: join(folder, `${name}.pem`), keyFile: join(folder, `${name}.key`), trustedCaFile: caFile };
  const common = { listen: anyPort, http: anyPort, machines: [counter], valueBytesMax, timeoutMs: 60_000, tls };
  const node = await open({ name, dir: join(folder, name), log: () => {}, ...common, ...options });
  nodes.unshift(node);
  return node;
}

beforeAll(async () => {
  await writeCertificates({ folder, nodes: ["n1", "s1"].map((name) => ({ name, hosts: [] })), clients: [], days: 2 });
  const observer = await start("n1");
  const node = await start("s1", { join: [observer.url], role: "standby" });
  cluster = { node, observer, ca: readFileSync(caFile, "utf8") };
});

afterAll(async () => {
  for (const node of nodes) await node.close();
  rmSync(folder, { recursive: true });
});

declareConformanceTests(() => cluster);
