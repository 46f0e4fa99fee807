import { type Transport, http2Transport } from "@quorate/client/local";
import { RpcServer, inProcessConnection } from "@quorate/services/internal";
import { localClientEncryption } from "../net/tls/dial.ts";
import type { NodeComponents } from "../start/compose.ts";

/** Serves calls to `ownUrls` in process. Only a call that names another node, such as `status(url)`, opens a socket. */
export function createEmbeddedTransport(
  { node, certificates, grpc }: NodeComponents,
  ownUrls: readonly string[],
): Transport {
  const network = http2Transport(localClientEncryption(certificates, node));
  const server = new RpcServer(node);
  // The member token identifies the node in the audit log, and is valid on this node immediately.
  const getAuthorization = (): string | undefined => node.access.pass && `Bearer ${node.access.pass}`;
  return {
    connect(url) {
      if (!ownUrls.includes(url)) return network.connect(url);
      const connection = inProcessConnection(server, {
        authorization: getAuthorization,
        isEmbedder: true,
        isServing: () => grpc.isServing(),
      });
      return { ready: Promise.resolve(connection), cancel: () => {} };
    },
    diagnose: (urls) => network.diagnose(urls.filter((url) => !ownUrls.includes(url))),
  };
}
