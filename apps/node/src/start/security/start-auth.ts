import { levelOf, memberWith } from "@quorate/membership";
import type { Clock, Replica, ReplicaStatus } from "@quorate/replica";
import type { StoreId } from "@quorate/synod";
import type { Logger } from "../../base/log.ts";
import { ServiceError } from "@quorate/services/base/error";
import type { Node } from "@quorate/services/assembly/services";
import { Access } from "@quorate/services/auth/access";
import { type UsersChange, operator } from "@quorate/services/auth/change";
import { accessRegister } from "@quorate/services/auth/content";
import { updateUsers } from "../../grpc/auth.ts";
import { notesIn, removeNotes } from "./auth-recovery-file.ts";
import { introduceSelf } from "./member-token.ts";
import { peerKeysLevel } from "@quorate/services/auth/peer-keys";

/** Without a majority it is tried again. */
const againMs = 1_000;

interface AccessSurroundings {
  readonly clock: Clock;
  readonly log: Logger;
  readonly askMs: number;
  /** Undefined until the replica is open. */
  readonly status: () => ReplicaStatus | undefined;
  readonly hasPeerCa: boolean;
}

/** The users of a node's cluster, whose replica is opened later. */
export function accessOf(replica: () => Replica, { clock, log, askMs, status, hasPeerCa }: AccessSurroundings): Access {
  const isMember = (store: string): boolean => {
    const { configuration } = replica().status();
    return configuration !== undefined && memberWith(configuration, store as StoreId) !== undefined;
  };
  return new Access({
    clock,
    log,
    // It throws before there is a replica.
    read: async (deadline) => replica().read(accessRegister, deadline),
    isMember,
    askMs,
    arePeersUnchecked: () => {
      const { configuration } = status() ?? {};
      return !hasPeerCa && configuration !== undefined && levelOf(configuration) < peerKeysLevel;
    },
  });
}

/** What a node has to do for its cluster's users, and for whoever has its directory. */
export function beginAccess(node: Node, directory: string): void {
  introduceSelf(node, directory);
  void obeyNotes(node, directory);
}

/** Makes the changes that somebody with access to the node's directory has left there, as soon as there is a majority. */
async function obeyNotes(node: Node, directory: string): Promise<void> {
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
async function obey(node: Node, directory: string, change: UsersChange): Promise<boolean> {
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
