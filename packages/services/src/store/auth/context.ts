import { instancePrefix, instanceRegister } from "../base/instance-register.ts";
import type { Access } from "./access.ts";
import { type Caller, system } from "./caller.ts";
import { checkEtcdBackup } from "./etcd-keys.ts";
import type { RequiredPermission, Right } from "./rights.ts";

/** The dependencies of authorization. */
export interface AuthContext {
  readonly access: Access;
  /** The principal of the request. Calls that the node makes for itself pass {@link system}. */
  readonly caller: Caller;
}

/** Returns a copy of the context with another principal. */
export function withCaller<Context>(context: Context, caller: Caller): Context & Pick<AuthContext, "caller"> {
  return { ...context, caller };
}

/** Throws unless the caller has the permission now. Long operations check again, because it may have been revoked. */
export function requirePermission({ access, caller }: AuthContext, call: string, required: RequiredPermission): void {
  if (caller !== system && !access.isOff) access.check({ caller, call, required });
  checkEtcdBackup({ access, caller }, required);
}

// Constructors for the permissions that operations require. Pure.

export const nothing: RequiredPermission = { kind: "nothing" };
export const anyUser: RequiredPermission = { kind: "user" };
export const administrator: RequiredPermission = { kind: "administrator" };

/** Any user with a write permission may use leases. The lease service checks who owns each one. */
export const anyWriter: RequiredPermission = { kind: "some", right: "write", within: "kv/" };

/** Full permissions, for rechecking an administrative operation that was already audited when it started. */
export const everything: RequiredPermission = { kind: "each", wanted: [{ right: "admin", on: "", isWhole: true }] };

const wholeBackup = { right: "backup", on: "", isWhole: true } as const;

/** The permission to start a backup, and to continue it without another entry in the audit log. */
export const backupPermission: Readonly<Record<"start" | "page", RequiredPermission>> = {
  start: { kind: "each", wanted: [wholeBackup], isAudited: true },
  page: { kind: "each", wanted: [wholeBackup] },
};

export function keyPermission(right: Right, key: string): RequiredPermission {
  return { kind: "each", wanted: [{ right, on: `kv/${key}` }] };
}

export function machinePermission(right: Right, machine: string, id: string): RequiredPermission {
  return { kind: "each", wanted: [{ right, on: instanceRegister(machine, id) }] };
}

/** Read permission on any part of a prefix of keys or instances. The response omits the unreadable part. */
export function rangePermission(machine: string | undefined, prefix: string): RequiredPermission {
  const namespace = machine === undefined ? "kv/" : instancePrefix(machine);
  return { kind: "some", right: "read", within: namespace + prefix };
}
