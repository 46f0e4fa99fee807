import type { AuthChangeRequest } from "@quorate/protos/contract";
import { services } from "@quorate/protos/calls";
import { integer } from "../input/integer.ts";
import { invalid, requireOnly, requireOptions } from "../input/validate.ts";
import type { CallOptions, Runner } from "../operations/runner.ts";

/** What a role allows: on one key (`kv/KEY`) or instance of a machine (`machine/NAME/ID`), or on all that begin so. */
export interface Permission {
  /** `read`, `write`, `execute`, or `admin`, which is all of them. */
  readonly right: string;
  readonly on: string;
  /** With an empty `on` it is everything there is. */
  readonly prefix: boolean;
}

/** Who a client is to the node that answers. */
export interface Identity {
  /** Whether users are asked who they are. */
  readonly enabled: boolean;
  /** Undefined if nobody is known by what the client shows. */
  readonly user: string | undefined;
  readonly roles: readonly string[];
  readonly permissions: readonly Permission[];
}

export interface User {
  readonly name: string;
  readonly roles: readonly string[];
  /** Never the tokens themselves. */
  readonly tokens: readonly { readonly id: string; readonly createdMs: number }[];
}

export interface Role {
  readonly name: string;
  readonly permissions: readonly Permission[];
}

/** One change of the users, such as `{ addUser: "alice" }`. */
export type AuthChange =
  | { readonly enabled: boolean }
  | { readonly addUser: string }
  | { readonly deleteUser: string }
  | { readonly giveRole: { readonly user: string; readonly role: string } }
  | { readonly takeRole: { readonly user: string; readonly role: string } }
  /** For this user. */
  | { readonly addToken: string }
  /** By its id. */
  | { readonly revokeToken: string }
  | { readonly addRole: string }
  | { readonly deleteRole: string }
  | { readonly grant: { readonly role: string; readonly permission: Permission } }
  | { readonly revoke: { readonly role: string; readonly permission: Permission } };

/** The users of a cluster. All of it rejects with a QuorateError. */
export interface Auth {
  /** Whether users are asked who they are. Anybody may ask this. */
  isEnabled(options?: CallOptions): Promise<boolean>;
  whoAmI(options?: CallOptions): Promise<Identity>;
  /** All users and roles, for administrators. */
  list(options?: CallOptions): Promise<{ readonly users: readonly User[]; readonly roles: readonly Role[] }>;
  /** Makes one change. A token that was added is in the answer, and nowhere else ever again. */
  change(
    change: AuthChange,
    options?: CallOptions,
  ): Promise<{
    readonly token: string | undefined;
    readonly tokenId: string | undefined;
    /** After enabling authentication: what is still unprotected, if anything. */
    readonly warning?: string;
  }>;
}

export function authOf(runner: Runner): Auth {
  const { Status, WhoAmI, List, Change } = services.Auth;
  return {
    async isEnabled(options = {}) {
      requireOptions(options);
      return (await runner.unary({ name: "isEnabled", kind: "read", method: Status, request: {} }, options)).enabled;
    },
    async whoAmI(options = {}) {
      requireOptions(options);
      const { enabled, user, roles, permissions } = await runner.unary(
        { name: "whoAmI", kind: "read", method: WhoAmI, request: {} },
        options,
      );
      return { enabled, user: user === "" ? undefined : user, roles, permissions };
    },
    async list(options = {}) {
      requireOptions(options);
      const answer = await runner.unary({ name: "list", kind: "read", method: List, request: {} }, options);
      const users = answer.users.map(({ name, roles, tokens }) => {
        return { name, roles, tokens: tokens.map(({ id, createdMs }) => ({ id, createdMs: integer(createdMs) })) };
      });
      return { users, roles: answer.roles };
    },
    async change(change, options = {}) {
      requireOptions(options);
      const request = requireChange(change);
      const { token, tokenId, warning } = await runner.unary(
        { name: "change", kind: "write", method: Change, request },
        options,
      );
      return { token: token || undefined, tokenId: tokenId || undefined, ...(warning && { warning }) };
    },
  };
}

const changeNames = [
  "enabled",
  "addUser",
  "deleteUser",
  "giveRole",
  "takeRole",
  "addToken",
  "revokeToken",
  "addRole",
  "deleteRole",
  "grant",
  "revoke",
];

/** The encoding would drop unknown names, and all changes but one. */
function requireChange(change: AuthChange): AuthChangeRequest {
  requireOnly(change, changeNames);
  const request = change as AuthChangeRequest;
  const given = Object.entries(request).flatMap(([name, value]) => (value === undefined ? [] : [name]));
  if (given.length > 1) throw invalid(`auth.change takes one change at a time, got ${given.join(" and ")}`);
  const { giveRole, takeRole, grant, revoke } = request;
  requireOnly(giveRole ?? takeRole ?? {}, ["user", "role"]);
  requireOnly(grant ?? revoke ?? {}, ["role", "permission"]);
  requireOnly((grant ?? revoke)?.permission ?? {}, ["right", "on", "prefix"]);
  return request;
}
