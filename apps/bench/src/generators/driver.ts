/** What a load does to a store. All of them reject where the operation failed or its answer is not what it must be. */
export interface Driver {
  put(key: string, value: Buffer): Promise<void>;
  /** A put that is applied at most once for its idempotency key. Only the application clients have it. */
  readonly putOnce?: (key: string, value: Buffer, idempotencyKey: string) => Promise<void>;
  /** A put that expires after {@link TTL_SECONDS}. Only the application clients have it. */
  readonly putWithTtl?: (key: string, value: Buffer) => Promise<void>;
  /** A linearizable read of a key that is there. */
  get(key: string): Promise<void>;
  /**
   * A read-modify-write of a key; resolves with how often it had to be begun again, or with undefined if it gave up
   * because nobody waits for it any more.
   */
  modify(key: string, value: Buffer, isOver: () => boolean): Promise<number | undefined>;
  /** Makes a key ready for {@link modify}, as large as the value. */
  prepare(key: string, value: Buffer): Promise<void>;
  /** The keys that begin with the prefix, with their values: so many at most, or all. */
  list(prefix: string, limit?: number): Promise<readonly Listed[]>;
  /** Moves money from the first account to the others at one instant; resolves as {@link modify} does. */
  transfer(accounts: readonly string[], isOver: () => boolean): Promise<number | undefined>;
  /**
   * Tells each new value of the keys that begin with the prefix, or of the one key that is meant, until the driver is
   * closed. Resolves when every later change will be told. Missing where that takes more than plain calls.
   */
  readonly watch?: (what: Watched, tell: Tell) => Promise<void>;
  close(): void;
}

/** A key as it was listed. */
export interface Listed {
  readonly key: string;
  readonly value: Uint8Array;
}

/** One key, or all that begin with a prefix. */
export type Watched = { readonly key: string } | { readonly prefix: string };

/** Called with every change. */
export type Tell = (key: string, value: Uint8Array) => void;

/** The clients that a load can be generated with, and where they go. */
export type DriverKind =
  /** `connect` of `@quorate/client`. */
  | "session"
  /** One of these at each endpoint, for a fleet whose services each use their nearest node. */
  | "sessions"
  /** One gRPC call for each operation, through grpc-js, spread over the endpoints. */
  | "unary"
  /** The same for etcd. */
  | "etcd"
  /** `@quorate/client`, one per node. Each loop keeps to one client, as a process of an application does. */
  | "clients"
  /** The `etcd3` npm client, connected in the same way. */
  | "etcd3";

/** How one driver is made. */
export interface DriverOptions {
  readonly kind: DriverKind;
  /** Where to go; a session keeps to the first one as long as it serves. */
  readonly endpoints: readonly string[];
}

/** How long an operation may take before it counts as failed. */
export const OPERATION_MS = 10_000;

/** Longer than a run, so that one system's expirations do not take CPU from the other's measurement. */
export const TTL_SECONDS = 6 * 3_600;
