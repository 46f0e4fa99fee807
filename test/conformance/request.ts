// The requests and results of the suite, in a form that is independent of the interface.

interface Idempotent {
  readonly idempotencyKey?: string;
}

export interface Expiry {
  readonly ttlMs?: number;
  readonly lease?: string;
}

export interface Instance {
  readonly machine: string;
  readonly id: string;
}

export interface Transition extends Instance {
  readonly transition: string;
  readonly input?: number;
}

export type Subject = { readonly key: string } | Instance;

export type Comparison = Subject & ({ readonly absent: true } | { readonly revision: string });

export type Step =
  | { readonly get: { readonly key: string } }
  | { readonly put: { readonly key: string; readonly value: string } & Expiry }
  | { readonly delete: Subject }
  | { readonly execute: Transition };

export interface Txn {
  readonly compare: readonly Comparison[];
  readonly then: readonly Step[];
  readonly else: readonly Step[];
}

interface Conditional extends Idempotent {
  readonly ifRevision?: string;
}

/** The input of each operation. */
export interface Inputs {
  readonly put: Conditional & Expiry & { readonly key: string; readonly value: string; readonly ifAbsent?: true };
  readonly delete: Conditional & { readonly key: string };
  readonly execute: Conditional & Transition;
  readonly deleteState: Conditional & Instance;
  readonly txn: Idempotent & Txn;
  readonly get: { readonly key: string };
  readonly list: { readonly prefix: string; readonly reverse?: true; readonly snapshot?: true };
  readonly readState: Instance;
  readonly listStates: { readonly machine: string; readonly prefix: string };
  readonly alarms: Instance;
  readonly grantLease: { readonly ttlMs: number };
  readonly keepAlive: { readonly lease: string };
  readonly revokeLease: { readonly lease: string };
  readonly showLease: { readonly lease: string };
  readonly listLeases: { readonly lease: string };
  /** Acquires a lock, reads its holder and releases it. */
  readonly lock: { readonly name: string; readonly value: string; readonly lease: string };
  readonly members: object;
}

export type Request = { [Kind in keyof Inputs]: { readonly kind: Kind } & Inputs[Kind] }[keyof Inputs];

/** The fields of a response, or `reason` and `outcome` of an error. */
export type Result = Readonly<Record<string, unknown>>;

/** How to reach one node. */
export interface Target {
  readonly url: string;
  readonly httpUrl: string;
  readonly token?: string | undefined;
  /** The CA certificate, in PEM, if the node uses TLS. */
  readonly ca?: string | undefined;
  /** False if a client must not connect to the URLs that the members advertise. */
  readonly discovery?: boolean;
  /** Whether the requests ask for the keys of quorate-etcd. */
  readonly allowEtcdKeys?: true | undefined;
}

/** A request as one interface expresses it. */
export interface Call<Connection> {
  /** The RPCs or routes that it calls, for the coverage check. */
  readonly endpoints?: readonly string[];
  /** Fields of the model's result that this interface does not return. */
  readonly omits?: readonly string[];
  send(connection: Connection): Promise<Result>;
}

/** For each operation, returns the call, or the reason why the interface cannot express the request. */
export type Calls<Connection> = { readonly [Kind in keyof Inputs]: (input: Inputs[Kind]) => Call<Connection> | string };

/** Translates requests for one interface. */
export interface Driver<Connection = unknown> {
  readonly name: string;
  /** Why the interface cannot act as a user, if it cannot. */
  readonly withoutUsers?: string;
  /** Set if deleting a missing entry reports "not found" regardless of the condition (RFC 9110, 13.2.1). */
  readonly ignoresConditionIfMissing?: true;
  /** Set if the interface repeats an idempotent write whose attempt has timed out. */
  readonly retriesWrites?: true;
  connect(target: Target, embedded: unknown): Connection;
  close(connection: Connection): void;
  prepare(request: Request): Call<Connection> | string;
}

/** Selects the entry of `calls` for a request. */
export function selectCall<Connection>(
  calls: Calls<Connection>,
  { kind, ...input }: Request,
): Call<Connection> | string {
  return calls[kind](input as never);
}

/** The fields of a transaction's results that all interfaces return. */
export function normalizeStepResult({ value, created, deleted, output }: Result): Result {
  return {
    value: value instanceof Uint8Array ? Buffer.from(value).toString() : (value ?? undefined),
    created,
    deleted,
    output,
  };
}
