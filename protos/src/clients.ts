import type { IncomingHttpHeaders } from "node:http2";
import { CallCredentials, ChannelCredentials, Metadata, makeClientConstructor } from "@grpc/grpc-js";
import type { ClientOptions, ServiceDefinition } from "@grpc/grpc-js";
import type { ClientInstances } from "./gen/services.ts";
import { byService } from "./services.ts";

/** The constructor of a grpc-js client class. */
export type ClientConstructor<Client> = new (
  address: string,
  credentials: ChannelCredentials,
  options?: ClientOptions,
) => Client;

/** The grpc-js callback client class of each service. */
export type Clients = { readonly [Name in keyof ClientInstances]: ClientConstructor<ClientInstances[Name]> };

export function clientsOf(services: Readonly<Record<keyof Clients, ServiceDefinition>>): Clients {
  return byService((name) => clientOf(services[name], name));
}

type Method = (this: unknown, ...args: readonly unknown[]) => unknown;

/**
 * Creates the client class of a service. A program can have several copies of grpc-js installed, and each rejects the
 * credentials and metadata of the others. This class accepts them from any copy.
 */
function clientOf(service: ServiceDefinition, name: string): ClientConstructor<unknown> {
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
  return AnyCopy;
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
