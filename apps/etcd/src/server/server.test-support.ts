import { pino } from "pino";
import { MetricRegistry } from "@quorate/node/internal";
import { onTestFinished } from "vitest";
import type { Gateway } from "../gateway/api.ts";
import { type CertificateFiles, loadCertificates } from "./certificates.ts";
import { Server, type ServerOptions } from "./server.ts";

/** Serves a gateway until the test ends, with TLS if there are `files`. Resolves with the URL. */
export async function serveForTest(
  gateway: Gateway,
  options: Partial<ServerOptions> = {},
  files?: CertificateFiles,
): Promise<string> {
  const log = pino({ level: "silent" });
  const certificates = files ? loadCertificates(files, log) : () => ({});
  const server = new Server({ certificates, maxRequestBytes: 1_024, registry: new MetricRegistry(), log, ...options });
  onTestFinished(() => server.close(0));
  server.serve(gateway);
  return await server.clients.listen(`${files ? "https" : "http"}://127.0.0.1:0`);
}
