import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { CallCredentials, ChannelCredentials } from "@grpc/grpc-js";
import type { Place } from "./target.ts";

type SecureConnector = ReturnType<ChannelCredentials["_createSecureConnector"]>;

/** Makes a connection one that is encrypted, and rejects if somebody else is there than whom the address names. */
export type Encrypt = (socket: Socket, place: Place) => Promise<TLSSocket>;

/**
 * Credentials of a connection that can be broken, encrypted where the address asks for it. A channel that is closed while it waits for
 * the first word of the other end keeps its socket for ever, so that each attempt to reach a paused process
 * would leave one behind.
 */
export class PeerCredentials extends ChannelCredentials {
  readonly #sockets = new Set<Socket>();
  readonly #place: Place;
  readonly #encrypt: Encrypt | undefined;
  #isBroken = false;

  constructor(place: Place, encrypt: Encrypt | undefined) {
    super();
    this.#place = place;
    this.#encrypt = encrypt;
  }

  /** Whether the other end has taken a connection. */
  get hasConnected(): boolean {
    return this.#sockets.size > 0;
  }

  /** Destroys the sockets of the channel, those still being connected included. */
  breakConnections(): void {
    this.#isBroken = true;
    for (const socket of this.#sockets) socket.destroy();
  }

  override compose(): ChannelCredentials {
    throw new Error("peer connections do not support call credentials");
  }

  override _isSecure(): boolean {
    return this.#place.secure;
  }

  override _equals(other: ChannelCredentials): boolean {
    return other === this;
  }

  override _createSecureConnector(): SecureConnector {
    return {
      connect: async (socket) => {
        this.#sockets.add(socket);
        socket.once("close", () => this.#sockets.delete(socket));
        if (this.#isBroken) socket.destroy();
        if (!this.#place.secure) return { socket, secure: false };
        if (this.#encrypt === undefined) throw new Error("the peer address uses https, but this node speaks no TLS");
        return { socket: await this.#encrypt(socket, this.#place), secure: true };
      },
      waitForReady: () => Promise.resolve(),
      getCallCredentials: () => CallCredentials.createEmpty(),
      destroy: () => undefined,
    };
  }
}
