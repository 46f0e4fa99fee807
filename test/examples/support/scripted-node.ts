import { promisify } from "node:util";
import { Metadata, Server, ServerCredentials, status, type UntypedServiceImplementation } from "@grpc/grpc-js";
import { encodeErrorDetails, services } from "@quorate/protos";
import { onTestFinished } from "vitest";

type Service = "Cluster" | "KV" | "Lease" | "Lock" | "Maintenance" | "Session" | "Watch";

/** Serves the given handlers until the test ends, for answers that a real node gives only by chance. Returns the URL. */
export async function startScriptedNode(
  handlers: Partial<Record<Service, UntypedServiceImplementation>>,
): Promise<string> {
  const server = new Server();
  const view = { header: { clusterId: "scripted", epoch: 1 } };
  const Cluster: UntypedServiceImplementation = {
    MemberList: (_: unknown, reply: (error: null, response: object) => void) => reply(null, view),
    MemberWatch: () => undefined,
    ...handlers.Cluster,
  };
  for (const [name, methods] of Object.entries({ ...handlers, Cluster }))
    server.addService(services[name as Service], methods);
  const port = await promisify(server.bindAsync.bind(server))("127.0.0.1:0", ServerCredentials.createInsecure());
  onTestFinished(() => server.forceShutdown());
  return `http://127.0.0.1:${port}`;
}

/** An error as a node sends it. */
export function nodeError(code: status, reason: string, outcome: string, facts: Record<string, string> = {}) {
  const metadata = new Metadata();
  metadata.set("quorate-reason", reason);
  metadata.set("quorate-outcome", outcome);
  if (facts["retryAfterMs"] !== undefined) metadata.set("grpc-retry-pushback-ms", facts["retryAfterMs"]);
  metadata.set("grpc-status-details-bin", encodeErrorDetails({ code, message: reason, reason, metadata: facts }));
  return { code, details: reason, metadata };
}

/** An error as gRPC reports a connection that broke during the call. */
export const brokenConnection = { code: status.UNAVAILABLE, details: "connection reset" };
