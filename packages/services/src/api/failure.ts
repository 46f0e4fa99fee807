import type { SessionFailure } from "@quorate/protos/codecs";
import type { Services } from "../assembly/services.ts";
import { ServiceError, toServiceError, wireStatus } from "../base/error.ts";

type Reporter = Pick<Services, "log" | "random">;

/** Converts anything thrown into the error that the client sees. An unexpected error is logged and becomes INTERNAL. */
export function toClientError({ log, random }: Reporter, method: string, thrown: unknown): ServiceError {
  return toServiceError(thrown, random, (errorId, err) => log.error({ err, errorId, method }, "internal error"));
}

/** Like {@link toClientError}, in the form that gRPC, sessions and embedded calls send. */
export function toWireError(services: Reporter, method: string, thrown: unknown): SessionFailure {
  const { reason, message, outcome, metadata } = toClientError(services, method, thrown);
  return { kind: "error", code: wireStatus[reason].code, message, reason, outcome, metadata };
}

/** Creates the error for a request message that cannot be decoded. */
export function malformedError({ message }: Error): ServiceError {
  return new ServiceError("INVALID_ARGUMENT", `the request message cannot be decoded: ${message}`);
}
