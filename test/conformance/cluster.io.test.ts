import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type OpenNode, type OpenOptions, open } from "@quorate/node";
import { afterAll, beforeAll } from "vitest";
import { writeCertificates } from "../../apps/node/src/net/tls/issuing.ts";
import { counter, valueBytesMax } from "./model.ts";
import { type Cluster, declareConformanceTests } from "./suite.ts";

// Every case on every interface, against three nodes with TLS.
// Requests go to one node, and another one prepares and checks the state.

const folder = mkdtempSync(join(tmpdir(), "quorate-conformance-"));
const caFile = join(folder, "ca.pem");
const nodes: OpenNode[] = [];
let cluster: Cluster;

async function start(name: string, options: OpenOptions = {}): Promise<OpenNode> {
  const anyPort = "https://127.0.0.1:0";
  const [certFile, keyFile] = [join(folder, `${name}.pem`), join(folder, `${name}.key`)];
  const tls = { certFile, keyFile, trustedCaFile: caFile };
  const common = { listen: anyPort, http: anyPort, machines: [counter], valueBytesMax, timeoutMs: 60_000, tls };
  const node = await open({ name, dir: join(folder, name), log: () => {}, ...common, ...options });
  nodes.push(node);
  return node;
}

beforeAll(async () => {
  await writeCertificates({
    folder,
    nodes: ["n1", "n2", "n3"].map((name) => ({ name, hosts: [] })),
    clients: [],
    days: 2,
  });
  const joining = { join: [(await start("n1")).url] };
  cluster = {
    node: await start("n2", joining),
    observer: await start("n3", joining),
    ca: readFileSync(caFile, "utf8"),
  };
});

afterAll(async () => {
  await Promise.all(nodes.map((node) => node.close()));
  rmSync(folder, { recursive: true });
});

declareConformanceTests(() => cluster);
