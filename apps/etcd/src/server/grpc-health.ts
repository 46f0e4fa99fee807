import { once } from "node:events";
import type { CallContext } from "../gateway/api.ts";
import { parseCodecs } from "../wire/codec.ts";
import { EtcdError } from "../wire/errors.ts";
import type { Method } from "../wire/methods.ts";

// gRPC's health protocol. As in etcd, only the empty service name is known, and its status does not depend on a quorum.

interface Request {
  readonly service: string;
}
interface Response {
  readonly status: number;
}

const [serving, serviceUnknown] = [1, 3];
const codecOf = parseCodecs(`syntax = "proto3";
message HealthCheckRequest { string service = 1; }
message HealthCheckResponse { int32 status = 1; }`);
const codecs = { request: codecOf<Request>("HealthCheckRequest"), response: codecOf<Response>("HealthCheckResponse") };

export const healthMethods: Readonly<Record<"check" | "watch", Omit<Method<Request, Response>, "route">>> = {
  check: { path: "/grpc.health.v1.Health/Check", ...codecs },
  watch: { path: "/grpc.health.v1.Health/Watch", ...codecs },
};

export function checkHealth({ service }: Request): Response {
  if (service !== "") throw new EtcdError(5, "unknown service");
  return { status: serving };
}

/** The status never changes. A server that stops ends the stream, which clients treat as a failure. */
export async function* watchHealth({ service }: Request, { signal }: CallContext): AsyncIterable<Response> {
  yield { status: service === "" ? serving : serviceUnknown };
  if (!signal.aborted) await once(signal, "abort");
}
