import { fromJSON } from "@grpc/proto-loader";
import type { MessageTypeDefinition, PackageDefinition, ServiceDefinition } from "@grpc/proto-loader";
import { type Clients, createClientClasses } from "./clients.ts";
import { requestCodecOf } from "./codec.ts";
import { definitionOf } from "./definitions.ts";
import { descriptors } from "./gen/descriptors.ts";
import type { Hello, Hello__Output as HelloReceived } from "./gen/quorate/v1/Hello.ts";
import { schema } from "./gen/schema.ts";
import type { Definitions } from "./gen/services.ts";
import { mapServices } from "./services.ts";

// These options must match the `generate` script in package.json. uint64 fields decode to strings, and bytes fields to
// views of the received message.
const loaded = fromJSON(schema, { keepCase: false, longs: String, enums: String, defaults: true, oneofs: true });

// The loader merges each package into one file and renames the fields, so its descriptors do not match the proto files.
// All definitions share this one array.
const { fileDescriptorProtos: files } = loaded["quorate.v1.Hello"] as MessageTypeDefinition<Hello, HelloReceived>;
files.splice(
  0,
  files.length,
  ...Object.values(descriptors).map((parts) =>
    Buffer.concat(Object.values(parts).map((part) => Buffer.from(part, "base64"))),
  ),
);

/**
 * All types and services by fully qualified name, for gRPC reflection. Requests are decoded strictly, responses
 * leniently.
 */
export const packageDefinition: PackageDefinition = Object.fromEntries(
  Object.entries(loaded).map(([name, definition]) => [
    name,
    "format" in definition ? definition : withStrictDecoding(name, definition),
  ]),
);

/** The service definitions of `quorate.v1`, for servers and clients. */
export const services: { readonly [Name in keyof Definitions]: Definitions[Name] } = mapServices((name) =>
  getDefinition(`quorate.v1.${name}`),
);

/** The typed grpc-js callback clients: `new clients.KV("127.0.0.1:4270", credentials.createInsecure())`. */
export const clients: Clients = createClientClasses(services);

/** The codec of the `Hello` message that peers exchange when they connect. */
export const helloType: MessageTypeDefinition<Hello, HelloReceived> = getDefinition("quorate.v1.Hello");

function getDefinition<Definition>(name: string): Definition {
  const found = packageDefinition[name];
  if (found === undefined) throw new Error(`internal error: the proto files do not define ${name}`);
  return found as unknown as Definition;
}

/**
 * The same service with the request decoder that nodes use. The loader's decoder accepts truncated text and invalid
 * UTF-8, and loses its position after a varint of six to nine bytes in a tag, a length, a bool or a 32-bit field.
 */
function withStrictDecoding(name: string, service: ServiceDefinition): ServiceDefinition {
  const types = definitionOf(name)?.methods ?? {};
  const methods = Object.entries(service).map(([method, one]) => {
    const requestDeserialize = requestCodecOf(name, types[method]?.requestType).deserialize;
    return [method, { ...one, requestDeserialize }];
  });
  return Object.fromEntries(methods) as ServiceDefinition;
}
