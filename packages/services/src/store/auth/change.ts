import { cutText } from "@quorate/protos/codecs";
import { ServiceError, invalidArgument } from "../base/error.ts";
import { machinePrefix } from "../base/instance-register.ts";
import {
  type KeyHolders,
  type MemberToken,
  type Restriction,
  type Role,
  type Token,
  type User,
  type Users,
  adminRole,
  encodeUsers,
  isAdministrator,
} from "./content.ts";
import { type Grant, rightNames } from "./rights.ts";
import { type SealChange, changeSeals } from "./seals.ts";

// Applies one change to the users, roles and tokens, without side effects. It runs inside the compare-and-set, so its
// checks see the current value.

export type UsersChange =
  | { readonly kind: "enable" | "disable" }
  /** Changes no user. It only triggers the update of the peer keys that follows every change. */
  | { readonly kind: "peerKeys"; readonly holders?: KeyHolders }
  | { readonly kind: "restrict"; readonly restriction: Restriction | undefined }
  | ({ readonly kind: "seal" } & SealChange)
  | { readonly kind: "addUser" | "deleteUser"; readonly user: string; readonly id: string }
  | { readonly kind: "giveRole" | "takeRole"; readonly user: string; readonly role: string }
  | { readonly kind: "addToken"; readonly user: string; readonly token: Token }
  | { readonly kind: "revokeToken"; readonly token: string }
  | { readonly kind: "addRole" | "deleteRole"; readonly role: string }
  /** Also removes the member tokens of stores that are no longer members. */
  | { readonly kind: "addNode"; readonly node: MemberToken; readonly members: readonly string[] }
  | { readonly kind: "grant" | "revoke"; readonly role: string; readonly grant: Grant };

/** The authenticated author of a change. */
export interface Author {
  /** The user id; undefined if the caller is not authenticated. */
  readonly user: string | undefined;
  /** The hash of the presented token; undefined for a certificate, which the cluster cannot revoke. */
  readonly token: string | undefined;
}

/** The author of changes that a node makes for itself, for its embedding program, or from a recovery file. */
export const operator = "operator";

const nameBytesMax = 256;
const tokensMax = 100;
const deletedNamesMax = 256;
/** The whole register is replicated on every change, so its size is limited. */
const bytesMax = 512 * 1024;
/**
 * The changes that the size limit applies to. A full register must not prevent a revocation or the joining of a node.
 */
const growingKinds: ReadonlySet<UsersChange["kind"]> = new Set([
  "addUser",
  "giveRole",
  "addToken",
  "addRole",
  "grant",
  "seal",
]);

/** Returns the users after the change. Throws a ServiceError if the change is not allowed. */
export function changeUsers(before: Users, change: UsersChange, by: Author | typeof operator): Users {
  const author = by === operator ? undefined : findAuthor(before, by);
  const isPrivileged = by === operator || (author !== undefined && isAdministrator(before, author));
  if (before.isEnabled && !isPrivileged) {
    throw new ServiceError("PERMISSION_DENIED", "only an administrator can change users, roles and tokens");
  }
  if (change.kind === "enable" && !isPrivileged) {
    const hint =
      "create one with `quorate user add NAME --role admin --out FILE`, then enable authentication with --token-file FILE";
    throw new ServiceError(
      "NO_ADMINISTRATOR",
      `enabling authentication requires the credentials of an administrator: ${hint}`,
    );
  }
  const after =
    change.kind === "seal"
      ? { ...before, seals: changeSeals(before.seals, change) }
      : applyUsersChange(withoutLiftedSeals(before, change, by), change);
  // A node's own changes remove no administrator, and must succeed where administrators have only certificates.
  const isAboutUsers = !["peerKeys", "addNode", "restrict", "seal"].includes(change.kind);
  const canAdminister = (user: User): boolean => isAdministrator(after, user) && canAuthenticate(user, by);
  if (isAboutUsers && after.isEnabled && !after.users.some(canAdminister)) {
    const detail =
      "this change would leave no administrator who can authenticate; first give another user the admin role and a token";
    throw new ServiceError("NO_ADMINISTRATOR", detail);
  }
  if (growingKinds.has(change.kind) && encodeUsers(after).length > bytesMax) {
    const limit = String(bytesMax);
    throw new ServiceError(
      "VALUE_TOO_LARGE",
      `users, roles and tokens must total at most ${limit} bytes; delete unused ones first`,
      { limit },
    );
  }
  return after;
}

