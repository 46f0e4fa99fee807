import type { IncomingHttpHeaders } from "node:http2";
import { CallCredentials, ChannelCredentials, Metadata, makeClientConstructor } from "@grpc/grpc-js";
import type { ClientOptions, ServiceDefinition } from "@grpc/grpc-js";
import type { AuthClient } from "./gen/quorate/v1/Auth.ts";
import type { ClusterClient } from "./gen/quorate/v1/Cluster.ts";
import type { KVClient } from "./gen/quorate/v1/KV.ts";
import type { LeaseClient } from "./gen/quorate/v1/Lease.ts";
import type { LockClient } from "./gen/quorate/v1/Lock.ts";
import type { MachineClient } from "./gen/quorate/v1/Machine.ts";
import type { MaintenanceClient } from "./gen/quorate/v1/Maintenance.ts";
import type { PeerClient } from "./gen/quorate/v1/Peer.ts";
import type { SessionClient } from "./gen/quorate/v1/Session.ts";
import type { WatchClient } from "./gen/quorate/v1/Watch.ts";

/** The constructor of a grpc-js client class. */
export type ClientConstructor<Client> = new (
  address: string,
  credentials: ChannelCredentials,
  options?: ClientOptions,
) => Client;

/** The grpc-js callback client class of each service. */
export interface Clients {
  readonly KV: ClientConstructor<KVClient>;
  readonly Machine: ClientConstructor<MachineClient>;
  readonly Cluster: ClientConstructor<ClusterClient>;
  readonly Maintenance: ClientConstructor<MaintenanceClient>;
  readonly Peer: ClientConstructor<PeerClient>;
  readonly Session: ClientConstructor<SessionClient>;
  readonly Watch: ClientConstructor<WatchClient>;
  readonly Lease: ClientConstructor<LeaseClient>;
  readonly Lock: ClientConstructor<LockClient>;
  readonly Auth: ClientConstructor<AuthClient>;
}

export function clientsOf(services: Readonly<Record<keyof Clients, ServiceDefinition>>): Clients {
  return {
    KV: clientOf<KVClient>(services.KV, "KV"),
    Machine: clientOf<MachineClient>(services.Machine, "Machine"),
    Cluster: clientOf<ClusterClient>(services.Cluster, "Cluster"),
    Maintenance: clientOf<MaintenanceClient>(services.Maintenance, "Maintenance"),
    Peer: clientOf<PeerClient>(services.Peer, "Peer"),
    Session: clientOf<SessionClient>(services.Session, "Session"),
    Watch: clientOf<WatchClient>(services.Watch, "Watch"),
    Lease: clientOf<LeaseClient>(services.Lease, "Lease"),
    Lock: clientOf<LockClient>(services.Lock, "Lock"),
    Auth: clientOf<AuthClient>(services.Auth, "Auth"),
  };
}

type Method = (this: unknown, ...args: readonly unknown[]) => unknown;

/**
 * Creates the client class of a service. A program can have several copies of grpc-js installed, and each rejects the
 * credentials and metadata of the others. This class accepts them from any copy.
 */
function clientOf<Client>(service: ServiceDefinition, name: string): ClientConstructor<Client> {
  const Stub = makeClientConstructor(service, name);
  class AnyCopy extends Stub {
    constructor(address: string, credentials: ChannelCredentials, options?: ClientOptions) {
      super(address, ownCredentials(credentials), options);
    }
  }
  for (const [method, call] of Object.entries(Stub.prototype as unknown as Record<string, Method>)) {
    const withOwn: Method = function (...args) {
      return call.apply(this, args.map(ownMetadata));
    };
    // Keep the method definition that grpc-js attaches to the function.
    Object.defineProperty(AnyCopy.prototype, method, { value: Object.assign(withOwn, call), enumerable: true });
  }
  return AnyCopy as unknown as ClientConstructor<Client>;
}

function ownCredentials(credentials: ChannelCredentials): ChannelCredentials {
  if (credentials instanceof ChannelCredentials) return credentials;
  const { _isSecure: isSecure, _createSecureConnector: connector }: Partial<ChannelCredentials> = credentials ?? {};
  if (isSecure?.call(credentials) === false) return ChannelCredentials.createInsecure();
  // Let grpc-js reject anything that is not a credentials object.
  return connector === undefined ? credentials : new ForeignCredentials(credentials);
}

/** Wraps TLS credentials that were created by another copy of grpc-js. */
class ForeignCredentials extends ChannelCredentials {
  readonly #made: ChannelCredentials;

  constructor(made: ChannelCredentials) {
    super();
    this.#made = made;
  }

  override _isSecure(): boolean {
    return true;
  }

  override _equals(other: ChannelCredentials): boolean {
    return other instanceof ForeignCredentials && other.#made === this.#made;
  }

  override _createSecureConnector(
    ...given: Parameters<ChannelCredentials["_createSecureConnector"]>
  ): ReturnType<ChannelCredentials["_createSecureConnector"]> {
    const connector = this.#made._createSecureConnector(...given);
    return {
      connect: (socket) => connector.connect(socket),
      waitForReady: () => connector.waitForReady(),
      getCallCredentials: () => given[2] ?? CallCredentials.createEmpty(),
      destroy: () => connector.destroy(),
    };
  }
}

function ownMetadata(argument: unknown): unknown {
  if (argument instanceof Metadata || !isMetadata(argument)) return argument;
  const own = Metadata.fromHttp2Headers(argument.toHttp2Headers() as IncomingHttpHeaders);
  own.setOptions(argument.getOptions());
  return own;
}

function isMetadata(argument: unknown): argument is Metadata {
  return typeof argument === "object" && argument !== null && "toHttp2Headers" in argument && "getOptions" in argument;
}
