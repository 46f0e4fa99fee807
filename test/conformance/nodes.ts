import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { hangMs } from "@quorate/harness/wait";
import { type EmbeddedNode, type OpenOptions, open } from "@quorate/node";
import { afterAll } from "vitest";
import { writeCertificates } from "../../apps/node/src/net/tls/issuing.ts";
import { counter, valueBytesMax } from "./model.ts";

/** Starts nodes in this process. They are closed, and their folder is removed, after the enclosing suite. */
export function useNodes() {
  const folder = mkdtempSync(join(tmpdir(), "quorate-conformance-"));
  const nodes: EmbeddedNode[] = [];
  const trustedCaFile = join(folder, "ca.pem");
  let hasTls = false;
  afterAll(async () => {
    for (const node of nodes) await node.close();
    rmSync(folder, { recursive: true });
  });
  return {
    folder,
    /** Makes the nodes with these names use TLS, and resolves with the CA certificate. */
    enableTls: async (...names: readonly string[]): Promise<string> => {
      await writeCertificates({ folder, nodes: names.map((name) => ({ name, hosts: [] })), clients: [], days: 2 });
      hasTls = true;
      return readFileSync(trustedCaFile, "utf8");
    },
    start: async (name: string, options: OpenOptions = {}): Promise<EmbeddedNode> => {
      const [dir, anyPort] = [join(folder, name), `${hasTls ? "https" : "http"}://127.0.0.1:0`];
      const tls = { certFile: `${dir}.pem`, keyFile: `${dir}.key`, trustedCaFile, clientCertAuth: false };
      const common = { listen: anyPort, http: anyPort, machines: [counter], valueBytesMax, timeoutMs: hangMs };
      const node = await open({ name, dir, log: () => {}, ...common, ...(hasTls && { tls }), ...options });
      nodes.unshift(node);
      return node;
    },
  };
}
