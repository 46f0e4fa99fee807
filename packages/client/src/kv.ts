import type { ExpectedContent } from "@quorate/protos/contract";
import type { CallOptions, Operator, Runner } from "./operations/runner.ts";
import { type OnceOptions, deleteOnce, stepOnce } from "./transactions/once.ts";
import { invalid, requireText, requireValue, requireOptions } from "./input/validate.ts";

/** What a key holds. */
export interface Entry {
  readonly value: Uint8Array;
  /** Opaque; what compareAndSet and a conditional delete compare. */
  readonly revision: string;
  /** Changes since the key was created. */
  readonly version: number;
}

/** What a key holds after a write. */
export interface Written {
  readonly revision: string;
  readonly version: number;
}

/** What compareAndSet expects: a revision, or that there is no such key. */
export type ExpectedEntry =
  | { readonly revision: string; readonly absent?: never }
  | { readonly absent: true; readonly revision?: never };

/** Options of a delete. */
export interface DeleteOptions extends CallOptions, OnceOptions {
  /** Delete only this revision, else reject with REVISION_MISMATCH. */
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

  /** Reads a key; undefined if there is none. */
  async get(key: string, options: CallOptions = {}): Promise<Entry | undefined> {
    requireOptions(options);
    const operation = { kind: "get", key: requireText("the key", key) } as const;
    const { value, revision, version } = await this.operator.operate("get", "read", operation, options);
    if (value === undefined) return undefined;
    // What arrives is a view on the received frame, which it would keep alive.
    return { value: new Uint8Array(value), revision, version };
  }

  /** Writes a key, whatever it holds. */
  async put(
    key: string,
    value: string | Uint8Array,
    options: CallOptions & OnceOptions = {},
  ): Promise<Written & { readonly created: boolean }> {
    requireOptions(options, "idempotencyKey", "ttlMs", "lease");
    const operation = { kind: "put", key: requireText("the key", key), value: requireValue(value) } as const;
    const { revision, version, created } =
      options.idempotencyKey === undefined
        ? await this.operator.operate("put", "write", operation, options)
        : await stepOnce(this.runner, "put", operation, options);
    return { revision, version, created };
  }

  /** Deletes a key; resolves with 0 if there was none. */
  async delete(key: string, options: DeleteOptions = {}): Promise<{ readonly deleted: number }> {
    requireOptions(options, "ifRevision", "idempotencyKey");
    const { ifRevision } = options;
    const operation = {
      kind: "delete",
      key: requireText("the key", key),
      ifRevision: ifRevision === undefined ? undefined : requireText("ifRevision", ifRevision),
    } as const;
    const { deleted } =
      options.idempotencyKey === undefined
        ? await this.operator.operate("delete", "write", operation, options)
        : await deleteOnce(this.runner, operation, options);
    return { deleted };
  }

  /** Writes a key if it holds what is expected, else rejects with REVISION_MISMATCH or KEY_EXISTS. */
  async compareAndSet(
    key: string,
    expected: ExpectedEntry,
    value: string | Uint8Array,
    options: CallOptions & OnceOptions = {},
  ): Promise<Written> {
    requireOptions(options, "idempotencyKey");
    const operation = {
      kind: "compareAndSet",
      key: requireText("the key", key),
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

/** Validates what a conditional write expects. An {@link Entry} may be passed as it was read. */
export function requireExpected(expected: ExpectedEntry): ExpectedContent {
  const { revision, absent }: { readonly revision?: unknown; readonly absent?: unknown } = expected ?? {};
  const misplaced = ["ttl", "ttlMs", "lease", "idempotencyKey", "timeoutMs", "signal"].find(
    (name) => name in Object(expected),
  );
  if (misplaced !== undefined) throw invalid(`${misplaced} is not part of the expected content`);
  if (absent === true && revision === undefined) return { kind: "absent" };
  if (absent === undefined && revision !== undefined)
    return { kind: "revision", revision: requireText("the revision", revision) };
  throw invalid("compareAndSet expects { revision } or { absent: true }");
}
