import type { Store } from "../../store/store.ts";
import { noBytes } from "../../wire/codec.ts";
import { EtcdError } from "../../wire/errors.ts";
import { type KeyValue, type RangeRequest, SortOrder, SortTarget } from "../../wire/messages.ts";
import { methods } from "../../wire/methods.ts";

// A lock or an election is a queue of the keys `NAME/LEASE`, in the order of their creation. The client libraries' own
// locks use the same keys, so both kinds exclude each other.

const emptyRange = methods.range.request.decode(noBytes);
export const unknownCode = 2;
const unavailable = 14;

export function keyIn(name: Uint8Array, lease: bigint): Uint8Array {
  return Buffer.concat([name, Buffer.from(`/${lease.toString(16)}`)]);
}

/** The request for the first key of a queue. */
export function headOf(name: Uint8Array): RangeRequest {
  const [key, rangeEnd] = [Buffer.concat([name, Buffer.from("/")]), Buffer.concat([name, Buffer.from("0")])];
  return { ...emptyRange, key, rangeEnd, sortTarget: SortTarget.create, sortOrder: SortOrder.ascend, limit: 1 };
}

/** The key that directly precedes the one created at `createRevision`, by default at the current revision. */
export function findPredecessor(
  store: Store,
  name: Uint8Array,
  createRevision: number,
  revision = 0,
): KeyValue | undefined {
  return store.range({ ...headOf(name), sortOrder: SortOrder.descend, maxCreateRevision: createRevision - 1, revision })
    .kvs[0];
}

export function findKey(store: Store, key: Uint8Array): KeyValue | undefined {
  return store.range({ ...emptyRange, key }).kvs[0];
}

/** etcd's Lock and Election services drop the codes of errors. That of an outage stays, because clients retry on it. */
export function throwWithoutCode(error: unknown): never {
  throw error instanceof EtcdError && error.code !== unavailable ? new EtcdError(unknownCode, error.message) : error;
}
