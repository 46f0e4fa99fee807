import { EtcdError, etcdError } from "../wire/errors.ts";
import type * as wire from "../wire/messages.ts";
import { toKeyRange } from "./keys.ts";
import type { Context } from "./state.ts";
import { type Accounts, type AuthChange, type AuthRecord, type Role, type User, root } from "./auth/format.ts";
import { type AuthState, sizeOfAccount, sortNames } from "./auth/state.ts";

type Edit = Omit<AuthRecord, "revision">;

/** Accounts do not count against the quota, so that they can be managed while the namespace is full. */
const accountsBytesMax = 8 * 2 ** 20;
/** A user's name is part of each token, and thus of each request's headers. */
const nameBytesMax = 1_024;

/** Runs a write of etcd's Auth service. */
export function changeAuth(context: Context, change: AuthChange): void {
  const { auth } = context.state;
  if (change.tokenKey !== undefined) return setTokenKey(context, change.tokenKey);
  const edits = editsOf(auth, change);
  if (edits.length > 0) commit(context, edits);
}

/** Replaces all users and roles with copies from elsewhere. */
export function replaceAccounts(context: Context, { isEnabled, users, roles }: Accounts, tokenKey: string): void {
  const { auth } = context.state;
  if (isEnabled && tokenKey === "") throw new EtcdError(3, "the token key must not be empty");
  if (isEnabled) requireRootUser(users.findLast(({ name }) => name === root));
  requireRoom([...users, ...roles].reduce((sum, account) => sum + sizeOfAccount(account), 0));
  const [revision, old] = [auth.revision + 1, auth.accounts];
  const edits: Edit[] = [
    ...old.users.map(({ name }) => ({ deletedUser: name })),
    ...old.roles.map(({ name }) => ({ deletedRole: name })),
    ...users.map((user) => ({ user: { ...user, name: checkUserName(user.name), passwordRevision: revision } })),
    ...roles.map((role) => ({ role })),
    { settings: { tokenKey: isEnabled ? tokenKey : "", enabledRevision: revision } },
  ];
  for (const edit of edits) context.write({ auth: { revision, ...edit } });
}

export function findUser({ users }: Pick<AuthState, "users">, name: string): User {
  return users.get(name) ?? fail("userNotFound");
}

export function findRole({ roles }: Pick<AuthState, "roles">, name: string): Role {
  return roles.get(name) ?? fail("roleNotFound");
}

function setTokenKey({ state: { auth }, write }: Context, tokenKey: string): void {
  const enables = tokenKey !== "";
  if (enables === auth.isEnabled) return;
  if (enables) requireRootUser(auth.users.get(root));
  const revision = auth.revision + (enables ? 0 : 1);
  write({ auth: { revision, settings: { tokenKey, enabledRevision: revision } } });
}

function commit({ state: { auth }, write }: Context, edits: readonly Edit[]): void {
  const growthOf = ({ user, role }: Edit): number =>
    sizeOfAccount(user ?? role) - sizeOfAccount(user ? auth.users.get(user.name) : role && auth.roles.get(role.name));
  requireRoom(edits.reduce((sum, edit) => sum + growthOf(edit), auth.sizeBytes));
  const revision = auth.revision + 1;
  // Every change also writes the settings record, which preserves the auth revision after a sweep drops deleted accounts.
  for (const edit of [...edits, { settings: auth.settings }]) write({ auth: { revision, ...edit } });
}

function editsOf(auth: AuthState, change: AuthChange): readonly Edit[] {
  if (change.userAdd) return [{ user: addUser(auth, change.userAdd) }];
  if (change.userDelete) return [{ deletedUser: findUser(auth, protectRoot(auth, change.userDelete.name)).name }];
  if (change.userChangePassword) return [{ user: changePassword(auth, change.userChangePassword) }];
  if (change.userGrantRole) return grantRole(auth, change.userGrantRole);
  if (change.userRevokeRole) return [{ user: revokeRole(auth, change.userRevokeRole) }];
  if (change.roleAdd) return [{ role: addRole(auth, change.roleAdd.name) }];
  if (change.roleDelete) return deleteRole(auth, change.roleDelete.role);
  if (change.roleGrantPermission) return [{ role: grantPermission(auth, change.roleGrantPermission) }];
  if (change.roleRevokePermission) return [{ role: revokePermission(auth, change.roleRevokePermission) }];
  throw new EtcdError(12, "unknown command");
}

