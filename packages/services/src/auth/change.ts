import { ServiceError } from "../base/error.ts";
import {
  type NodePass,
  type Role,
  type Token,
  type User,
  type Users,
  adminRole,
  encodeUsers,
  isAdministrator,
} from "./content.ts";
import { type Grant, rightNames } from "./rights.ts";

// One change of the users, their roles and their tokens. Pure, and made within the compare-and-set, so that what it checks is
// what there is.

export type UsersChange =
  | { readonly kind: "enable" | "disable" }
  /** Changes nothing itself: the peer keys are brought up to date with every change. */
  | { readonly kind: "peerKeys" }
  | { readonly kind: "addUser" | "deleteUser"; readonly user: string; readonly id: string }
  | { readonly kind: "giveRole" | "takeRole"; readonly user: string; readonly role: string }
  | { readonly kind: "addToken"; readonly user: string; readonly token: Token }
  | { readonly kind: "revokeToken"; readonly token: string }
  | { readonly kind: "addRole" | "deleteRole"; readonly role: string }
  /** Those of stores that are no members any more are forgotten. */
  | { readonly kind: "addNode"; readonly node: NodePass; readonly members: readonly string[] }
  | { readonly kind: "grant" | "revoke"; readonly role: string; readonly grant: Grant };

/** Who makes a change, as far as it was proved. */
export interface Author {
  /** The id of the user; undefined for whoever said nothing. */
  readonly user: string | undefined;
  /** The hash of the token that was shown; undefined for a certificate, which nobody here can revoke. */
  readonly token: string | undefined;
}

/** The node itself, for whoever has its directory, and the program that it runs in. */
export const operator = "operator";

const nameBytesMax = 256;
const tokensMax = 100;
const deletedMax = 256;
/** All of it travels whenever it has changed. */
const bytesMax = 512 * 1024;

/** What becomes of the users. Throws the refusal. */
export function changeUsers(before: Users, change: UsersChange, by: Author | typeof operator): Users {
  const author = by === operator ? undefined : authorIn(before, by);
  if (by !== operator && before.isEnabled && (author === undefined || !isAdministrator(before, author))) {
    throw new ServiceError("PERMISSION_DENIED", "only an administrator may do this");
  }
  if (change.kind === "enable" && by !== operator && (author === undefined || !isAdministrator(before, author))) {
    const how =
      "make one with `quorate user add NAME --role admin --out FILE`, then enable users with --token-file FILE";
    throw new ServiceError("NO_ADMINISTRATOR", `users are enabled by an administrator who proves who he is: ${how}`);
  }
  const after = changed(before, change);
  // A node's own changes remove no administrator, and must succeed where administrators have only certificates.
  const isAboutUsers = change.kind !== "peerKeys" && change.kind !== "addNode";
  if (
    isAboutUsers &&
    after.isEnabled &&
    !after.users.some((user) => isAdministrator(after, user) && canProve(user, by))
  ) {
    const detail =
      "nobody would be left who can administer the cluster; give another user the role admin and a token first";
    throw new ServiceError("NO_ADMINISTRATOR", detail);
  }
  if (encodeUsers(after).length > bytesMax) {
    const limit = String(bytesMax);
    throw new ServiceError("VALUE_TOO_LARGE", `users, roles and tokens would have more than ${limit} bytes`, { limit });
  }
  return after;
}

function authorIn({ users }: Users, { user: id, token }: Author): User | undefined {
  const author = users.find((user) => user.id === id);
  return token === undefined || author?.tokens.some(({ hash }) => hash === token) ? author : undefined;
}

/** Of a certificate nobody here knows whether there is one, unless it has just been shown. */
function canProve({ id, tokens }: User, by: Author | typeof operator): boolean {
  return tokens.length > 0 || (by !== operator && by.user === id && by.token === undefined);
}

