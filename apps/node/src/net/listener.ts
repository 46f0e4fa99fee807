import { once } from "node:events";
import { type AddressInfo, type Server, type Socket, createServer } from "node:net";
import type { NodeUrl } from "@quorate/services/base/url";
import { listenEverywhere } from "./listen-all.ts";

/**
 * What a server listens with. In a worker of `node:cluster` the port is this process's own: by default all workers share
 * one, and a connection to this node would end up at another one's.
 */
export function boundTo(host: string, port: number): { host: string; port: number; exclusive: true } {
  return { host, port, exclusive: true };
}

/** Takes connections at every address of a URL and hands them on. */
export class Listener {
  readonly #servers: Server[] = [];
  readonly #take: (socket: Socket) => void;
  readonly #allowHalfOpen: boolean;

  /** `allowHalfOpen` is for protocols whose callers may close their side before they have read the answer. */
  constructor(take: (socket: Socket) => void, { allowHalfOpen }: { readonly allowHalfOpen: boolean }) {
    this.#take = take;
    this.#allowHalfOpen = allowHalfOpen;
  }

  /** Resolves with the port; rejects with what the operating system said. */
  async listen(url: NodeUrl): Promise<number> {
    return await listenEverywhere(url, (address, port) => this.listenAt(address, port));
  }

  /** The same for one address. */
  async listenAt(address: string, port: number): Promise<number> {
    const server = createServer({ allowHalfOpen: this.#allowHalfOpen, noDelay: true }, this.#take);
    this.#servers.push(server);
    server.listen(boundTo(address, port));
    await once(server, "listening");
    return (server.address() as AddressInfo).port;
  }

  /** Takes no further connection; those that were handed on are not its own. */
  close(): void {
    for (const server of this.#servers) server.close();
  }
}
