import { codecOf, requestCodecOf } from "./codec.ts";
import { definitionOf } from "./definitions.ts";
import { type Definitions, serviceNames } from "./gen/services.ts";

/** A method definition without the descriptors for reflection. */
type Method<Loaded> = Omit<Loaded, "requestType" | "responseType" | "options">;

type Service<Loaded> = { readonly [Name in keyof Loaded]: Method<Loaded[Name]> };

/** The service definitions of `quorate.v1`, built from the generated schema without loading a protobuf library. */
export const services: { readonly [Name in keyof Definitions]: Service<Definitions[Name]> } =
  mapServices(buildServiceDefinition);

/** Creates a table with one entry for each service. The caller gives the type of the table. */
export function mapServices<Table>(create: (name: keyof Definitions) => unknown): Table {
  return Object.fromEntries(serviceNames.map((name) => [name, create(name)])) as Table;
}

function buildServiceDefinition(service: string): object {
  const methods = Object.entries(definitionOf(`quorate.v1.${service}`)?.methods ?? {});
  return Object.fromEntries(
    methods.map(([name, { requestType, responseType, requestStream = false, responseStream = false }]) => {
      const request = requestCodecOf(`quorate.v1.${service}`, requestType);
      const response = codecOf(`quorate.v1.${responseType}`);
      const method = {
        path: `/quorate.v1.${service}/${name}`,
        // The camel-case alias that grpc-js clients also expose.
        originalName: name.charAt(0).toLowerCase() + name.slice(1),
        requestStream,
        responseStream,
        requestSerialize: request.serialize,
        requestDeserialize: request.deserialize,
        responseSerialize: response.serialize,
        responseDeserialize: response.deserialize,
      };
      return [name, method];
    }),
  );
}
