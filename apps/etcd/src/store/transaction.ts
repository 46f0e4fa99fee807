import { noBytes } from "../wire/codec.ts";
import { EtcdError, etcdError } from "../wire/errors.ts";
import type * as wire from "../wire/messages.ts";
import { fromKey, toKey, toKeyRange } from "./keys.ts";
import { holds, select } from "./queries.ts";
import { isExemptFromQuota, sizeOf, valueOverheadBytes } from "./quota.ts";
import type { Context, State } from "./state.ts";
import { type Version, toKeyValue, tombstone } from "./versions.ts";

/** A small transaction can ask for many copies of the store, so a response has a limit. */
const responseBytesMax = 1024 ** 3;
/** The memory that building and encoding a response takes for each key. */
const responseOverheadBytes = 1024;
/** A response may have every stored version, and this many more, so that its memory is proportional to the store's. */
const extraKeysMax = 20_000;

/** Runs one KV request, whose writes share a revision. The checks are in etcd's order. */
export class Transaction {
  readonly #context: Context;
  readonly #state: State;
  readonly #startRevision: number;
  #succeeded: Set<wire.TxnRequest> | undefined;
  #responseBytes = 0;
  readonly #keysMax: number;
  #responseKeys = 0;

  constructor(context: Context) {
    this.#context = context;
    this.#state = context.state;
    this.#startRevision = context.state.revision;
    this.#keysMax = Math.floor(context.state.sizeBytes / valueOverheadBytes) + extraKeysMax;
  }

  range(request: wire.RangeRequest): wire.RangeResponse {
    if (request.revision > 0) this.#checkRevision(request.revision);
    return this.#finish(this.#range(request));
  }

  put(request: wire.PutRequest): wire.PutResponse {
    this.#checkLease(request);
    this.#checkPuts([request]);
    return this.#put(request);
  }

  deleteRange(request: wire.DeleteRangeRequest): wire.DeleteRangeResponse {
    return this.#finish(this.#deleteRange(request));
  }

  txn(request: wire.TxnRequest): wire.TxnResponse {
    const ops = this.#chooseBranches(request);
    this.#checkPuts(ops.flatMap((op) => op.requestPut ?? []));
    for (const { requestRange } of ops) if (requestRange?.revision) this.#checkRevision(requestRange.revision);
    return this.#finish({ ...this.#txn(request), header: this.#header() });
  }

