import { mapConcurrently } from "@quorate/primitives";
import { Passwords } from "../gateway/auth/passwords.ts";
import { type Accounts, type User, root } from "../store/auth/format.ts";
import { EtcdError, isEtcdError } from "../wire/errors.ts";
import type { Permission } from "../wire/messages.ts";
import { methods } from "../wire/methods.ts";
import type { Connection } from "./connection.ts";

/** The passwords that the operator has supplied, by user name. */
export type KnownPasswords = ReadonlyMap<string, string>;

export const noAccounts: Accounts = { isEnabled: false, users: [], roles: [] };

const concurrentReads = 16;
const unimplemented = 12;

/** Whether there is anything to copy. */
export function hasAccounts({ users, roles }: Accounts): boolean {
  return users.length + roles.length > 0;
}

/** Reads the accounts through etcd's API, which reveals nothing about passwords. No password is valid for the result. */
export async function readAccounts(etcd: Pick<Connection, "call">): Promise<Accounts> {
  const userNames = (await etcd.call(methods.userList, {})).users;
  const roleNames = (await etcd.call(methods.roleList, {})).roles;
  const users = await mapConcurrently(userNames, concurrentReads, async (name) => {
    const { roles } = await etcd.call(methods.userGet, { name });
    return { name, roles, passwordHash: "", noPassword: false, passwordRevision: 0 };
  });
  const roles = await mapConcurrently(roleNames, concurrentReads, async (name) => ({
    name,
    permissions: (await etcd.call(methods.roleGet, { role: name })).perm.flatMap(withoutEmptyKey),
  }));
  return { isEnabled: users.length > 0 && (await isAuthEnabled(etcd)), users, roles };
}

/** Gives the users their known passwords. */
export async function withPasswords(accounts: Accounts, known: KnownPasswords): Promise<Accounts> {
  const passwords = new Passwords();
  const users = await mapConcurrently(accounts.users, 1, async (user) => {
    const password = known.get(user.name);
    return password === undefined ? user : { ...user, passwordHash: await passwords.hash(password) };
  });
  return { ...accounts, users };
}

/** Finds a user who can log in after the copy, and set the other passwords. */
export function findAdministrator({ users }: Accounts, known: KnownPasswords): User | undefined {
  return users.find(({ name, roles }) => roles.includes(root) && known.has(name));
}

/** Returns warnings about users without a known password, and about passwords without a user. */
export function passwordWarnings(users: readonly User[], known: KnownPasswords): string[] {
  const missing = users.filter(({ name, noPassword }) => !noPassword && !known.has(name)).map(({ name }) => name);
  const unused = [...known.keys()].filter((name) => !users.some((user) => user.name === name));
  const warnings: string[] = [];
  if (missing.length > 0) {
    warnings.push(
      `cannot copy the passwords of ${missing.join(", ")}; list them in --passwords-file, ` +
        'or run "etcdctl user passwd" after the copy',
    );
  }
  if (unused.length > 0) warnings.push(`the source has no user named ${unused.join(", ")}`);
  return warnings;
}

/** Older releases of etcd stored ranges that start at the empty key, which can no longer be granted. */
function withoutEmptyKey(permission: Permission): Permission[] {
  if (permission.key.length > 0) return [permission];
  return permission.rangeEnd.length > 0 ? [{ ...permission, key: Buffer.of(0) }] : [];
}

async function isAuthEnabled(etcd: Pick<Connection, "call">): Promise<boolean> {
  try {
    return (await etcd.call(methods.authStatus, {})).enabled;
  } catch (error) {
    if (!(error instanceof EtcdError && error.code === unimplemented)) throw error;
  }
  // etcd 3.4 lacks that call, but says why it rejects an empty login.
  try {
    await etcd.call(methods.authenticate, {});
  } catch (error) {
    if (isEtcdError(error, "authNotEnabled")) return false;
    if (!isEtcdError(error, "authFailed")) throw error;
  }
  return true;
}