function addUser(auth: AuthState, { name, passwordHash, noPassword }: NonNullable<AuthChange["userAdd"]>): User {
  if (auth.users.has(checkUserName(name))) fail("userExists");
  return { name, passwordHash, noPassword, roles: [], passwordRevision: auth.revision + 1 };
}

function changePassword(auth: AuthState, { name, passwordHash }: Pick<User, "name" | "passwordHash">): User {
  const user = findUser(auth, name);
  return { ...user, passwordHash: user.noPassword ? "" : passwordHash, passwordRevision: auth.revision + 1 };
}

function grantRole(auth: AuthState, { user: name, role }: wire.UserGrantRoleRequest): readonly Edit[] {
  const user = findUser(auth, name);
  if (role !== root) findRole(auth, role);
  return user.roles.includes(role) ? [] : [{ user: { ...user, roles: sortNames([...user.roles, role]) } }];
}

function revokeRole(auth: AuthState, { name, role }: wire.UserRevokeRoleRequest): User {
  const user = findUser(auth, role === root ? protectRoot(auth, name) : name);
  if (!user.roles.includes(role)) fail("roleNotGranted");
  return { ...user, roles: user.roles.filter((each) => each !== role) };
}

function addRole(auth: AuthState, name: string): Role {
  if (name === "") fail("roleEmpty");
  if (auth.roles.has(name)) fail("roleExists");
  return { name, permissions: [] };
}

function deleteRole(auth: AuthState, role: string): readonly Edit[] {
  findRole(auth, protectRoot(auth, role));
  const holders = [...auth.users.values()].filter(({ roles }) => roles.includes(role)).map(({ name }) => name);
  return [{ deletedRole: role }, ...sortNames(holders).map((name) => ({ user: revokeRole(auth, { name, role }) }))];
}

function grantPermission(auth: AuthState, { name, perm }: wire.RoleGrantPermissionRequest): Role {
  if (perm === undefined) fail("permissionNotGiven");
  const { start, end } = toKeyRange(perm);
  if (start === "" || (end !== undefined && end <= start)) fail("invalidAuthManagement");
  const { permissions } = findRole(auth, name);
  if (permissions.some((each) => hasSameRange(each, perm)))
    return { name, permissions: permissions.map((each) => (hasSameRange(each, perm) ? perm : each)) };
  return { name, permissions: [...permissions, perm].toSorted((a, b) => Buffer.compare(a.key, b.key)) };
}

function revokePermission(auth: AuthState, request: wire.RoleRevokePermissionRequest): Role {
  const { name, permissions } = findRole(auth, request.role);
  const kept = permissions.filter((each) => !hasSameRange(each, request));
  return kept.length < permissions.length ? { name, permissions: kept } : fail("permissionNotGranted");
}

function hasSameRange(a: wire.Permission, b: Omit<wire.Permission, "permType">): boolean {
  return Buffer.compare(a.key, b.key) === 0 && Buffer.compare(a.rangeEnd, b.rangeEnd) === 0;
}

/** Returns the name of an account that may be removed. */
function protectRoot({ isEnabled }: AuthState, name: string): string {
  return isEnabled && name === root ? fail("invalidAuthManagement") : name;
}

function checkUserName(name: string): string {
  const bytes = Buffer.byteLength(name);
  if (bytes > nameBytesMax) throw new EtcdError(3, `a user name must be at most ${nameBytesMax} bytes, got ${bytes}`);
  return name || fail("userEmpty");
}

function requireRootUser(user: User | undefined): void {
  if (user?.roles.includes(root) !== true) fail(user ? "rootRoleMissing" : "rootUserMissing");
}

function requireRoom(bytes: number): void {
  if (bytes > accountsBytesMax)
    throw new EtcdError(8, `users and roles must take at most ${accountsBytesMax} bytes, got ${bytes}`);
}

function fail(name: Parameters<typeof etcdError>[0]): never {
  throw etcdError(name);
}
