import type { SessionFailure } from "@quorate/protos/codecs";
import type { Services } from "../assembly/services.ts";
import { ServiceError, toServiceError, toSessionFailure } from "../store/base/error.ts";

type Reporter = Pick<Services, "log" | "random">;

/** Converts anything thrown into the error that the client sees. An unexpected error is logged and becomes INTERNAL. */
export function toClientError({ log, random }: Reporter, method: string, thrown: unknown): ServiceError {
  return toServiceError(thrown, random, (errorId, err) => log.error({ err, errorId, method }, "internal error"));
}

/** Like {@link toClientError}, in the form that gRPC, sessions and embedded calls send. */
export function toWireError(services: Reporter, method: string, thrown: unknown): SessionFailure {
  return toSessionFailure(toClientError(services, method, thrown));
}

/** Creates the error for a request message that cannot be decoded. */
export function malformedError({ message }: Error): ServiceError {
  return new ServiceError("INVALID_ARGUMENT", `the request message cannot be decoded: ${message}`);
}