function changed(before: Users, change: UsersChange): Users {
  switch (change.kind) {
    case "enable":
    case "disable":
      return { ...before, isEnabled: change.kind === "enable" };
    case "peerKeys":
      return before;
    case "addUser": {
      const name = checkedName("user", change.user);
      if (before.users.some((user) => user.name === name)) throw taken("user", name);
      return { ...before, users: [...before.users, { name, id: change.id, roles: [], tokens: [] }] };
    }
    case "deleteUser": {
      const { name } = userNamed(before, change.user);
      const deleted = [...new Set([name, ...(before.deleted ?? [])])].slice(0, deletedMax);
      return { ...before, users: before.users.filter((user) => user.name !== name), deleted };
    }
    case "giveRole":
    case "takeRole": {
      const role = roleNamed(before, change.role).name;
      return withUser(before, change.user, (user) => {
        const others = user.roles.filter((each) => each !== role);
        return { ...user, roles: change.kind === "giveRole" ? [...others, role] : others };
      });
    }
    case "addToken":
      return withUser(before, change.user, (user) => {
        // Whoever did not hear that it was done asks again.
        const others = user.tokens.filter(({ id }) => id !== change.token.id);
        if (others.length < tokensMax) return { ...user, tokens: [...others, change.token] };
        const facts = { limit: String(tokensMax) };
        throw new ServiceError("OVERLOADED", `${user.name} has ${tokensMax} tokens; revoke some first`, facts);
      });
    case "revokeToken": {
      const owner = before.users.find(({ tokens }) => tokens.some(({ id }) => id === change.token));
      if (owner === undefined) throw missing("token", change.token);
      return withUser(before, owner.name, (user) => {
        return { ...user, tokens: user.tokens.filter(({ id }) => id !== change.token) };
      });
    }
    case "addRole": {
      const name = checkedName("role", change.role);
      if ([adminRole, ...before.roles].some((role) => role.name === name)) throw taken("role", name);
      return { ...before, roles: [...before.roles, { name, grants: [] }] };
    }
    case "deleteRole": {
      const { name } = ownRole(before, change.role);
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
      const role = ownRole(before, change.role);
      const grant = checkedGrant(change.grant);
      const others = role.grants.filter((each) => !isSame(each, grant));
      if (change.kind === "revoke" && others.length === role.grants.length) {
        throw missing("permission", `${grant.right} on ${grant.on}`);
      }
      const grants = change.kind === "grant" ? [...others, grant] : others;
      return { ...before, roles: before.roles.map((each) => (each === role ? { ...role, grants } : each)) };
    }
  }
}

function withUser(before: Users, name: string, change: (user: User) => User): Users {
  const found = userNamed(before, name);
  return { ...before, users: before.users.map((user) => (user === found ? change(user) : user)) };
}

function userNamed({ users }: Users, given: string): User {
  const name = checkedName("user", given);
  const found = users.find((user) => user.name === name);
  if (found === undefined) throw missing("user", name);
  return found;
}

function roleNamed({ roles }: Users, given: string): Role {
  const name = checkedName("role", given);
  const found = [adminRole, ...roles].find((role) => role.name === name);
  if (found === undefined) throw missing("role", name);
  return found;
}

function ownRole(before: Users, name: string): Role {
  const role = roleNamed(before, name);
  if (role !== adminRole) return role;
  throw new ServiceError("INVALID_ARGUMENT", "the role admin is always there, and always the same", { field: "role" });
}

/** Two ways to write an accented letter are one name. Throws INVALID_ARGUMENT for what nobody could tell from another one. */
function checkedName(what: string, given: string): string {
  const name = given.toWellFormed().normalize("NFC");
  const isFine = name !== "" && name === name.trim() && !/\p{C}/u.test(name) && Buffer.byteLength(name) <= nameBytesMax;
  if (isFine && given.isWellFormed()) return name;
  const form = `the name of a ${what} has 1 to ${nameBytesMax} bytes, no control characters and no spaces around it`;
  throw new ServiceError("INVALID_ARGUMENT", form, { field: what });
}

function checkedGrant({ right, on, isPrefix }: Grant): Grant {
  const invalid = (detail: string): ServiceError =>
    new ServiceError("INVALID_ARGUMENT", detail, { field: "permission" });
  if (!rightNames.includes(right)) throw invalid(`a right is one of ${rightNames.join(", ")}`);
  const isPlace = /^(kv\/|machine\/[^/]+\/)/.test(on) || (isPrefix && (on === "" || on === "machine/"));
  if (!isPlace || !on.isWellFormed() || Buffer.byteLength(on) > 2_048) {
    throw invalid(
      "a permission is on `kv/` and a key, on `machine/`, its name, `/` and an id, or on a prefix of these",
    );
  }
  return { right, on, isPrefix };
}

function isSame(one: Grant, other: Grant): boolean {
  return one.right === other.right && one.on === other.on && one.isPrefix === other.isPrefix;
}

function taken(what: string, name: string): ServiceError {
  return new ServiceError("NAME_EXISTS", `there is a ${what} ${JSON.stringify(name)} already`, { [what]: name });
}

function missing(what: string, name: string): ServiceError {
  return new ServiceError("NAME_NOT_FOUND", `there is no ${what} ${JSON.stringify(name)}`, { [what]: name });
}
