import type { handleUnaryCall } from "@grpc/grpc-js";
import {
  type LeaseHandlers,
  type LeasePutRequestReceived,
  type LockHandlers,
  safeInteger,
} from "@quorate/protos/contract";
import { grantLease, listLeases, renewLease, revokeLease, showLease } from "@quorate/services/leases/lease";
import type { Expiry } from "@quorate/services/leases/attach";
import { putWithLease } from "@quorate/services/leases/put";
import { acquireLock, holderOf, releaseLock } from "@quorate/services/leases/lock";
import { putWithLeaseOnce } from "@quorate/services/idempotency/idempotency";
import { isRestricted } from "@quorate/services/leases/permissions";
import { keyPermission } from "@quorate/services/auth/required-permissions";
import { allow } from "@quorate/services/auth/context";
import { ServiceError } from "@quorate/services/base/error";
import { unary } from "./adapter.ts";
import { header } from "./header.ts";
import type { RequestContext } from "@quorate/services/assembly/services";

/** The longest that one call waits for a lock: whoever waits longer calls again. */
const waitMsMax = 30_000;

/** The handlers of `quorate.v1.Lease`. */
export function leaseHandlers(node: RequestContext): LeaseHandlers {
  return {
    Grant: unary(node, async ({ id, ttlMs }, deadline, own) => {
      return { header: header(node), ...(await grantLease(own, { id, ttlMs: integer("ttl_ms", ttlMs) }, deadline)) };
    }),
    KeepAlive: unary(node, async ({ id }, deadline, own) => {
      return { header: header(node), ttlMs: await renewLease(own, id, deadline) };
    }),
    Revoke: unary(node, async ({ id }, deadline, own) => {
      return { header: header(node), revoked: await revokeLease(own, id, deadline) };
    }),
    TimeToLive: unary(node, async ({ id }, deadline, own) => {
      const { keys, ...times } = await showLease(own, id, deadline);
      return { header: header(node), ...times, keys: [...keys] };
    }),
    Put: unary(node, async (request, deadline, own) => {
      const { key, value } = request;
      return { header: header(node), ...(await putWithLease(own, { key, value, life: lifeIn(request) }, deadline)) };
    }),
    PutOnce: unary(node, async ({ idempotencyKey, put }, deadline, own) => {
      if (put === null) throw new ServiceError("INVALID_ARGUMENT", "put is required", { field: "put" });
      const write = { key: put.key, value: put.value, life: lifeIn(put) };
      const { version, created } = await putWithLeaseOnce(own, idempotencyKey, write, deadline);
      return { header: header(node), version, created };
    }),
    List: unary(node, async (request, deadline) => {
      const { ids, next } = await listLeases(node, request, deadline);
      return { header: header(node), ids: [...ids], next };
    }),
  };
}

/** The handlers of `quorate.v1.Lock`. */
export function lockHandlers(node: RequestContext): LockHandlers {
  const untilOf = (waitMs: number, deadline: number): number =>
    Math.min(deadline, node.clock.now() + Math.min(waitMs, waitMsMax));
  return {
    Acquire: waiting(node, async ({ waitMs, ...request }, deadline, own, cancelled) => {
      const { fence, ahead } = await acquireLock(own, request, untilOf(waitMs, deadline), cancelled);
      return { header: header(node), acquired: ahead === 0, fence, ahead };
    }),
    Release: unary(node, async (request, _, own) => {
      return { header: header(node), released: await releaseLock(own, request) };
    }),
    Holder: waiting(node, async ({ name, otherThan, waitMs }, deadline, own, cancelled) => {
      const known = otherThan === undefined ? undefined : integer("other_than", otherThan);
      const holder = await holderOf(node, { name, otherThan: known }, untilOf(waitMs, deadline), cancelled);
      allow(own, "lock holder", keyPermission("read", name));
      // Any user who knows the id of a lease without an owner can revoke it.
      return { header: header(node), ...holder, lease: isRestricted(own) ? "" : holder.lease };
    }),
  };
}

/** A unary handler that may wait for a lock, and is told when its call is cancelled. */
function waiting<Request, Response>(
  node: RequestContext,
  handler: (request: Request, deadline: number, own: RequestContext, cancelled: AbortSignal) => Promise<Response>,
): handleUnaryCall<Request, Response> {
  const limitMs = waitMsMax + 2 * node.requestTimeoutMs;
  return (call, callback) => {
    const cancellation = new AbortController();
    const cancel = (): void => cancellation.abort();
    if (call.cancelled) cancel();
    call.once("cancelled", cancel);
    const handle = unary<Request, Response>(node, (...given) => handler(...given, cancellation.signal), limitMs);
    handle(call, (...answer) => {
      // grpc-js also emits the event when a call ends normally.
      call.off("cancelled", cancel);
      callback(...answer);
    });
  };
}

function lifeIn({ life, lease, ttlMs }: LeasePutRequestReceived): Expiry {
  if (life === "lease" && lease !== undefined) return { lease };
  if (life === "ttlMs" && ttlMs !== undefined) return { ttlMs: integer("ttl_ms", ttlMs) };
  throw new ServiceError("INVALID_ARGUMENT", "a lease, or a time to live, is missing", { field: "life" });
}

function integer(field: string, text: string): number {
  const found = safeInteger(text);
  if (found === undefined) throw new ServiceError("INVALID_ARGUMENT", `${text} is too much for ${field}`, { field });
  return found;
}
