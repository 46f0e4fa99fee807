import { sleep } from "@quorate/primitives";
import { pollMs } from "../../log/peer-client.ts";
import { timers } from "../../log/timing.ts";
import { root } from "../../store/auth/format.ts";
import type { Store } from "../../store/store.ts";
import { EtcdError, isEtcdError } from "../../wire/errors.ts";
import {
  CompareTarget,
  type KeyValue,
  type LeaderKey,
  type ResponseHeader,
  type TxnResponse,
} from "../../wire/messages.ts";
import type { CallContext } from "../api.ts";
import { findKey, findPredecessor, headOf, keyIn, unknownCode } from "./queue.ts";
import { type ElectionParts, Subscription } from "./subscription.ts";

const passingErrors = ["timeout", "tooManyRequests", "noSpace", "corrupt"] as const;

/** A request for a lock, or with a value for leadership. */
interface Claim {
  readonly name: Uint8Array;
  readonly lease: bigint;
  readonly value?: Uint8Array;
}

/** A call's key in a queue. */
interface Place extends LeaderKey {
  readonly header: ResponseHeader;
  /** The revision at which this call wrote the key, unless it never had to wait. */
  readonly waitsSince: number | undefined;
}

/** Joins a queue, and resolves when the key is first. A call that fails while it waits leaves the queue. */
export async function acquire(parts: ElectionParts, claim: Claim, context: CallContext | undefined): Promise<Place> {
  const place = await join(parts, claim, context);
  if (place.waitsSince === undefined) return place;
  try {
    await awaitTurn(parts, place, context?.signal);
    // Another attempt wrote the key while it waited, and could still delete it (E9).
    if (findKey(parts.replica.store, place.key)?.modRevision !== place.waitsSince)
      await reclaim(parts, place, claim, context);
    // etcd reports when a lock was acquired, but when a campaign began.
    return claim.value === undefined ? { ...place, header: parts.replica.header() } : place;
  } catch (error) {
    leave(parts, place).catch((failure: unknown) => parts.onError("unlock", failure));
    throw error;
  }
}

async function join(
  { replica, access }: ElectionParts,
  { name, lease, value }: Claim,
  context: CallContext | undefined,
): Promise<Place> {
  const key = keyIn(name, lease);
  for (let createRevision = 0; ;) {
    context?.signal.throwIfAborted();
    const reads = [{ requestRange: { key } }, { requestRange: headOf(name) }];
    const compare = [{ key, target: CompareTarget.create, createRevision }];
    const txn = { compare, success: [{ requestPut: { key, value, lease } }, ...reads], failure: reads };
    const { header, succeeded, responses } = await access.write<TxnResponse>({ txn }, context);
    const [own, head] = responses.slice(-2).map((op) => op.responseRange?.kvs[0]);
    createRevision = own?.createRevision ?? 0;
    if (own === undefined) continue;
    const waitsSince = head?.createRevision === createRevision ? undefined : own.modRevision;
    const hasValue = value === undefined || Buffer.compare(value, own.value) === 0;
    // A retry rewrites the key of an attempt that waited, so that this attempt can no longer delete it (E9).
    if (succeeded || (hasValue && !mayHaveWaited(replica.store, name, own)))
      return { header, name, key, lease, rev: createRevision, waitsSince };
  }
}

async function reclaim(
  { access }: ElectionParts,
  { key, rev }: Place,
  { lease, value }: Claim,
  context: CallContext | undefined,
): Promise<void> {
  const compare = [{ key, target: CompareTarget.create, createRevision: rev }];
  const txn = { compare, success: [{ requestPut: { key, value, lease } }] };
  if (!(await access.write<TxnResponse>({ txn }, context)).succeeded) throw keyLost();
}

function keyLost(): EtcdError {
  return new EtcdError(unknownCode, "mutex: session is expired");
}

function mayHaveWaited(store: Store, name: Uint8Array, { createRevision, modRevision }: KeyValue): boolean {
  return modRevision < store.compactRevision || findPredecessor(store, name, createRevision, modRevision) !== undefined;
}

async function awaitTurn(
  parts: ElectionParts,
  { name, key, rev }: Place,
  signal: AbortSignal | undefined,
): Promise<void> {
  const { replica } = parts;
  const requireKey = (): void => {
    if (findKey(replica.store, key)?.createRevision !== rev) throw keyLost();
  };
  for (;;) {
    requireKey();
    const predecessor = findPredecessor(replica.store, name, rev);
    if (predecessor === undefined) break;
    const subscription = new Subscription(parts, signal);
    try {
      for (const watched of [key, predecessor.key]) subscription.watch(watched);
      await subscription.wait();
    } finally {
      subscription.close();
    }
  }
  // The lease may have ended in an entry that this gateway lacks.
  await replica.sync();
  requireKey();
  signal?.throwIfAborted();
}

/** Outlasts an outage, because an abandoned key would hold the lock for as long as its lease is renewed. */
async function leave({ replica, access, closing }: ElectionParts, { key, waitsSince }: Place): Promise<void> {
  // The call wrote this key, but its token or permission may have been revoked since.
  const context = { credentials: { commonName: root, receivedAt: 0 } };
  const compare = [{ key, target: CompareTarget.mod, modRevision: waitsSince }];
  while (!closing.aborted && findKey(replica.store, key)?.modRevision === waitsSince) {
    try {
      if (replica.store.isFrozen) await sleep(timers, pollMs);
      else await access.write({ txn: { compare, success: [{ requestDeleteRange: { key } }] } }, context);
    } catch (error) {
      if (!passingErrors.some((name) => isEtcdError(error, name))) throw error;
      await sleep(timers, pollMs);
    }
  }
}
