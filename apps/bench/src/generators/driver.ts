import type { StoreNode } from "../clusters/cluster.ts";
import type { System } from "../systems.ts";

/** The operations of a load, implemented for one client. Each rejects on a failure or an unexpected response. */
export interface Driver {
  put(key: string, value: Buffer): Promise<void>;
  /** A put that is applied at most once for its idempotency key. Only the client library drivers have it. */
  readonly putOnce?: (key: string, value: Buffer, idempotencyKey: string) => Promise<void>;
  /** A put that expires after {@link TTL_SECONDS}. Only the client library drivers have it. */
  readonly putWithTtl?: (key: string, value: Buffer) => Promise<void>;
  /** Puts several keys in one transaction, without reading them. Only the client library drivers have it. */
  readonly putAll?: (keys: readonly string[], value: Buffer) => Promise<void>;
  /** Leases that last for {@link TTL_SECONDS}. Only the client library drivers have them. */
  readonly leases?: {
    grant(): Promise<string>;
    put(key: string, value: Buffer, lease: string): Promise<void>;
    /** Grants a lease with another TTL, and renews it. The returned function tells whether it is still held. */
    hold(ttlMs: number): Promise<() => boolean>;
  };
  /** Acquires a free lock and releases it. Only the client library drivers have it. */
  readonly lockAndUnlock?: (name: string) => Promise<void>;
  /** Reads existing keys atomically. Only the client library drivers have it. */
  readonly snapshot?: (keys: readonly string[]) => Promise<void>;
  /** A linearizable read of an existing key. */
  get(key: string): Promise<void>;
  /**
   * A read-modify-write of a key. Resolves with the number of retries, or with undefined if it gave up because the load
   * has ended.
   */
  modify(key: string, value: Buffer, isOver: () => boolean): Promise<number | undefined>;
  /** Initializes a key for {@link modify}, with the size of `value`. */
  prepare(key: string, value: Buffer): Promise<void>;
  /** Lists the keys with this prefix and their values, up to `limit`. */
  list(prefix: string, limit?: number): Promise<readonly ListedEntry[]>;
  /** Atomically moves money from the first account to the others. Resolves like {@link modify}. */
  transfer(accounts: readonly string[], isOver: () => boolean): Promise<number | undefined>;
  /**
   * Reports each new value of a key or prefix until the driver is closed. Resolves when the watch is established.
   * Absent in drivers that make only unary calls.
   */
  readonly watch?: (what: WatchTarget, onChange: OnChange) => Promise<void>;
  close(): void;
}

export interface ListedEntry {
  readonly key: string;
  readonly value: Uint8Array;
}

/** One key, or all keys with a prefix. */
export type WatchTarget = { readonly key: string } | { readonly prefix: string };

/** Called with every change. */
export type OnChange = (key: string, value: Uint8Array) => void;

/** The drivers with which each kind of client reaches quorate's API and etcd's. */
const drivers = {
  npm: ["session", "etcd3"],
  direct: ["direct", "etcd3"],
  session: ["session", "etcd"],
  "grpc-js": ["unary", "etcd"],
} as const;

/** A pair of comparable clients, one for each API. */
export type ClientKind = keyof typeof drivers;

/** Describes a client of the first of these nodes. The client libraries can fail over to the others. */
export function driverOptions(
  { kind, clientModule }: System,
  client: ClientKind,
  nodes: readonly StoreNode[],
): DriverOptions {
  const endpoints = nodes.map(({ endpoint }) => endpoint);
  return { kind: drivers[client][kind === "quorate" ? 0 : 1], endpoints, clientModule };
}

export interface DriverOptions {
  readonly kind: (typeof drivers)[ClientKind][number];
  readonly endpoints: readonly string[];
  /** The URL of a build's `@quorate/client` module. */
  readonly clientModule: string | undefined;
  /** For `@quorate/client`: whether it may move to other nodes than the endpoints. Default: true. */
  readonly discovery?: boolean;
  /** For the client libraries. Default: {@link OPERATION_TIMEOUT_MS}. */
  readonly timeoutMs?: number;
  /** For `etcd3`: the lifetime of the marker keys of idempotent puts. By default they never expire. */
  readonly markerTtlSeconds?: number;
}

/** The timeout of an operation. */
export const OPERATION_TIMEOUT_MS = 10_000;

/**
 * The TTL of expiring puts. It outlasts a run, so that one system's expirations do not take CPU from the other's
 * measurement.
 */
export const TTL_SECONDS = 6 * 3_600;
