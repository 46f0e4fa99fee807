import type { AuthChangeRequest } from "@quorate/protos/contract";
import { services } from "@quorate/protos/calls";
import { parseUint64 } from "../input/integer.ts";
import { invalidArgument, requireOnly, requireOptions } from "../input/validate.ts";
import type { CallOptions, Runner } from "../operations/runner.ts";

/** A right that a role grants on keys or state machine instances. */
export interface Permission {
  /** `read`, `write`, `execute`, `backup`, or `admin`, which includes the others. */
  readonly right: string;
  /** The resource: `kv/KEY` or `machine/NAME/ID`. */
  readonly on: string;
  /** If true, the permission covers every resource that starts with `on`. An empty `on` then covers all resources. */
  readonly prefix: boolean;
}

/** The user as which a client is authenticated. */
export interface Identity {
  /** Whether authentication is enabled. */
  readonly enabled: boolean;
  /** The user name. Undefined if the client sent no credentials, or if they match no user. */
  readonly user: string | undefined;
  readonly roles: readonly string[];
  readonly permissions: readonly Permission[];
}

/** A user, with its roles and tokens. */
export interface User {
  readonly name: string;
  readonly roles: readonly string[];
  /** The ID and creation time of each token, without the secrets. */
  readonly tokens: readonly { readonly id: string; readonly createdMs: number }[];
}

/** A named set of permissions. */
export interface Role {
  readonly name: string;
  readonly permissions: readonly Permission[];
}

/** One change to users, roles or tokens, such as `{ addUser: "alice" }`. */
export type AuthChange =
  | { readonly enabled: boolean }
  | { readonly addUser: string }
  | { readonly deleteUser: string }
  | { readonly giveRole: { readonly user: string; readonly role: string } }
  | { readonly takeRole: { readonly user: string; readonly role: string } }
  /** Creates a token for the named user. */
  | { readonly addToken: string }
  /** Revokes the token with this ID. */
  | { readonly revokeToken: string }
  | { readonly addRole: string }
  | { readonly deleteRole: string }
  | { readonly grant: { readonly role: string; readonly permission: Permission } }
  | { readonly revoke: { readonly role: string; readonly permission: Permission } };

/** Manages the users, roles and tokens of a cluster. */
export interface Auth {
  /** Reports whether authentication is enabled. Requires no credentials. */
  isEnabled(options?: CallOptions): Promise<boolean>;
  /** Returns this client's user name, roles and permissions. */
  whoAmI(options?: CallOptions): Promise<Identity>;
  /** Lists all users and roles. Requires an administrator. */
  list(options?: CallOptions): Promise<{ readonly users: readonly User[]; readonly roles: readonly Role[] }>;
  /** Applies one change. For `addToken` the result contains the token's secret, which cannot be retrieved later. */
  change(
    change: AuthChange,
    options?: CallOptions,
  ): Promise<{
    readonly token: string | undefined;
    readonly tokenId: string | undefined;
    /** After enabling authentication: describes any access that is still unprotected. */
    readonly warning?: string;
  }>;
}

export function createAuthApi(runner: Runner): Auth {
  const { Status, WhoAmI, List, Change } = services.Auth;
  return {
    async isEnabled(options = {}) {
      requireOptions(options);
      return (await runner.runUnary("isEnabled", "read", Status, {}, options)).enabled;
    },
    async whoAmI(options = {}) {
      requireOptions(options);
      const { enabled, user, roles, permissions } = await runner.runUnary("whoAmI", "read", WhoAmI, {}, options);
      return { enabled, user: user === "" ? undefined : user, roles, permissions };
    },
    async list(options = {}) {
      requireOptions(options);
      const response = await runner.runUnary("list", "read", List, {}, options);
      const users = response.users.map(({ name, roles, tokens }) => {
        return { name, roles, tokens: tokens.map(({ id, createdMs }) => ({ id, createdMs: parseUint64(createdMs) })) };
      });
      return { users, roles: response.roles };
    },
    async change(change, options = {}) {
      requireOptions(options);
      const request = validateAuthChange(change);
      const { token, tokenId, warning } = await runner.runUnary("change", "write", Change, request, options);
      return { token: token || undefined, tokenId: tokenId || undefined, ...(warning && { warning }) };
    },
  };
}

const changeNames = {
  enabled: true,
  addUser: true,
  deleteUser: true,
  giveRole: true,
  takeRole: true,
  addToken: true,
  revokeToken: true,
  addRole: true,
  deleteRole: true,
  grant: true,
  revoke: true,
  // Only quorate-etcd sends these, so AuthChange omits them.
  restrict: true,
  seal: true,
};

/**
 * Validates a change. Protobuf encoding would silently drop unknown properties, and keep only one of several changes.
 */
function validateAuthChange(change: AuthChange): AuthChangeRequest {
  requireOnly(change, changeNames);
  const request = change as AuthChangeRequest;
  const given = Object.entries(request).flatMap(([name, value]) => (value !== undefined ? [name] : []));
  if (given.length > 1) throw invalidArgument(`auth.change takes one change at a time, got ${given.join(" and ")}`);
  const { giveRole, takeRole, grant, revoke } = request;
  requireOnly(giveRole ?? takeRole ?? undefined, { user: true, role: true });
  requireOnly(grant ?? revoke ?? undefined, { role: true, permission: true });
  requireOnly((grant ?? revoke)?.permission ?? undefined, { right: true, on: true, prefix: true }, "permission");
  return request;
}
