import type { ServiceDefinition } from "@grpc/grpc-js";

/** The request that a handler of a {@link lenient} service receives in place of a malformed message. */
export interface Malformed {
  readonly malformed: Error;
}

/** Whether the request could not be decoded. Check this first in every handler of a {@link lenient} service. */
export function isMalformed(request: unknown): request is Malformed {
  return (
    typeof request === "object" && request !== null && "malformed" in request && request.malformed instanceof Error
  );
}

/**
 * Wraps a service so that its request decoders never throw. A malformed message reaches the handler as {@link
 * Malformed}, so the handler can return INVALID_ARGUMENT where grpc-js would return INTERNAL.
 */
export function lenient<Definition extends ServiceDefinition>(definition: Definition): Definition {
  const methods = Object.entries(definition).map(([name, method]) => {
    const requestDeserialize = (bytes: Buffer): unknown => {
      try {
        return method.requestDeserialize(bytes);
      } catch (error) {
        return { malformed: error instanceof Error ? error : new Error(String(error)) } satisfies Malformed;
      }
    };
    return [name, { ...method, requestDeserialize }] as const;
  });
  return Object.fromEntries(methods) as unknown as Definition;
}
