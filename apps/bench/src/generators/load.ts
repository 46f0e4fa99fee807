import type { DriverOptions } from "./driver.ts";

/** The value size of every cell that does not vary it. */
export const VALUE_BYTES = 128;

/** The operation that a load repeats. */
export type Operation =
  | "put"
  /** A put of a key that has never been written. */
  | "create"
  /** A transaction that puts several keys without reading them. */
  | "txn"
  /** Two gets and then two puts: the requests of a transfer, without its atomicity. */
  | "gets-and-puts"
  /** A put with a new idempotency key. */
  | "idempotent"
  /** A put with a TTL. */
  | "expiring"
  /** A put with the lease that all callers share. */
  | "leased"
  /** Acquiring a lock that is free, and releasing it. */
  | "lock"
  | "get"
  /** An atomic read of all keys of the load. */
  | "snapshot"
  | "modify"
  /** Nine gets for each put. */
  | "mixed"
  /** A read-modify-write of a single hot key. */
  | "hot"
  /** A put of a timestamped value, to measure watch latency. */
  | "dated"
  /** A list of 1,000 keys with their values, in one page. */
  | "list"
  /** A list of all keys of the load, with their values. */
  | "all"
  /** A transfer from one account to others. */
  | "transfer";

/** The keys of a load: `prefix/0` to `prefix/(count - 1)`. */
export interface Keys {
  readonly prefix: string;
  readonly count: number;
  /** Zero-pads the numbers to this width, so that each prefix selects a power of ten of keys. */
  readonly digits?: number;
}

export interface Load {
  readonly operation: Operation;
  /**
   * `closed`: each of `inFlight` loops starts an operation when its last one ends. `paced`: a fixed rate (open loop).
   */
  readonly pace:
    | { readonly kind: "closed"; readonly inFlight: number }
    | { readonly kind: "paced"; readonly perSecond: number };
  readonly keys: Keys;
  readonly valueBytes: number;
  /** The number of keys that a transfer or transaction changes. Default: 2. */
  readonly accounts?: number;
  /** Puts of other keys that run beside the load. Only their failures are counted. */
  readonly background?: { readonly perSecond: number; readonly valueBytes: number };
  /** Makes the choice of keys reproducible. */
  readonly seed: number;
  /** The time before the measurement starts. */
  readonly warmUpMs: number;
  readonly measureMs: number;
  /**
   * If set, operations in flight at the end may take this long to finish, and are counted together with the extra time.
   * Otherwise they are not counted. For operations that can outlast the measurement window.
   */
  readonly lastMs?: number;
}

/** The preload that writes every key once before a load. */
export interface Preload {
  readonly what: "put" | "prepare";
  readonly keys: Keys;
  readonly valueBytes: number;
  readonly inFlight: number;
  readonly withinMs: number;
}

/** The watches that stay open while loads run. */
export interface Watching {
  /** `count` must be 10 to the power of `digits`. */
  readonly keys: Keys;
  /**
   * The number of watchers: a power of ten, or 0 to close the current ones. They divide the keys evenly; if there are
   * more watchers than keys, several watch the same key.
   */
  readonly watchers: number;
  readonly withinMs: number;
}

/** The result of a load, or of one of its intervals. */
export interface LoadReport {
  readonly operations: number;
  readonly seconds: number;
  /** The number of failed operations, by error. */
  readonly errors: Readonly<Record<string, number>>;
  /** The longest time that any loop, or any driver of a paced load, went without a completed operation. */
  readonly longestGapMs: number;
  readonly latencies: Readonly<Record<"meanMs" | "p50Ms" | "p90Ms" | "p99Ms" | "maxMs", number>>;
  /** The longest time in which no loop completed an operation. The Go client omits this and the following fields. */
  readonly longestSilenceMs?: number;
  readonly retries?: number;
  /** The CPU time of the generator. */
  readonly cpuSeconds?: number;
}

/** Puts of new keys at fixed rates, however many are pending, while each client holds a lease. */
export interface Surge {
  readonly phases: readonly { readonly perSecond: number; readonly ms: number }[];
  readonly valueBytes: number;
  readonly leaseTtlMs: number;
  /** A generator that is further behind skips puts, so that a phase does not extend into the next. */
  readonly lagMsMax: number;
}

/** The times are since the start of the surge. The failure is empty after a success. */
export type Call = readonly [sentMs: number, endedMs: number, failure: string];

export interface SurgeReport {
  readonly calls: readonly Call[];
  readonly lostLeases: number;
}

/** The total of a surge's phases. */
export function durationMsOf({ phases }: Pick<Surge, "phases">): number {
  return phases.reduce((sum, { ms }) => sum + ms, 0);
}

/** A message from the parent to a generator process. */
export type Request =
  | { readonly kind: "open"; readonly drivers: readonly DriverOptions[] }
  | { readonly kind: "run"; readonly load: Load }
  | { readonly kind: "surge"; readonly surge: Surge }
  | { readonly kind: "fill"; readonly preload: Preload }
  | { readonly kind: "watch"; readonly watching: Watching }
  /** Starts a new measurement interval in the running load. */
  | { readonly kind: "mark" }
  /** Ends the running load. */
  | { readonly kind: "stop" };

/** A generator's reply. `reports` has one entry per interval, then one for the watchers if there are any. */
export type Response =
  | { readonly kind: "opened" }
  | { readonly kind: "done"; readonly reports: readonly LoadReport[] }
  | { readonly kind: "surged"; readonly report: SurgeReport }
  | { readonly kind: "failed"; readonly message: string };
