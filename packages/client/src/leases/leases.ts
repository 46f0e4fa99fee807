import { type TxnStep, services } from "@quorate/protos/calls";
import { parseUint64 } from "../input/integer.ts";
import { invalidArgument, requireOptions, requireText } from "../input/validate.ts";
import type { CallOptions, Runner } from "../operations/runner.ts";
import { grantRequest, requireTtl } from "./lease.ts";

/** The current status of a lease. */
export interface LeaseStatus {
  readonly ttlMs: number;
  /** The time until expiry, measured from when the responding node saw the last renewal. */
  readonly remainingMs: number;
  /** The keys attached to the lease. */
  readonly keys: readonly string[];
}

/**
 * Low-level lease operations without automatic renewal, for example for short-lived processes. Every call is safe to
 * retry, except the revocation of an ID that its owner has chosen, and may grant again.
 */
export interface Leases {
  /** Creates a lease with this TTL in milliseconds, between 1 second and 24 hours. */
  grant(ttlMs: number, options?: CallOptions): Promise<{ readonly id: string; readonly ttlMs: number }>;
  /** Renews a lease, restarting its TTL. Resolves with the TTL in milliseconds. */
  keepAlive(id: string, options?: CallOptions): Promise<number>;
  /**
   * Revokes a lease, deleting its keys and releasing its locks. Resolves with whether the last attempt found the lease,
   * which is false if an earlier attempt revoked it and then timed out. In both cases the lease is gone.
   */
  revoke(id: string, options?: CallOptions): Promise<boolean>;
  /** Returns a lease's TTL, remaining time and keys. */
  status(id: string, options?: CallOptions): Promise<LeaseStatus>;
  /** Iterates over the IDs of all leases. */
  list(options?: CallOptions): AsyncIterableIterator<string>;
}

/**
 * The options that make a key expire. Set at most one of them. With neither, a write that depends on the key, such as an
 * `update` or a `compareAndSet`, keeps its TTL or lease, and any other removes it.
 */
export interface Life {
  /** Attaches the key to this lease. The key is deleted when the lease ends, unless it has been overwritten. */
  readonly lease?: string | { readonly id: string } | undefined;
  /**
   * Deletes the key this many milliseconds after the write, unless it has been overwritten. Between 1 second and 24
   * hours, or `Infinity` to remove the key's TTL or lease.
   */
  readonly ttlMs?: number | undefined;
}

const generatedId = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;

export function createLeasesApi(runner: Runner): Leases {
  const { Grant, KeepAlive, Revoke, TimeToLive, List } = services.Lease;
  const toLeaseRequest = (id: string): { readonly id: string } => ({ id: requireText("lease", id) });
  return {
    async grant(ttlMs, options = {}) {
      requireOptions(options);
      const request = grantRequest(ttlMs);
      const { id, ...granted } = await runner.runUnary("grant", "idempotent", Grant, request, options);
      return { id, ttlMs: parseUint64(granted.ttlMs) };
    },
    async keepAlive(id, options = {}) {
      requireOptions(options);
      return parseUint64(
        (await runner.runUnary("renewal", "idempotent", KeepAlive, toLeaseRequest(id), options)).ttlMs,
      );
    },
    async revoke(id, options = {}) {
      requireOptions(options);
      const request = toLeaseRequest(id);
      // A chosen ID may be granted again, and a late attempt would then revoke the new lease (R81).
      const kind = generatedId.test(id) ? "idempotent" : "write";
      return (await runner.runUnary("revocation", kind, Revoke, request, options)).revoked;
    },
    async status(id, options = {}) {
      requireOptions(options);
      const request = toLeaseRequest(id);
      const { ttlMs, remainingMs, keys } = await runner.runUnary(
        "lease status request",
        "read",
        TimeToLive,
        request,
        options,
      );
      return { ttlMs: parseUint64(ttlMs), remainingMs: parseUint64(remainingMs), keys };
    },
    async *list(options = {}) {
      requireOptions(options);
      for (let after = ""; ;) {
        const { ids, next } = await runner.runUnary("leases", "read", List, { after }, options);
        yield* ids;
        if (next === "") return;
        after = next;
      }
    },
  };
}

/** Validates the options that make a key expire. Returns undefined if neither is set. */
export function parseExpiry({ lease, ttlMs }: Life): Extract<TxnStep, { readonly kind: "expiringPut" }>["expiry"] {
  if (lease === undefined && ttlMs === Number.POSITIVE_INFINITY) return { kind: "noExpiry" };
  if (lease === undefined) return ttlMs === undefined ? undefined : { kind: "ttlMs", ttlMs: requireTtl(ttlMs) };
  if (ttlMs !== undefined) throw invalidArgument("`lease` and `ttlMs` cannot be combined");
  return { kind: "lease", lease: requireText("lease", typeof lease === "object" && lease !== null ? lease.id : lease) };
}
