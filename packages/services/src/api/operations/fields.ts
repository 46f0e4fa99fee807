import { type SessionAnswer, type SessionOperation, safeInteger } from "@quorate/protos/codecs";
import type { Put, WriteOptions } from "../../store/writes/write.ts";
import { invalidArgument } from "../../store/base/error.ts";

/** The input of an operation that is also available over sessions. */
export type InputOf<Kind extends SessionOperation["kind"]> = Omit<Extract<SessionOperation, { kind: Kind }>, "kind">;

/** The output of an operation that is also available over sessions. */
export type OutputOf<Kind extends SessionAnswer["kind"]> = Extract<SessionAnswer, { kind: Kind }>;

/** The options of a delete. gRPC and sessions express a condition as `ifRevision`. */
export interface DeleteOptions extends WriteOptions {
  readonly ifRevision?: string | undefined;
}

/** Converts `ifRevision` into a condition. */
export function withCondition<Input extends DeleteOptions>(input: Input): Input {
  const { ifRevision: revision } = input;
  return revision === undefined ? input : { ...input, condition: { kind: "revision", revision } };
}

/** A `uint64` field: a decimal string from protobuf, a number from JSON. */
export type Uint64 = string | number;

/** Throws INVALID_ARGUMENT if the field does not fit a JavaScript number. */
export function parseUint64(field: string, value: Uint64): number {
  const found = safeInteger(String(value));
  if (found === undefined)
    throw invalidArgument(field, `${field} must be at most ${Number.MAX_SAFE_INTEGER}, got ${value}`);
  return found;
}

/** The expiry of a put request, if it has one. */
export function expiryOf(request: {
  readonly lease?: string;
  readonly ttlMs?: Uint64;
  readonly expiry?: string;
}): Put["expiry"] {
  const { lease, ttlMs, expiry } = request;
  if (expiry === "noExpiry") return { kind: "noExpiry" };
  if (lease !== undefined) return { lease };
  return ttlMs === undefined ? undefined : { ttlMs: parseUint64("ttl_ms", ttlMs) };
}
