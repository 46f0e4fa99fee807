import { ServiceError, type Services, type UsersChange, operator, updateUsers } from "@quorate/services/internal";
import { readQueuedChanges, removeQueuedChanges } from "./auth-recovery-file.ts";
import { registerMemberToken } from "./member-token.ts";

/** The retry interval while there is no quorum. */
const retryMs = 1_000;

/** Registers the member token and applies queued recovery changes. */
export function startAuth(node: Services, directory: string): void {
  registerMemberToken(node, directory);
  void applyQueuedChanges(node, directory);
}

/** Applies the changes that an operator queued in the data directory, once there is a quorum. */
async function applyQueuedChanges(node: Services, directory: string): Promise<void> {
  const { clock, leaseExpiry, log, role } = node;
  try {
    const { changes, tooOld } = await readQueuedChanges(directory);
    if (tooOld > 0)
      log.warn(
        `ignoring changes that \`token add --data-dir\` or \`auth disable --data-dir\` saved in ${directory} more than a day ago; run the command again`,
      );
    // Apply the changes sequentially, in file order.
    for (const change of changes) {
      if (leaseExpiry.isStopped) return;
      if (role.relays) {
        log.warn(`the token recovery requests in ${directory} are applied only by a voter; run the command on one`);
        return;
      }
      if (await applyChange(node, directory, change)) continue;
      // Read the file again: it may have grown, and the changes are idempotent.
      clock.after(retryMs, () => void applyQueuedChanges(node, directory));
      return;
    }
    if (changes.length + tooOld > 0) await removeQueuedChanges(directory);
  } catch (error) {
    log.error(`failed to apply the token recovery requests in ${directory}: ${(error as Error).message}`);
  }
}

/** Resolves with false if the change must be retried. */
async function applyChange(node: Services, directory: string, change: UsersChange): Promise<boolean> {
  const { access, clock, log, requestTimeoutMs } = node;
  const on = "user" in change ? change.user : undefined;
  try {
    await updateUsers(node, change, operator, clock.now() + requestTimeoutMs);
    access.audit.allowed({ user: undefined, from: directory, call: change.kind, on });
  } catch (error) {
    if (!(error instanceof ServiceError)) {
      log.warn(`cannot apply a token recovery request in ${directory} yet, retrying: ${(error as Error).message}`);
      return false;
    }
    log.error(`failed to apply a token recovery request in ${directory}: ${error.message}`);
  }
  return true;
}
