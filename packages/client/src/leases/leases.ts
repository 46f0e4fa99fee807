import { services } from "@quorate/protos/calls";
import { integer } from "../input/integer.ts";
import { invalid, requireOptions, requireText, requireValue } from "../input/validate.ts";
import type { Written } from "../kv.ts";
import type { CallOptions, Runner } from "../operations/runner.ts";
import type { OnceOptions } from "../transactions/once.ts";
import { requireTtl } from "./lease.ts";

/** What a lease is now. */
export interface LeaseStatus {
  readonly ttlMs: number;
  /** What is left of it, as the node that answers has seen the last renewal. */
  readonly remainingMs: number;
  /** The keys that go with it. */
  readonly keys: readonly string[];
}

/** Leases that nobody renews unasked, for programs that come and go. Every call may be repeated. */
export interface Leases {
  grant(ttlMs: number, options?: CallOptions): Promise<{ readonly id: string; readonly ttlMs: number }>;
  /** Begins the time anew; resolves with it. */
  keepAlive(id: string, options?: CallOptions): Promise<number>;
  /** Ends it with all that belongs to it; resolves with whether it was there. */
  revoke(id: string, options?: CallOptions): Promise<boolean>;
  status(id: string, options?: CallOptions): Promise<LeaseStatus>;
  /** The ids of all leases, for `for await`. */
  list(options?: CallOptions): AsyncIterableIterator<string>;
}

/** How long a key lives that is written so. */
export interface Life {
  /** The key is deleted with this lease, unless it is written anew. */
  readonly lease?: string | { readonly id: string } | undefined;
  /** The key is deleted so many milliseconds after it was written last. */
  readonly ttlMs?: number | undefined;
}

export function leasesOf(runner: Runner): Leases {
  const { Grant, KeepAlive, Revoke, TimeToLive, List } = services.Lease;
  const named = (id: string): { readonly id: string } => ({ id: requireText("the lease", id) });
  return {
    async grant(ttlMs, options = {}) {
      requireOptions(options);
      const request = { id: crypto.randomUUID(), ttlMs: requireTtl(ttlMs) };
      const { id, ...granted } = await runner.unary(
        { name: "grant", kind: "idempotent", method: Grant, request },
        options,
      );
      return { id, ttlMs: integer(granted.ttlMs) };
    },
    async keepAlive(id, options = {}) {
      requireOptions(options);
      const operation = { name: "renewal", kind: "idempotent", method: KeepAlive, request: named(id) } as const;
      return integer((await runner.unary(operation, options)).ttlMs);
    },
    async revoke(id, options = {}) {
      requireOptions(options);
      const operation = { name: "revocation", kind: "idempotent", method: Revoke, request: named(id) } as const;
      return (await runner.unary(operation, options)).revoked;
    },
    async status(id, options = {}) {
      requireOptions(options);
      const operation = { name: "status of a lease", kind: "read", method: TimeToLive, request: named(id) } as const;
      const { ttlMs, remainingMs, keys } = await runner.unary(operation, options);
      return { ttlMs: integer(ttlMs), remainingMs: integer(remainingMs), keys };
    },
    async *list(options = {}) {
      requireOptions(options);
      for (let after = ""; ; ) {
        const request = { after };
        const { ids, next } = await runner.unary({ name: "leases", kind: "read", method: List, request }, options);
        yield* ids;
        if (next === "") return;
        after = next;
      }
    },
  };
}

/** Writes a key that is deleted by time. */
export async function putFor(
  runner: Runner,
  key: string,
  value: string | Uint8Array,
  { lease, ttlMs, idempotencyKey, ...options }: CallOptions & Life & OnceOptions,
): Promise<Written & { readonly created: boolean }> {
  requireOptions(options, "ttlMs", "lease", "idempotencyKey");
  if (lease !== undefined && ttlMs !== undefined) throw invalid("lease and ttlMs cannot be combined");
  const id = typeof lease === "object" && lease !== null ? lease.id : lease;
  const life = lease === undefined ? { ttlMs: requireTtl(ttlMs) } : { lease: requireText("the lease", id) };
  const request = { key: requireText("the key", key), value: requireValue(value), ...life };
  const { Put, PutOnce } = services.Lease;
  const once =
    idempotencyKey === undefined
      ? undefined
      : { idempotencyKey: requireText("idempotencyKey", idempotencyKey), put: request };
  const { revision, version, created } =
    once === undefined
      ? await runner.unary({ name: "put", kind: "write", method: Put, request }, options)
      : await runner.unary({ name: "put", kind: "idempotent", method: PutOnce, request: once }, options);
  return { revision, version: integer(version), created };
}