/** Anyone may disable authentication that is disabled, but only a member lifts the seals with it. */
function withoutLiftedSeals(users: Users, { kind }: UsersChange, by: Author | typeof operator): Users {
  return kind === "disable" && !users.isEnabled && by === operator ? { ...users, seals: undefined } : users;
}

function findAuthor({ users }: Users, { user: id, token }: Author): User | undefined {
  const author = users.find((user) => user.id === id);
  return token === undefined || author?.tokens.some(({ hash }) => hash === token) ? author : undefined;
}

/**
 * Whether the user is known to have credentials. A certificate counts only if the author of the change has just
 * presented it.
 */
function canAuthenticate({ id, tokens }: User, by: Author | typeof operator): boolean {
  return tokens.length > 0 || (by !== operator && by.user === id && by.token === undefined);
}

function applyUsersChange(before: Users, change: Exclude<UsersChange, SealChange>): Users {
  switch (change.kind) {
    case "enable":
      return { ...before, isEnabled: true };
    case "disable":
      // A restriction outlasts the authentication that superseded it.
      return { ...before, isEnabled: false, restriction: before.isEnabled ? before.restriction : undefined };
    case "restrict":
      return { ...before, restriction: change.restriction };
    case "peerKeys":
      return before;
    case "addUser": {
      const name = validateName("user", change.user);
      if (before.users.some((user) => user.name === name)) throw nameExistsError("user", name);
      return { ...before, users: [...before.users, { name, id: change.id, roles: [], tokens: [] }] };
    }
    case "deleteUser": {
      const { name } = requireByName("user", before.users, change.user);
      const deleted = [...new Set([name, ...(before.deleted ?? [])])].slice(0, deletedNamesMax);
      return { ...before, users: before.users.filter((user) => user.name !== name), deleted };
    }
    case "giveRole":
    case "takeRole": {
      const role = requireByName("role", [adminRole, ...before.roles], change.role).name;
      return updateUser(before, change.user, (user) => {
        const others = user.roles.filter((each) => each !== role);
        return { ...user, roles: change.kind === "giveRole" ? [...others, role] : others };
      });
    }
    case "addToken":
      return updateUser(before, change.user, (user) => {
        // A retry after a lost response must not add the token twice.
        const others = user.tokens.filter(({ id }) => id !== change.token.id);
        if (others.length < tokensMax) return { ...user, tokens: [...others, change.token] };
        const detail = `user ${user.name} already has the maximum of ${tokensMax} tokens; revoke one first`;
        throw new ServiceError("OVERLOADED", detail, { limit: String(tokensMax) });
      });
    case "revokeToken": {
      const owner = before.users.find(({ tokens }) => tokens.some(({ id }) => id === change.token));
      if (owner === undefined) throw nameNotFoundError("token", change.token);
      return updateUser(before, owner.name, (user) => {
        return { ...user, tokens: user.tokens.filter(({ id }) => id !== change.token) };
      });
    }
    case "addRole": {
      const name = validateName("role", change.role);
      if ([adminRole, ...before.roles].some((role) => role.name === name)) throw nameExistsError("role", name);
      return { ...before, roles: [...before.roles, { name, grants: [] }] };
    }
    case "deleteRole": {
      const { name } = requireCustomRole(before, change.role);
      const users = before.users.map((user) => ({ ...user, roles: user.roles.filter((role) => role !== name) }));
      return { ...before, users, roles: before.roles.filter((role) => role.name !== name) };
    }
    case "addNode": {
      const { node, members } = change;
      const others = (before.nodes ?? []).filter(({ store }) => store !== node.store && members.includes(store));
      return { ...before, nodes: [...others, node] };
    }
    case "grant":
    case "revoke": {
      const role = requireCustomRole(before, change.role);
      const grant = validateGrant(change.grant);
      const others = role.grants.filter((each) => !isSameGrant(each, grant));
      if (change.kind === "revoke" && others.length === role.grants.length) {
        throw nameNotFoundError("permission", `${grant.right} on ${grant.on}`);
      }
      const grants = change.kind === "grant" ? [...others, grant] : others;
      return { ...before, roles: before.roles.map((each) => (each === role ? { ...role, grants } : each)) };
    }
  }
}

