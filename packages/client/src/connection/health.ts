import type { Method } from "./method.ts";

/** The serving status that a node reports through `grpc.health.v1`. */
export type Health = "serving" | "not-serving";

// The value SERVING of `HealthCheckResponse.ServingStatus`.
const serving = 1;

/** The `grpc.health.v1.Health/Check` method for the whole node. Each message has one field, so no codec is needed. */
export const healthCheck: Method<null, Health> = {
  path: "/grpc.health.v1.Health/Check",
  // An empty message checks the service named "", which stands for the whole node.
  requestSerialize: () => Buffer.alloc(0),
  responseDeserialize: (bytes) => (statusOf(bytes) === serving ? "serving" : "not-serving"),
};

/** Reads field 1, the status. It defaults to 0, and every defined status fits in a one-byte varint. */
function statusOf(bytes: Buffer): number {
  return bytes[0] === 0x08 ? (bytes[1] ?? 0) : 0;
}
