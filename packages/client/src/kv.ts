import type { ExpectedContent } from "@quorate/protos/contract";
import type { CallOptions, Operator, Runner } from "./operations/runner.ts";
import { type OnceOptions, deleteOnce, stepOnce } from "./operations/idempotency.ts";
import { invalid, requireText, requireValue, requireOptions } from "./input/validate.ts";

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
  /** An opaque identifier of this write. Empty if the write had an idempotency key. */
  readonly revision: string;
  /** The number of writes since the key was created. */
  readonly version: number;
}

/** The condition of a `compareAndSet`: the key must have this revision, or must not exist. */
export type ExpectedEntry =
  | { readonly revision: string; readonly absent?: never }
  | { readonly absent: true; readonly revision?: never };

/** Options for a delete. */
export interface DeleteOptions extends CallOptions, OnceOptions {
  /** Rejects with `REVISION_MISMATCH` unless the current revision equals this one. */
  readonly ifRevision?: string | undefined;
}

/** The key-value operations of a client. All of them reject with a QuorateError. */
export class KeyValue {
  private readonly runner: Runner;
  private readonly operator: Operator;

  /** Writes with an idempotency key go through the runner, everything else through the operator. */
  constructor(runner: Runner, operator: Operator) {
    this.runner = runner;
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
    options: CallOptions & OnceOptions = {},
  ): Promise<Written & { readonly created: boolean }> {
    requireOptions(options, "idempotencyKey", "ttlMs", "lease");
    const operation = { kind: "put", key: requireText("key", key), value: requireValue(value) } as const;
    const { revision, version, created } =
      options.idempotencyKey === undefined
        ? await this.operator.operate("put", "write", operation, options)
        : await stepOnce(this.runner, "put", operation, options);
    return { revision, version, created };
  }

  /** See `Client.delete`. */
  async delete(key: string, options: DeleteOptions = {}): Promise<{ readonly deleted: number }> {
    requireOptions(options, "ifRevision", "idempotencyKey");
    const { ifRevision } = options;
    const operation = {
      kind: "delete",
      key: requireText("key", key),
      ifRevision: ifRevision === undefined ? undefined : requireText("ifRevision", ifRevision),
    } as const;
    const { deleted } =
      options.idempotencyKey === undefined
        ? await this.operator.operate("delete", "write", operation, options)
        : await deleteOnce(this.runner, operation, options);
    return { deleted };
  }

  /** See `Client.compareAndSet`. */
  async compareAndSet(
    key: string,
    expected: ExpectedEntry,
    value: string | Uint8Array,
    options: CallOptions & OnceOptions = {},
  ): Promise<Written> {
    requireOptions(options, "idempotencyKey");
    const operation = {
      kind: "compareAndSet",
      key: requireText("key", key),
      expected: requireExpected(expected),
      value: requireValue(value),
    } as const;
    const { revision, version } =
      options.idempotencyKey === undefined
        ? await this.operator.operate("compareAndSet", "write", operation, options)
        : await stepOnce(
            this.runner,
            "compareAndSet",
            { kind: "put", key, value: operation.value },
            options,
            operation.expected,
          );
    return { revision, version };
  }
}

/** Validates the condition of a write. An {@link Entry} from a read is a valid condition. */
export function requireExpected(expected: ExpectedEntry): ExpectedContent {
  const { revision, absent }: { readonly revision?: unknown; readonly absent?: unknown } = expected ?? {};
  const misplaced = ["ttl", "ttlMs", "lease", "idempotencyKey", "timeoutMs", "signal"].find(
    (name) => name in Object(expected),
  );
  if (misplaced !== undefined)
    throw invalid(`${misplaced} must be passed in the options argument, not in the expected condition`);
  if (absent === true && revision === undefined) return { kind: "absent" };
  if (absent === undefined && revision !== undefined)
    return { kind: "revision", revision: requireText("revision", revision) };
  throw invalid("expected must be either { revision } or { absent: true }");
}
