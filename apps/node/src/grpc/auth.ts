import { randomBytes } from "node:crypto";
import type { AuthChangeRequestReceived, AuthHandlers, Permission, PermissionReceived } from "@quorate/protos/contract";
import { levelOf, transactionsLevel } from "@quorate/membership";
import { unary } from "./adapter.ts";
import { header } from "./header.ts";
import { ServiceError } from "@quorate/services/base/error";
import type { Node } from "@quorate/services/assembly/services";
import { newToken, storedToken } from "@quorate/services/auth/caller";
import { type Author, type UsersChange, changeUsers, operator } from "@quorate/services/auth/change";
import { accessRegister, adminRole, decodeUsers, encodeUsers } from "@quorate/services/auth/content";
import { withPeerKeys } from "@quorate/services/auth/peer-keys";
import type { Grant, Right } from "@quorate/services/auth/rights";

/** The handlers of `quorate.v1.Auth`. */
export function authHandlers(node: Node): AuthHandlers {
  const { access } = node;
  return {
    Status: unary(node, async () => ({ header: header(node), enabled: access.userIndex.users.isEnabled })),
    WhoAmI: unary(node, async (_, __, own) => {
      const { name = "", roles = [], rights } = own.caller?.known ?? {};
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
      const token = newToken();
      const change = changeIn(request, token);
      const { caller } = own;
      const isTrusted = caller === undefined || caller.known?.isNode === true;
      const author = isTrusted ? operator : { user: caller.known?.id, token: caller.token };
      try {
        await updateUsers(node, change, author, deadline);
      } catch (error) {
        if (error instanceof ServiceError && error.reason === "PERMISSION_DENIED" && caller !== undefined) {
          access.audit.refused({ user: caller.known?.name, from: caller.from(), call: change.kind }, error.reason);
        }
        throw error;
      }
      const on = subjectOf(change);
      access.audit.allowed({ user: caller?.known?.name, from: caller?.from() ?? "", call: change.kind, on });
      const added = change.kind === "addToken" ? { token, tokenId: change.token.id } : {};
      const warning = change.kind === "enable" ? access.peerWarning() : undefined;
      return { header: header(node), ...added, ...(warning && { warning: `${warning.found}: ${warning.todo}` }) };
    }),
  };
}

/** Makes a change of the users, by one compare-and-set. */
export async function updateUsers(
  node: Node,
  change: UsersChange,
  author: Author | typeof operator,
  deadline: number,
): Promise<void> {
  const replica = node.replica();
  const { cluster = "", configuration } = replica.status();
  if (change.kind === "enable" && configuration !== undefined && levelOf(configuration) < transactionsLevel) {
    const detail = "a member may run a release that asks nobody who he is; run `quorate upgrade` first";
    throw new ServiceError("MEMBER_OUTDATED", detail);
  }
  const facts = { cluster, level: configuration === undefined ? 0 : levelOf(configuration) };
  const freshKey = randomBytes(32).toString("base64url");
  const { output } = await replica.change<ServiceError | undefined>(
    accessRegister,
    (current) => {
      try {
        const before = decodeUsers(current?.payload);
        const after = withPeerKeys(changeUsers(before, change, author), facts, freshKey);
        if (after === before) return { kind: "keep", output: undefined };
        return { kind: "write", payload: encodeUsers(after), output: undefined };
      } catch (error) {
        if (error instanceof ServiceError) return { kind: "keep", output: error };
        throw error;
      }
    },
    deadline,
  );
  if (output !== undefined) throw output;
  // Whoever made it here can count on it here.
  await node.access.ask(deadline);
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
    return { kind: "addToken", user: addToken, token: storedToken(token) };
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
