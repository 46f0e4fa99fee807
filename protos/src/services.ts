import { codecOf } from "./codec.ts";
import { definitionOf } from "./definitions.ts";
import type { AuthDefinition } from "./gen/quorate/v1/Auth.ts";
import type { ClusterDefinition } from "./gen/quorate/v1/Cluster.ts";
import type { KVDefinition } from "./gen/quorate/v1/KV.ts";
import type { LeaseDefinition } from "./gen/quorate/v1/Lease.ts";
import type { LockDefinition } from "./gen/quorate/v1/Lock.ts";
import type { MachineDefinition } from "./gen/quorate/v1/Machine.ts";
import type { MaintenanceDefinition } from "./gen/quorate/v1/Maintenance.ts";
import type { PeerDefinition } from "./gen/quorate/v1/Peer.ts";
import type { SessionDefinition } from "./gen/quorate/v1/Session.ts";
import type { WatchDefinition } from "./gen/quorate/v1/Watch.ts";

/** A method definition without the descriptors for reflection. */
type Method<Loaded> = Omit<Loaded, "requestType" | "responseType" | "options">;

type Service<Loaded> = { readonly [Name in keyof Loaded]: Method<Loaded[Name]> };

/** The generated types of the `quorate.v1` service definitions. */
export interface Definitions {
  readonly KV: KVDefinition;
  readonly Machine: MachineDefinition;
  readonly Cluster: ClusterDefinition;
  readonly Maintenance: MaintenanceDefinition;
  readonly Peer: PeerDefinition;
  readonly Session: SessionDefinition;
  readonly Watch: WatchDefinition;
  readonly Lease: LeaseDefinition;
  readonly Lock: LockDefinition;
  readonly Auth: AuthDefinition;
}

/** The service definitions of `quorate.v1`, built from the generated schema without loading a protobuf library. */
export const services: { readonly [Name in keyof Definitions]: Service<Definitions[Name]> } = {
  KV: serviceOf("KV"),
  Machine: serviceOf("Machine"),
  Cluster: serviceOf("Cluster"),
  Maintenance: serviceOf("Maintenance"),
  Peer: serviceOf("Peer"),
  Session: serviceOf("Session"),
  Watch: serviceOf("Watch"),
  Lease: serviceOf("Lease"),
  Lock: serviceOf("Lock"),
  Auth: serviceOf("Auth"),
};

function serviceOf<Definition>(service: string): Definition {
  const methods = Object.entries(definitionOf(`quorate.v1.${service}`)?.methods ?? {});
  return Object.fromEntries(
    methods.map(([name, { requestType, responseType, requestStream = false, responseStream = false }]) => {
      const request = codecOf(`quorate.v1.${requestType}`);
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
  ) as Definition;
}
