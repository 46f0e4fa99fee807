import type { RequestContext, Services } from "../../assembly/services.ts";
import { invalidArgument } from "../../store/base/error.ts";
import { keyPermission, requirePermission } from "../../store/auth/context.ts";
import { requestDeadline } from "../../store/base/context.ts";
import { grantLease, revokeLease } from "../../store/leases/lease.ts";
import {
  type Holder,
  acquireLock,
  acquireOrLeave,
  checkLock,
  readHolder,
  releaseLock,
  resumeLock,
} from "../../store/locks/lock.ts";
import { isRestricted } from "../../store/leases/permissions.ts";
import type { AccessRule, Operation, Service } from "../operation.ts";
import { type Uint64, parseUint64 } from "./fields.ts";

/** The longest that one RPC waits for a lock. A client that wants to wait longer calls again. */
const pollMsMax = 30_000;

/** The longest that {@link acquireWithKeepAlive} waits. */
export const waitMsMax: number = 10 * 60_000;

/** The TTL of a lease that {@link acquireWithKeepAlive} grants. */
export const ttlMsDefault = 10_000;

/** A lock requires the permission for the key of the same name. It is checked again after each wait. */
const lockWriteRule: AccessRule<{ readonly name: string }> = {
  permission: ({ name }) => keyPermission("write", name),
  namesLock: true,
  needsCaller: true,
};

const longPollOptions = {
  blocks: true,
  timeoutMs: ({ requestTimeoutMs }: Services): number => pollMsMax + 2 * requestTimeoutMs,
} as const;

/** Acquires a lock for a client that cannot send keep-alives while it waits. Grants a lease unless one is given. */
export const acquireWithKeepAlive: Operation<
  { name: string; lease?: string | undefined; ttlMs?: number | undefined; waitMs: number; value: string },
  { fence: number; lease: string }
> = {
  ...lockWriteRule,
  blocks: true,
  timeoutMs: ({ requestTimeoutMs }) => waitMsMax + 2 * requestTimeoutMs,
  async run(context, { name, lease: given, ttlMs, waitMs, value }, call) {
    checkLock({ name, value });
    if (given !== undefined && ttlMs !== undefined)
      throw invalidArgument("ttl", "ttlMs cannot be combined with lease, which keeps its own TTL");
    const newLease = { id: "", ttlMs: ttlMs ?? ttlMsDefault };
    const lease = given ?? (await grantLease(context, newLease, requestDeadline(context))).id;
    const connection = { ended: call.signal ?? new AbortController().signal, isClosed: () => call.isClosed() };
    try {
      return { fence: await acquireOrLeave(context, { name, lease, by: "", value }, waitMs, connection), lease };
    } catch (error) {
      // If the revocation fails, the lease expires after its TTL.
      if (given === undefined)
        await revokeLease(context, lease, requestDeadline(context)).catch(context.ignoreOperationError);
      throw error;
    }
  },
};

export const release: Operation<
  { name: string; lease: string; by: string; fence?: number | undefined },
  { released: boolean }
> = {
  ...lockWriteRule,
  run: async (context, request) => ({ released: await releaseLock(context, request) }),
};

export const holder: Operation<{ name: string; otherThan?: Uint64 | undefined; waitMs: number }, Holder> = {
  permission: ({ name }) => keyPermission("read", name),
  namesLock: true,
  needsCaller: true,
  ...longPollOptions,
  async run(context, { name, otherThan, waitMs }, { deadline, signal }) {
    const knownFence = otherThan === undefined ? undefined : parseUint64("other_than", otherThan);
    const until = pollDeadline(context, waitMs, deadline);
    const found = await readHolder(context, { name, otherThan: knownFence }, until, signal);
    requirePermission(context, "lock holder", keyPermission("read", name));
    // The lease id is hidden from restricted users, because any user who knows the id of a lease without an owner can
    // revoke it.
    return { ...found, lease: isRestricted(context) ? "" : found.lease };
  },
};

export const Lock: Service<"Lock"> = {
  Acquire: {
    ...lockWriteRule,
    ...longPollOptions,
    async run(context, { waitMs, resumeFence, ...request }, { deadline, signal }) {
      const [resumed, until] = [parseUint64("resume_fence", resumeFence), pollDeadline(context, waitMs, deadline)];
      const { fence, ahead } = await (resumed === 0
        ? acquireLock(context, request, until, signal)
        : resumeLock(context, { ...request, fence: resumed }, until, signal));
      return { acquired: ahead === 0, fence, ahead };
    },
  },
  Release: release,
  Holder: holder,
};

function pollDeadline({ clock }: RequestContext, waitMs: number, deadline: number): number {
  return Math.min(deadline, clock.now() + Math.min(waitMs, pollMsMax));
}
