import { ServiceError } from "@quorate/services/base/error";
import { type UsersChange, operator } from "@quorate/services/auth/change";
import { updateUsers } from "@quorate/services/auth/update-users";
import { notesIn, removeNotes } from "./auth-recovery-file.ts";
import { introduceSelf } from "./member-token.ts";
import type { Services } from "@quorate/services/assembly/services";

/** Without a majority it is tried again. */
const againMs = 1_000;

/** What a node has to do for its cluster's users, and for whoever has its directory. */
export function beginAccess(node: Services, directory: string): void {
  introduceSelf(node, directory);
  void obeyNotes(node, directory);
}

/** Makes the changes that somebody with access to the node's directory has left there, as soon as there is a majority. */
async function obeyNotes(node: Services, directory: string): Promise<void> {
  const { clock, leaseExpiry, log } = node;
  try {
    const { changes, tooOld } = await notesIn(directory);
    if (tooOld > 0) log.warn(`the users are not changed as ${directory} asks for: that was more than a day ago`);
    // One after the other, as they were left.
    for (const change of changes) {
      if (leaseExpiry.isStopped) return;
      if (await obey(node, directory, change)) continue;
      // All are read anew: more may be left by then, and none is harmed by being obeyed twice.
      clock.after(againMs, () => void obeyNotes(node, directory));
      return;
    }
    if (changes.length + tooOld > 0) await removeNotes(directory);
  } catch (error) {
    log.error(`the users are not changed as ${directory} asks for: ${(error as Error).message}`);
  }
}

/** Resolves with false if it has to be tried again. */
async function obey(node: Services, directory: string, change: UsersChange): Promise<boolean> {
  const { access, clock, log, requestTimeoutMs } = node;
  const on = "user" in change ? change.user : undefined;
  try {
    await updateUsers(node, change, operator, clock.now() + requestTimeoutMs);
    access.audit.allowed({ user: undefined, from: directory, call: change.kind, on });
  } catch (error) {
    if (!(error instanceof ServiceError)) {
      log.warn(`the users are not changed yet, as ${directory} asks for: ${(error as Error).message}`);
      return false;
    }
    log.error(`the users are not changed as ${directory} asks for: ${error.message}`);
  }
  return true;
}
