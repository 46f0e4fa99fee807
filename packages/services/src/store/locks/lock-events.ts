import type { Current } from "@quorate/replica";
import { leasePrefix, parseLock, lockPrefix } from "../leases/content.ts";
import type { LockMaintenance } from "./lock-maintenance.ts";
import { pagePrefix } from "./queue-pages.ts";
import type { LockWaiters } from "./lock-waiters.ts";

/** The components of a node that track the locks in its store. */
export interface LockFollowers {
  readonly lockWaiters: LockWaiters;
  readonly lockMaintenance: LockMaintenance;
}

/** Passes on a write of the local store if it concerns locks. */
export function notifyLockFollowers(
  { lockWaiters, lockMaintenance }: LockFollowers,
  register: string,
  current: Current | undefined,
): void {
  if (register.startsWith(lockPrefix)) {
    const lock = current && parseLock(current);
    lockWaiters.lockStored(register, lock);
    lockMaintenance.lockStored(register, lock);
  } else if (register.startsWith(pagePrefix)) {
    lockMaintenance.pageStored(register, current !== undefined);
  } else if (current === undefined && register.startsWith(leasePrefix)) {
    const id = register.slice(leasePrefix.length);
    lockWaiters.leaseEnded(id);
    lockMaintenance.leaseEnded(id);
  }
}
