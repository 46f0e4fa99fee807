import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { CallCredentials, ChannelCredentials } from "@grpc/grpc-js";
import type { Place } from "./target.ts";

/** The grpc-js interface that sets up a channel's sockets. */
type SecureConnector = ReturnType<ChannelCredentials["_createSecureConnector"]>;

/** Upgrades a socket to TLS. It must reject if the peer's certificate does not match the address in `place`. */
export type Encrypt = (socket: Socket, place: Place) => Promise<TLSSocket>;

/**
 * gRPC channel credentials that track their sockets so that they can be destroyed, and use TLS if the address requires
 * it. A grpc-js channel that is closed before the peer's first response keeps its socket open, so each attempt to reach
 * a paused process would otherwise leak one.
 */
export class PeerCredentials extends ChannelCredentials {
  readonly #sockets = new Set<Socket>();
  readonly #place: Place;
  readonly #encrypt: Encrypt | undefined;
  #isBroken = false;

  /** Creates credentials for one peer. `encrypt` is required if `place.secure` is true. */
  constructor(place: Place, encrypt: Encrypt | undefined) {
    super();
    this.#place = place;
    this.#encrypt = encrypt;
  }

  /** Whether the peer has accepted a connection. */
  get hasConnected(): boolean {
    return this.#sockets.size > 0;
  }

  get receivedBytes(): number {
    let bytes = 0;
    for (const socket of this.#sockets) bytes += socket.bytesRead;
    return bytes;
  }

  /** Destroys the channel's sockets, including those that are still connecting. */
  breakConnections(): void {
    this.#isBroken = true;
    for (const socket of this.#sockets) socket.destroy();
  }

  /** Always throws: peer connections do not support call credentials. */
  override compose(): ChannelCredentials {
    throw new Error("internal error: gRPC call credentials cannot be added to a peer connection");
  }

  /** Tells grpc-js whether the channel uses TLS. */
  override _isSecure(): boolean {
    return this.#place.secure;
  }

  /** Compares by identity, so that grpc-js does not share connections between instances. */
  override _equals(other: ChannelCredentials): boolean {
    return other === this;
  }

  /** Returns the connector with which grpc-js sets up each socket. */
  override _createSecureConnector(): SecureConnector {
    return {
      connect: async (socket) => {
        this.#sockets.add(socket);
        socket.once("close", () => this.#sockets.delete(socket));
        if (this.#isBroken) socket.destroy();
        if (!this.#place.secure) return { socket, secure: false };
        if (this.#encrypt === undefined)
          throw new Error("the peer's URL is https://, but TLS is not configured on this node");
        return { socket: await this.#encrypt(socket, this.#place), secure: true };
      },
      waitForReady: () => Promise.resolve(),
      getCallCredentials: () => CallCredentials.createEmpty(),
      destroy: () => undefined,
    };
  }
}
