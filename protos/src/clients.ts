import type { IncomingHttpHeaders } from "node:http2";
import { CallCredentials, ChannelCredentials, Metadata, makeClientConstructor } from "@grpc/grpc-js";
import type { ClientOptions, ServiceDefinition } from "@grpc/grpc-js";
import type { ClientInstances } from "./gen/services.ts";
import { mapServices } from "./services.ts";

/** The constructor of a grpc-js client class. */
export type ClientConstructor<Client> = new (
  address: string,
  credentials: ChannelCredentials,
  options?: ClientOptions,
) => Client;

/** The grpc-js callback client class of each service. */
export type Clients = { readonly [Name in keyof ClientInstances]: ClientConstructor<ClientInstances[Name]> };

export function createClientClasses(services: Readonly<Record<keyof Clients, ServiceDefinition>>): Clients {
  return mapServices((name) => createClientClass(services[name], name));
}

type Method = (this: unknown, ...args: readonly unknown[]) => unknown;

/**
 * Creates the client class of a service. A program can have several copies of grpc-js installed, and each rejects the
 * credentials and metadata of the others. This class accepts them from any copy.
 */
function createClientClass(service: ServiceDefinition, name: string): ClientConstructor<unknown> {
  const Stub = makeClientConstructor(service, name);
  class AnyCopy extends Stub {
    constructor(address: string, credentials: ChannelCredentials, options?: ClientOptions) {
      super(address, toLocalCredentials(credentials), options);
    }
  }
  for (const [method, call] of Object.entries(Stub.prototype as unknown as Record<string, Method>)) {
    const withLocalMetadata: Method = function (...args) {
      return call.apply(this, args.map(toLocalMetadata));
    };
    // Keep the method definition that grpc-js attaches to the function.
    Object.defineProperty(AnyCopy.prototype, method, {
      value: Object.assign(withLocalMetadata, call),
      enumerable: true,
    });
  }
  return AnyCopy;
}

function toLocalCredentials(credentials: ChannelCredentials): ChannelCredentials {
  if (credentials instanceof ChannelCredentials) return credentials;
  const { _isSecure: isSecure, _createSecureConnector: connector }: Partial<ChannelCredentials> = credentials ?? {};
  if (isSecure?.call(credentials) === false) return ChannelCredentials.createInsecure();
  // Let grpc-js reject anything that is not a credentials object.
  return connector === undefined ? credentials : new ForeignCredentials(credentials);
}

/** Wraps TLS credentials that were created by another copy of grpc-js. */
class ForeignCredentials extends ChannelCredentials {
  readonly #inner: ChannelCredentials;

  constructor(inner: ChannelCredentials) {
    super();
    this.#inner = inner;
  }

  override _isSecure(): boolean {
    return true;
  }

  override _equals(other: ChannelCredentials): boolean {
    return other instanceof ForeignCredentials && other.#inner === this.#inner;
  }

  override _createSecureConnector(
    ...given: Parameters<ChannelCredentials["_createSecureConnector"]>
  ): ReturnType<ChannelCredentials["_createSecureConnector"]> {
    const connector = this.#inner._createSecureConnector(...given);
    return {
      connect: (socket) => connector.connect(socket),
      waitForReady: () => connector.waitForReady(),
      getCallCredentials: () => given[2] ?? CallCredentials.createEmpty(),
      destroy: () => connector.destroy(),
    };
  }
}

function toLocalMetadata(argument: unknown): unknown {
  if (argument instanceof Metadata || !isMetadata(argument)) return argument;
  const own = Metadata.fromHttp2Headers(argument.toHttp2Headers() as IncomingHttpHeaders);
  own.setOptions(argument.getOptions());
  return own;
}

function isMetadata(argument: unknown): argument is Metadata {
  return typeof argument === "object" && argument !== null && "toHttp2Headers" in argument && "getOptions" in argument;
}
