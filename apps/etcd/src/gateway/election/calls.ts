import { type Sparse, noBytes } from "../../wire/codec.ts";
import { EtcdError, etcdError } from "../../wire/errors.ts";
import {
  CompareTarget,
  type LeaderKey,
  type LockRequest,
  type RequestOp,
  type TxnResponse,
} from "../../wire/messages.ts";
import type { CallContext, Calls } from "../api.ts";
import { acquire } from "./acquire.ts";
import { headOf, throwWithoutCode, unknownCode } from "./queue.ts";
import type { ElectionParts } from "./subscription.ts";

/** etcd's TTL for a request without a lease, in seconds. Nobody renews it. */
const defaultTtl = 60;

/** The unary calls of etcd's Lock and Election services. They need permissions for the keys under `NAME/`. */
export function electionCalls(
  parts: ElectionParts,
  calls: Pick<Calls, "range" | "deleteRange" | "leaseGrant">,
): Pick<Calls, "lock" | "unlock" | "campaign" | "proclaim" | "leader" | "resign"> {
  const acquireWithLease = async (request: LockRequest, context: CallContext | undefined) => {
    const lease = request.lease || (await calls.leaseGrant({ id: 0n, ttl: defaultTtl }, context)).id;
    return await acquire(parts, { ...request, lease }, context);
  };
  const writeAs = async (leader: LeaderKey | undefined, op: Sparse<RequestOp>, context: CallContext | undefined) => {
    if (leader === undefined) throw new EtcdError(unknownCode, '"leader" field must be provided');
    if (leader.key.length === 0) throw etcdError("emptyKey");
    const compare = [{ key: leader.key, target: CompareTarget.create, createRevision: leader.rev }];
    return await parts.access.write<TxnResponse>({ txn: { compare, success: [op] } }, context);
  };
  return {
    async lock(request, context) {
      const { header, key } = await acquireWithLease(request, context).catch(throwWithoutCode);
      return { header, key };
    },
    unlock: ({ key }, context) =>
      calls.deleteRange({ key, rangeEnd: noBytes, prevKv: false }, context).catch(throwWithoutCode),
    async campaign(request, context) {
      const { header, name, key, rev, lease } = await acquireWithLease(request, context).catch(throwWithoutCode);
      return { header, leader: { name, key, rev, lease } };
    },
    async proclaim({ leader, value }, context) {
      // Without its lease, the key would lead forever.
      const requestPut = { key: leader?.key, value, lease: leader?.lease, ignoreLease: leader?.lease === 0n };
      const { header, succeeded } = await writeAs(leader, { requestPut }, context).catch(throwWithoutCode);
      if (!succeeded) throw new EtcdError(unknownCode, "election: not leader");
      return { header };
    },
    async leader({ name }, context) {
      const { header, kvs } = await calls.range(headOf(name), context).catch(throwWithoutCode);
      if (kvs[0] === undefined) throw new EtcdError(unknownCode, "election: no leader");
      return { header, kv: kvs[0] };
    },
    resign: ({ leader }, context) =>
      writeAs(leader, { requestDeleteRange: { key: leader?.key } }, context).catch(throwWithoutCode),
  };
}
