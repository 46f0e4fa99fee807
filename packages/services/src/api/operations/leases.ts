import type { LeasePutRequestReceived } from "@quorate/protos/codecs";
import { leastCost } from "../../store/admission/cost.ts";
import { administrator, anyUser, anyWriter } from "../../store/auth/context.ts";
import {
  type LeaseStatus,
  grantLease,
  listLeases,
  renewLease,
  revokeLease,
  readLeaseStatus,
} from "../../store/leases/lease.ts";
import type { Put } from "../../store/writes/write.ts";
import type { Operation, Service } from "../operation.ts";
import { keyWriteCost, keyWriteRule, pageCost } from "./rules.ts";
import { expiryOf, type Uint64, parseUint64 } from "./fields.ts";
import { put } from "./kv.ts";
import { invalidArgument } from "../../store/base/error.ts";

export const grant: Operation<{ id: string; ttlMs: Uint64 }, { id: string; ttlMs: number }> = {
  permission: () => anyWriter,
  run: (context, { id, ttlMs }, { deadline }) =>
    grantLease(context, { id, ttlMs: parseUint64("ttl_ms", ttlMs) }, deadline),
};

export const keepAlive: Operation<{ id: string }, { ttlMs: number }> = {
  permission: () => anyWriter,
  lane: "control",
  run: async (context, { id }, { deadline }) => ({ ttlMs: await renewLease(context, id, deadline) }),
};

export const revoke: Operation<{ id: string }, { revoked: boolean }> = {
  // The lease service also checks the permission for each attached key.
  permission: () => anyWriter,
  run: async (context, { id }, { deadline }) => ({ revoked: await revokeLease(context, id, deadline) }),
};

export const timeToLive: Operation<{ id: string }, LeaseStatus> = {
  permission: () => anyUser,
  // The keys are filtered after the read, by which time authentication may be enabled.
  needsCaller: true,
  cost: () => pageCost({ limit: 0 }),
  run: (context, { id }, { deadline }) => readLeaseStatus(context, id, deadline),
};

export const list: Operation<{ after: string; limit: number }, { ids: readonly string[]; next: string }> = {
  permission: () => administrator,
  cost: pageCost,
  run: (context, query, { deadline }) => listLeases(context, query, deadline),
};

export const Lease: Service<"Lease"> = {
  Grant: grant,
  KeepAlive: keepAlive,
  Revoke: revoke,
  TimeToLive: timeToLive,
  List: list,
  Put: {
    ...keyWriteRule,
    run: (context, request, call) => put.run(context, parseLeasedPut(request), call),
  },
  PutOnce: {
    permission: (request) => (request.put === null ? anyUser : put.permission(request.put)),
    cost: (request) => (request.put === null ? leastCost : keyWriteCost(request.put)),
    async run(context, { idempotencyKey, put: request }, call) {
      if (request === null) throw invalidArgument("put", "put is required");
      return await put.run(context, { ...parseLeasedPut(request), idempotencyKey }, call);
    },
  },
};

function parseLeasedPut({ key, value, ...request }: LeasePutRequestReceived): Put {
  const expiry = expiryOf(request);
  if (expiry === undefined) throw invalidArgument("life", "either `lease` or `ttl_ms` is required");
  return { key, value, expiry };
}
