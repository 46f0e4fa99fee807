import { promisify } from "node:util";
import { type Server, ServerCredentials, type ServerDuplexStream, type ServerOptions } from "@grpc/grpc-js";
import { exchangeMethod } from "@quorate/protos/contract";
import type { Services } from "@quorate/services/internal";
import { onTestFinished } from "vitest";
import { ConnectionLimiter } from "../net/connection-limiter.ts";
import type { Certificates } from "../net/tls/certificates.ts";
import { createGrpcServer } from "./server.ts";

/** Serves a node over gRPC on a free port until the test ends. By default, it ends every peer stream at once. */
export async function startGrpcServer(
  node: Services,
  certificates?: Certificates,
  clients = 1_000,
  options: ServerOptions = {},
  onPeerStream = (call: ServerDuplexStream<Buffer, Buffer>): void => void call.end(),
) {
  const peer = {
    definition: { Exchange: exchangeMethod },
    implementation: { Exchange: onPeerStream },
  };
  const limiter = new ConnectionLimiter({ clients, spare: 2 }, node.log);
  const server = createGrpcServer(node, peer, limiter, options, certificates);
  onTestFinished(() => server.stop(500));
  return { limiter, port: await server.listen({ host: "127.0.0.1", port: 0 }) };
}

/** Binds a bare grpc-js server to a free loopback port. */
export function bindFreePort(server: Server): Promise<number> {
  return promisify(server.bindAsync.bind(server))("127.0.0.1:0", ServerCredentials.createInsecure());
}