  /** Returns the operations that will run. Even nested comparisons see the state before the request. */
  #chooseBranches(request: wire.TxnRequest): wire.RequestOp[] {
    const succeeded = request.compare.every((compare) => holds(this.#state, compare));
    if (succeeded) (this.#succeeded ??= new Set()).add(request);
    const ops = succeeded ? request.success : request.failure;
    return ops.flatMap((op) => (op.requestTxn ? this.#chooseBranches(op.requestTxn) : op));
  }

  #checkRevision(revision: number): void {
    if (revision > this.#state.revision) throw etcdError("futureRevision");
    if (revision < this.#state.compactRevision) throw etcdError("compacted");
  }

  #checkLease({ lease }: wire.PutRequest): void {
    if (lease !== 0n && !this.#state.leases.has(lease)) throw etcdError("leaseNotFound");
  }

  #checkPuts(requests: readonly wire.PutRequest[]): void {
    const puts = requests.map((request) => {
      const { value } = this.#contentOf(request);
      this.#checkLease(request);
      return { key: request.key, value, version: 1 };
    });
    const addedBytes = puts.reduce((sum, put) => sum + sizeOf(put), 0);
    if (this.#state.sizeBytes + addedBytes <= this.#context.quotaBytes) return;
    for (const put of puts) {
      const key = toKey(put.key);
      if (isExemptFromQuota(key, put.value, this.#state.index.get(key).length)) continue;
      this.#state.rejectedBytes = addedBytes;
      throw etcdError("noSpace");
    }
  }

  /** Reads the state before the request, so that a put that passed its check cannot fail after a delete. */
  #contentOf(request: wire.PutRequest): Pick<Version, "value" | "lease"> {
    if (!request.ignoreValue && !request.ignoreLease) return request;
    const existing = this.#state.get(toKey(request.key), this.#startRevision);
    if (existing === undefined) throw etcdError("keyNotFound");
    return {
      value: (request.ignoreValue ? existing : request).value,
      lease: (request.ignoreLease ? existing : request).lease,
    };
  }

  #txn(request: wire.TxnRequest): wire.TxnResponse {
    const succeeded = this.#succeeded?.has(request) === true;
    const responses = (succeeded ? request.success : request.failure).map((op): wire.ResponseOp => {
      if (op.requestPut) return { responsePut: this.#put(op.requestPut) };
      if (op.requestDeleteRange) return { responseDeleteRange: this.#deleteRange(op.requestDeleteRange) };
      if (op.requestTxn) return { responseTxn: this.#txn(op.requestTxn) };
      return op.requestRange && this.#isResponding() ? { responseRange: this.#range(op.requestRange) } : {};
    });
    // etcd leaves the header of a nested transaction empty.
    return { header: { revision: 0 }, succeeded, responses };
  }

  #range(request: wire.RangeRequest): wire.RangeResponse {
    const { versions, more, count } = isPlainGet(request) ? this.#get(request) : select(this.#state, request);
    return { header: this.#header(), kvs: this.#output(versions, request.keysOnly), more, count };
  }

  #get({ key, revision }: wire.RangeRequest): ReturnType<typeof select> {
    const found = this.#state.get(toKey(key), revision > 0 ? revision : this.#state.revision);
    return { versions: found ? [found] : [], more: false, count: found ? 1 : 0 };
  }

  #put(request: wire.PutRequest): wire.PutResponse {
    const modRevision = this.#startRevision + 1;
    const previous = this.#state.get(toKey(request.key), modRevision);
    const { value, lease } = this.#contentOf(request);
    const [createRevision, version] = previous ? [previous.createRevision, previous.version + 1] : [modRevision, 1];
    this.#context.write({ change: { key: request.key, createRevision, modRevision, version, value, lease } });
    return { header: this.#header(), prevKv: request.prevKv && previous ? this.#output([previous])[0] : undefined };
  }

  #deleteRange(request: wire.DeleteRangeRequest): wire.DeleteRangeResponse {
    const versions = [...this.#state.index.scan(toKeyRange(request), this.#state.revision)];
    for (const { key } of versions) this.#context.write({ change: tombstone(fromKey(key), this.#startRevision + 1) });
    return { header: this.#header(), deleted: versions.length, prevKvs: request.prevKv ? this.#output(versions) : [] };
  }

  #header(): wire.ResponseHeader {
    return { revision: this.#state.revision };
  }

  #isResponding(): boolean {
    return this.#context.isLocal && this.#responseBytes <= responseBytesMax && this.#responseKeys <= this.#keysMax;
  }

  #output(versions: readonly Version[], keysOnly = false): wire.KeyValue[] {
    for (const { key, value } of versions) {
      this.#responseBytes += responseOverheadBytes + key.length + (keysOnly ? 0 : value.length);
    }
    this.#responseKeys += versions.length;
    if (!this.#isResponding()) return [];
    return versions.map((version) => toKeyValue(keysOnly ? { ...version, value: noBytes } : version));
  }

  #finish<Response>(response: Response): Response {
    const isTooLarge = this.#responseBytes > responseBytesMax;
    if (!isTooLarge && this.#responseKeys <= this.#keysMax) return response;
    const outcome =
      this.#state.revision > this.#startRevision ? "the writes were applied" : "read in pages with a limit";
    const limit = isTooLarge ? "be at most 1 GiB, counting 1 KiB extra per key" : `have at most ${this.#keysMax} keys`;
    throw new EtcdError(8, `a response must ${limit}; ${outcome}`);
  }
}

/** Whether a request reads one key without a filter, which takes one lookup instead of a count and a scan. */
function isPlainGet(request: wire.RangeRequest): boolean {
  const filter =
    request.minModRevision || request.maxModRevision || request.minCreateRevision || request.maxCreateRevision;
  return request.rangeEnd.length === 0 && !request.countOnly && filter === 0;
}
