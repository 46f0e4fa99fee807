import type { ExpectedContent } from "@quorate/protos/calls";
import { type Life, parseExpiry } from "./leases/leases.ts";
import type { CallOptions, Operator } from "./operations/runner.ts";
import { type OnceOptions, runDelete, runStepAsTxn, withIdempotencyKey } from "./operations/idempotency.ts";
import {
  invalidArgument,
  rejectBareTtl,
  requireBooleans,
  requireOnly,
  requireOptions,
  requireText,
  requireValue,
} from "./input/validate.ts";

/** The value of a key, with its revision and version. */
export interface Entry {
  readonly value: Uint8Array;
  /**
   * An opaque identifier of the write that produced the value. Pass it to `compareAndSet` or to a conditional delete.
   */
  readonly revision: string;
  /** The number of writes since the key was created. */
  readonly version: number;
}

/** The result of a write. */
export interface Written {
  /**
   * An opaque identifier of this write. Empty if the write had an idempotency key. Until a cluster is upgraded, it can also be
   * empty for a put with a lease during which a node failed.
   */
  readonly revision: string;
  /** The number of writes since the key was created. */
  readonly version: number;
}

/** The condition of a `compareAndSet`: the key must have this revision, or must not exist. */
export type ExpectedEntry =
  { readonly revision: string; readonly absent?: never } | { readonly absent: true; readonly revision?: never };

/** Options for a put. A condition, an expiry and an idempotency key can be combined. */
export interface PutOptions extends CallOptions, Life, OnceOptions {
  /** Rejects with `KEY_EXISTS` if the key exists. */
  readonly ifAbsent?: boolean | undefined;
  /** Rejects with `REVISION_MISMATCH` unless the current revision equals this one. */
  readonly ifRevision?: string | undefined;
}

const putOptionNames = { ifAbsent: true, ifRevision: true, ttlMs: true, lease: true, idempotencyKey: true };

/** Options for a delete. */
export interface DeleteOptions extends CallOptions, OnceOptions {
  /** Rejects with `REVISION_MISMATCH` unless the current revision equals this one. */
  readonly ifRevision?: string | undefined;
}

/** The key-value operations of a client. All of them reject with a QuorateError. */
export class KeyValue {
  private readonly operator: Operator;

  constructor(operator: Operator) {
    this.operator = operator;
  }

  /** See `Client.get`. */
  async get(key: string, options: CallOptions = {}): Promise<Entry | undefined> {
    requireOptions(options);
    const operation = { kind: "get", key: requireText("key", key) } as const;
    const { value, revision, version } = await this.operator.operate("get", "read", operation, options);
    if (value === undefined) return undefined;
    // Copy the value: a view would keep the whole received frame in memory.
    return { value: new Uint8Array(value), revision, version };
  }

  /** See `Client.put`. */
  async put(
    key: string,
    value: string | Uint8Array,
    options: PutOptions = {},
  ): Promise<Written & { readonly created: boolean }> {
    rejectBareTtl(options);
    requireOptions(options, putOptionNames);
    const operation = { kind: "put", key: requireText("key", key), value: requireValue(value) } as const;
    const { revision, version, created } = await this.write("put", operation, parsePutCondition(options), options);
    return { revision, version, created };
  }

  /** See `Client.delete`. */
  async delete(key: string, options: DeleteOptions = {}): Promise<{ readonly deleted: number }> {
    requireOptions(options, { ifRevision: true, idempotencyKey: true });
    const operation = { kind: "delete", key: requireText("key", key), ifRevision: options.ifRevision } as const;
    const { deleted } = await runDelete(this.operator, operation, options);
    return { deleted };
  }

  /** See `Client.compareAndSet`. */
  async compareAndSet(
    key: string,
    expected: ExpectedEntry,
    value: string | Uint8Array,
    options: CallOptions & Life & OnceOptions = {},
  ): Promise<Written> {
    requireOptions(options, { ttlMs: true, lease: true, idempotencyKey: true });
    const put = { kind: "put", key: requireText("key", key), value: requireValue(value) } as const;
    const { revision, version } = await this.write("compareAndSet", put, parseExpected(expected), options);
    return { revision, version };
  }

  /** Sends a put. The choice of operation must stay the same, because an idempotency record has a digest of it. */
  private write(
    name: string,
    put: { readonly kind: "put"; readonly key: string; readonly value: Buffer },
    expected: ExpectedContent | undefined,
    options: CallOptions & Life & OnceOptions,
  ): Promise<Written & { readonly created: boolean }> {
    const expiry = parseExpiry(options);
    if (expiry !== undefined) {
      const expiring = withIdempotencyKey({ ...put, expiry, condition: expected }, options);
      return this.operator.operate(name, "write", expiring, options);
    }
    if (options.idempotencyKey !== undefined) return runStepAsTxn(this.operator, name, put, options, expected);
    if (expected === undefined) return this.operator.operate(name, "write", put, options);
    const setting = this.operator.operate(name, "write", { ...put, kind: "compareAndSet", expected }, options);
    return setting.then((written) => ({ ...written, created: expected.kind === "absent" }));
  }
}

function parsePutCondition({ ifAbsent, ifRevision }: PutOptions): ExpectedContent | undefined {
  if (ifAbsent !== undefined) requireBooleans({ ifAbsent });
  if (ifAbsent !== true) return parseIfRevision(ifRevision);
  if (ifRevision !== undefined) throw invalidArgument("`ifAbsent` and `ifRevision` cannot be combined");
  return { kind: "absent" };
}

/** Validates the optional `ifRevision` of a write. */
export function parseIfRevision(ifRevision: string | undefined): ExpectedContent | undefined {
  return ifRevision === undefined ? undefined : { kind: "revision", revision: requireText("ifRevision", ifRevision) };
}

const writeOptionNames = [...Object.keys(putOptionNames), "timeoutMs", "signal"];

/** Validates the condition of a write. An {@link Entry} from a read is a valid condition. */
export function parseExpected(expected: ExpectedEntry): ExpectedContent {
  const { revision, absent }: { readonly revision?: unknown; readonly absent?: unknown } = expected ?? {};
  const fields = Object(expected) as Readonly<Record<string, unknown>>;
  const misplaced = writeOptionNames.find((name) => fields[name] !== undefined);
  if (misplaced !== undefined)
    throw invalidArgument(`${misplaced} must be passed in the options argument, not in the expected condition`);
  // The result of a read or a write is a valid condition, and its other fields are data.
  if (revision === undefined || !("version" in fields))
    requireOnly(expected, { revision: true, absent: true }, "expected");
  if (absent === true && revision === undefined) return { kind: "absent" };
  if (absent === undefined && revision !== undefined)
    return { kind: "revision", revision: requireText("revision", revision) };
  throw invalidArgument("`expected` must be either { revision } or { absent: true }");
}
