import { once } from "node:events";
import { type AddressInfo, type Server, type Socket, createServer } from "node:net";
import { listenOnAllAddresses } from "@quorate/client/listen";
import type { NodeUrl } from "@quorate/services/values";

/**
 * Listen options. The port is exclusive, because `node:cluster` workers share ports by default, and a connection to
 * this node would reach another worker's node.
 */
export function exclusiveListenOptions(host: string, port: number): { host: string; port: number; exclusive: true } {
  return { host, port, exclusive: true };
}

/** Accepts connections on every address of a URL and passes them to a handler. */
export class Listener {
  readonly #servers: Server[] = [];
  readonly #onConnection: (socket: Socket) => void;
  readonly #allowHalfOpen: boolean;

  /** `allowHalfOpen` is for protocols whose clients may close their side before reading the response. */
  constructor(onConnection: (socket: Socket) => void, { allowHalfOpen }: { readonly allowHalfOpen: boolean }) {
    this.#onConnection = onConnection;
    this.#allowHalfOpen = allowHalfOpen;
  }

  /** Resolves with the port, or rejects with the system's error. */
  async listen(url: NodeUrl): Promise<number> {
    return await listenOnAllAddresses(url, (address, port) => this.listenAt(address, port));
  }

  /** Like {@link listen}, for one address. */
  async listenAt(address: string, port: number): Promise<number> {
    const server = createServer({ allowHalfOpen: this.#allowHalfOpen, noDelay: true }, this.#onConnection);
    this.#servers.push(server);
    server.listen(exclusiveListenOptions(address, port));
    await once(server, "listening");
    return (server.address() as AddressInfo).port;
  }

  /** Stops accepting connections; accepted ones stay open. */
  close(): void {
    for (const server of this.#servers) server.close();
  }
}
