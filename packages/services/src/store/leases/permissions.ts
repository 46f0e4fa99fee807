import { type AuthContext, keyPermission, requirePermission } from "../auth/context.ts";
import { ForwardedCaller } from "../auth/forwarded-caller.ts";
import { type Rights, type Span, coversPrefix, covers } from "../auth/rights.ts";
import { ServiceError } from "../base/error.ts";
import { keyPrefix } from "../kv/list.ts";
import type { Lease } from "./content.ts";
import type { KvContext } from "../kv/kv.ts";
import type { HeapBudget } from "../admission/heap.ts";
import type { LeaseExpiry } from "./expiry.ts";
import type { TtlExpiry } from "./ttl-expiry.ts";

// Authorization of leases (R27).

/** The dependencies of leases. */
export interface LeaseContext extends KvContext, AuthContext {
  readonly leaseExpiry: LeaseExpiry;
  readonly ttlExpiry: TtlExpiry;
  readonly heap: HeapBudget;
  /**
   * Yields the locks of a lease whose names are within a key or prefix. It is injected because locks are built on
   * leases.
   */
  readonly listLocks: (
    node: LeaseContext,
    id: string,
    lease: Lease,
    span: Span,
    deadline: number,
  ) => AsyncIterable<string>;
}

/** The user id to record as the owner of a lease granted to the caller; undefined while authentication is disabled. */
export function ownerFor({ access, caller }: LeaseContext): string | undefined {
  return access.userIndex.users.isEnabled ? caller.known?.id : undefined;
}

/** Whether the caller's use of a lease must be checked: authentication is enabled and the caller is no administrator. */
export function isRestricted({ caller }: LeaseContext): boolean {
  return caller.rights?.isAdministrator !== true;
}

/** Whether the lease has no owner, or the caller is its owner or an administrator. */
export function mayUse(node: LeaseContext, { owner }: Pick<Lease, "owner">): boolean {
  return owner === undefined || !isRestricted(node) || owner === node.caller.actor;
}

/** Whether the owner of the lease, if it has one, may write the register. */
export function mayOwnerWrite(node: LeaseContext, lease: Lease, register: string): boolean {
  const owner = lease.owner === undefined ? undefined : node.access.userIndex.ofId(lease.owner);
  return owner === undefined || !node.access.userIndex.users.isEnabled || owner.rights.allows("write", register);
}

/** Whether the caller may renew the lease, whichever of its recorded keys and locks it still has. */
export function mayRenewUnchecked(node: LeaseContext, lease: Lease): boolean {
  const { rights } = node.caller;
  if (!isRestricted(node)) return true;
  if (rights === undefined || !mayUse(node, lease)) return false;
  const mayWriteKeys = lease.owner === undefined || lease.registers.every((each) => rights.allows("write", each));
  return mayWriteKeys && (lease.lockSpans ?? []).every((span) => isWritable(rights, span));
}

/** Throws unless the caller {@link mayUse} the lease. */
export function checkOwner(node: LeaseContext, call: string, id: string, lease: Pick<Lease, "owner">): void {
  if (mayUse(node, lease)) return;
  throw auditedDenialError(node, call, id, `lease ${id} belongs to another user`);
}

/** Throws unless the caller may attach a key or a lock to the lease. `register` is the key, or the key of the lock's name. */
export function checkAttach(node: LeaseContext, call: string, id: string, lease: Lease, register: string): void {
  checkOwner(node, call, id, lease);
  if (mayOwnerWrite(node, lease, register)) return;
  // The owner could then neither renew nor revoke its lease.
  const message = `the owner of lease ${id} does not have write permission on ${JSON.stringify(register)}`;
  throw auditedDenialError(node, call, id, message);
}

/**
 * The permission to record in a lease before it takes a lock; undefined if none is needed. Permissions are recorded instead of
 * lock names because one lease serves any number of locks, and a user has few permissions.
 */
export function permissionToRecord(
  node: LeaseContext,
  { owner, lockSpans = [] }: Lease,
  name: string,
): Span | undefined {
  const register = keyPrefix + name;
  const coversLock = (span: Span): boolean => covers(span, register);
  if (lockSpans.some(coversLock) || (owner === undefined && !isRestricted(node))) return undefined;
  const user = owner === undefined ? node.caller : node.access.userIndex.ofId(owner);
  return user?.rights?.within("write", keyPrefix).find(coversLock);
}

/**
 * Throws if the lease holds or awaits a lock that the caller may no longer acquire. The holder keeps the lock until the
 * lease expires: it relies on its last renewal, so taking the lock away earlier would create two holders.
 */
export async function checkLockPermissions(
  node: LeaseContext,
  id: string,
  lease: Lease,
  deadline: number,
): Promise<void> {
  const rights = node.caller.rights;
  for (const span of lease.lockSpans ?? []) {
    if (rights !== undefined && isWritable(rights, span)) continue;
    for await (const name of node.listLocks(node, id, lease, span, deadline)) {
      requirePermission(node, "lease keep-alive", keyPermission("write", name));
    }
  }
}

function isWritable(rights: Rights, { on, isPrefix }: Span): boolean {
  return isPrefix ? coversPrefix(rights.within("write", on), on) : rights.allows("write", on);
}

function auditedDenialError({ access, caller }: LeaseContext, call: string, id: string, message: string): ServiceError {
  const auditEntry = { user: caller.known?.name, from: caller.from(), call, on: `lease ${id}` };
  // A denied request returns to its sender, which checks it again and knows the caller's name and address.
  if (!(caller instanceof ForwardedCaller)) access.audit.refused(auditEntry, "PERMISSION_DENIED");
  return new ServiceError("PERMISSION_DENIED", message, { lease: id });
}
