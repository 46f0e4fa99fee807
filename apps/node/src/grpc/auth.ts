import type { AuthChangeRequestReceived, AuthHandlers, Permission, PermissionReceived } from "@quorate/protos/contract";
import { unary } from "./adapter.ts";
import { header } from "./header.ts";
import { ServiceError } from "@quorate/services/base/error";
import { newToken, storedToken, system } from "@quorate/services/auth/caller";
import { type UsersChange, operator } from "@quorate/services/auth/change";
import { accessRegister, adminRole, decodeUsers } from "@quorate/services/auth/content";
import type { Grant, Right } from "@quorate/services/auth/rights";
import type { RequestContext } from "@quorate/services/assembly/services";
import { updateUsers } from "@quorate/services/auth/update-users";

/** The handlers of `quorate.v1.Auth`. */
export function authHandlers(node: RequestContext): AuthHandlers {
  const { access } = node;
  return {
    Status: unary(node, async () => ({ header: header(node), enabled: access.userIndex.users.isEnabled })),
    WhoAmI: unary(node, async (_, __, own) => {
      const { name = "", roles = [], rights } = own.caller.known ?? {};
      const { isEnabled } = access.userIndex.users;
      return {
        header: header(node),
        enabled: isEnabled,
        user: name,
        roles: [...roles],
        permissions: (rights?.grants ?? []).map(wirePermission),
      };
    }),
    List: unary(node, async (_, deadline) => {
      const current = await node.replica().read(accessRegister, deadline);
      const { users, roles } = decodeUsers(current?.payload);
      return {
        header: header(node),
        users: users.map(({ name, roles: given, tokens }) => ({
          name,
          roles: [...given],
          tokens: tokens.map(({ id, createdMs }) => ({ id, createdMs })),
        })),
        roles: [adminRole, ...roles].map(({ name, grants }) => ({ name, permissions: grants.map(wirePermission) })),
      };
    }),
    Change: unary(node, async (request, deadline, own) => {
      const token = newToken(node.random);
      const change = changeIn(request, token);
      const { caller } = own;
      const isTrusted = caller === system || caller.known?.isNode === true;
      const author = isTrusted ? operator : { user: caller.known?.id, token: caller.token };
      try {
        await updateUsers(node, change, author, deadline);
      } catch (error) {
        if (error instanceof ServiceError && error.reason === "PERMISSION_DENIED") {
          access.audit.refused({ user: caller.known?.name, from: caller.from(), call: change.kind }, error.reason);
        }
        throw error;
      }
      const on = subjectOf(change);
      access.audit.allowed({ user: caller.known?.name, from: caller.from(), call: change.kind, on });
      const added = change.kind === "addToken" ? { token, tokenId: change.token.id } : {};
      const warning = change.kind === "enable" ? access.peerWarning() : undefined;
      return { header: header(node), ...added, ...(warning && { warning: `${warning.found}: ${warning.todo}` }) };
    }),
  };
}

function changeIn(request: AuthChangeRequestReceived, token: string): UsersChange {
  const { change, enabled, addUser, deleteUser, giveRole, takeRole, addToken } = request;
  const { revokeToken, addRole, deleteRole, grant, revoke } = request;
  if (change === "enabled") return { kind: enabled === true ? "enable" : "disable" };
  if (addUser !== undefined) return { kind: "addUser", user: addUser, id: crypto.randomUUID() };
  if (deleteUser !== undefined) return { kind: "deleteUser", user: deleteUser, id: "" };
  if (giveRole) return { kind: "giveRole", ...giveRole };
  if (takeRole) return { kind: "takeRole", ...takeRole };
  if (addToken !== undefined) {
    return { kind: "addToken", user: addToken, token: storedToken(token, Date.now()) };
  }
  if (revokeToken !== undefined) return { kind: "revokeToken", token: revokeToken };
  if (addRole !== undefined) return { kind: "addRole", role: addRole };
  if (deleteRole !== undefined) return { kind: "deleteRole", role: deleteRole };
  if (grant) return { kind: "grant", role: grant.role, grant: grantIn(grant.permission) };
  if (revoke) return { kind: "revoke", role: revoke.role, grant: grantIn(revoke.permission) };
  throw new ServiceError("INVALID_ARGUMENT", "the request has no change that this node knows", { field: "change" });
}

function grantIn(permission: PermissionReceived | null): Grant {
  const { right = "", on = "", prefix: isPrefix = false } = permission ?? {};
  return { right: right as Right, on, isPrefix };
}

function wirePermission({ right, on, isPrefix }: Grant): Permission {
  return { right, on, prefix: isPrefix };
}

function subjectOf(change: UsersChange): string | undefined {
  if ("grant" in change)
    return `${change.role}: ${change.grant.right} ${change.grant.on}${change.grant.isPrefix ? "*" : ""}`;
  if ("user" in change) return "role" in change ? `${change.user}: ${change.role}` : change.user;
  if ("role" in change) return change.role;
  return "token" in change ? change.token : undefined;
}