function updateUser(before: Users, name: string, change: (user: User) => User): Users {
  const found = requireByName("user", before.users, name);
  return { ...before, users: before.users.map((user) => (user === found ? change(user) : user)) };
}

function requireByName<Item extends User | Role>(what: string, items: readonly Item[], given: string): Item {
  const name = validateName(what, given);
  const found = items.find((item) => item.name === name);
  if (found === undefined) throw nameNotFoundError(what, name);
  return found;
}

function requireCustomRole(before: Users, name: string): Role {
  const role = requireByName("role", [adminRole, ...before.roles], name);
  if (role !== adminRole) return role;
  throw invalidArgument("role", "the built-in role admin cannot be changed or deleted");
}

/** Normalizes a name to NFC. Throws INVALID_ARGUMENT for a name that could be mistaken for another. */
function validateName(what: string, given: string): string {
  const name = given.toWellFormed().normalize("NFC");
  const isValid =
    name !== "" && name === name.trim() && !/\p{C}/u.test(name) && Buffer.byteLength(name) <= nameBytesMax;
  if (isValid && given.isWellFormed()) return name;
  const message = `${what} name must be 1 to ${nameBytesMax} bytes without control characters or surrounding spaces, got ${JSON.stringify(given.slice(0, 80))}`;
  throw invalidArgument(what, message);
}

function validateGrant({ right, on, isPrefix }: Grant): Grant {
  const grantError = (detail: string): ServiceError => invalidArgument("permission", detail);
  if (!rightNames.includes(right))
    throw grantError(`permission must be one of ${rightNames.join(", ")}, got ${JSON.stringify(right.slice(0, 80))}`);
  if (right === "backup" && !(isPrefix && on === ""))
    throw grantError(
      `a backup contains all data, so its permission must apply to everything, got ${JSON.stringify(on.slice(0, 80))}`,
    );
  const isValidTarget = /^(kv\/|machine\/[^/]+\/)/.test(on) || (isPrefix && (on === "" || on === machinePrefix));
  if (!isValidTarget || !on.isWellFormed() || Buffer.byteLength(on) > 2_048) {
    throw grantError(
      `permission must apply to kv/KEY, machine/NAME/ID or a prefix of these (at most 2048 bytes), got ${JSON.stringify(on.slice(0, 80))}`,
    );
  }
  return { right, on, isPrefix };
}

function isSameGrant(one: Grant, other: Grant): boolean {
  return one.right === other.right && one.on === other.on && one.isPrefix === other.isPrefix;
}

function nameExistsError(what: string, name: string): ServiceError {
  return new ServiceError("NAME_EXISTS", `${what} ${JSON.stringify(name)} already exists`, { [what]: name });
}

function nameNotFoundError(what: string, given: string): ServiceError {
  // No name or token ID is this long, and the error would be copied several times.
  const name = cutText(given, 1_024);
  return new ServiceError("NAME_NOT_FOUND", `${what} ${JSON.stringify(name)} does not exist`, { [what]: name });
}
