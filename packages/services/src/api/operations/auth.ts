import type {
  AuthChangeRequestReceived,
  NamespaceSealReceived,
  Permission,
  PermissionReceived,
} from "@quorate/protos/codecs";
import type { RequestContext } from "../../assembly/services.ts";
import { announceUsersChange } from "../../store/auth/announce-users.ts";
import { newToken, toStoredToken, system } from "../../store/auth/caller.ts";
import { type UsersChange, operator } from "../../store/auth/change.ts";
import { accessRegister, adminRole, decodeUsers } from "../../store/auth/content.ts";
import { administrator, anyUser, nothing, requirePermission } from "../../store/auth/context.ts";
import { checkEtcdKeys, isTrusted } from "../../store/auth/etcd-keys.ts";
import { changeSeals, registersOfNamespace } from "../../store/auth/seals.ts";
import { clusterSupports } from "../../store/base/context.ts";
import type { Grant, Right } from "../../store/auth/rights.ts";
import { updateUsers } from "../../store/auth/update-users.ts";
import { ServiceError, invalidArgument } from "../../store/base/error.ts";
import { randomUuid } from "../../store/base/random.ts";
import type { Service } from "../operation.ts";
import { localStatusRule } from "./rules.ts";

export const Auth: Service<"Auth"> = {
  Status: {
    permission: () => nothing,
    lane: "control",
    run: async ({ access }) => ({ enabled: access.userIndex.users.isEnabled }),
  },
  WhoAmI: {
    ...localStatusRule,
    needsCaller: true,
    async run({ access, caller }) {
      const { name, roles, rights } = caller.known ?? {};
      const permissions = rights?.grants.map(toWirePermission);
      return { enabled: access.userIndex.users.isEnabled, user: name, roles, permissions };
    },
  },
  List: {
    permission: () => administrator,
    lane: "control",
    async run(context, _, { deadline }) {
      const { users, roles } = decodeUsers((await context.replica().read(accessRegister, deadline))?.payload);
      return {
        users: users.map(({ name, roles: given, tokens }) => ({
          name,
          roles: given,
          tokens: tokens.map(({ id, createdMs }) => ({ id, createdMs })),
        })),
        roles: [adminRole, ...roles].map(({ name, grants }) => ({ name, permissions: grants.map(toWirePermission) })),
      };
    },
  },
  Change: {
    // The change authorizes its author atomically, against the user table that it replaces.
    permission: () => anyUser,
    lane: "control",
    needsCaller: true,
    async run(context, request, { deadline }) {
      if (request.seal) return await sealNamespace(context, request.seal, deadline);
      const { access, caller } = context;
      const token = newToken(context.random);
      const change = parseUsersChange(context, request, token);
      const { users } = access.userIndex;
      // While authentication is disabled, the change itself accepts any author.
      if (!users.isEnabled && caller.known?.rights.isAdministrator !== true)
        requirePermission(context, "/quorate.v1.Auth/Change", administrator);
      const isOperator = caller === system || caller.known?.isNode === true;
      // Every member of quorate-etcd repeats its restriction periodically.
      if (
        isOperator &&
        change.kind === "restrict" &&
        JSON.stringify(change.restriction) === JSON.stringify(users.restriction)
      )
        return {};
      const author = isOperator ? operator : { user: caller.known?.id, token: caller.token };
      const auditEntry = () => ({ user: caller.known?.name, from: caller.from(), call: change.kind });
      try {
        await updateUsers(context, change, author, deadline);
      } catch (error) {
        if (error instanceof ServiceError && error.reason === "PERMISSION_DENIED")
          access.audit.refused(auditEntry(), error.reason);
        throw error;
      }
      access.audit.allowed({ ...auditEntry(), on: auditSubjectOf(change) });
      await announceUsersChange(context, deadline);
      return change.kind === "addToken" ? { token, tokenId: change.token.id } : {};
    },
  },
};

/** Seals a namespace of quorate-etcd, or lifts its seal, for a caller that may change all its keys (R79). */
async function sealNamespace(
  context: RequestContext,
  { namespace, enabled: isSealed }: NamespaceSealReceived,
  deadline: number,
): Promise<object> {
  const { access, caller } = context;
  if (!clusterSupports(context, "etcdKeys"))
    throw invalidArgument("change", "a namespace with authentication needs format level 9; run `quorate upgrade`");
  const wanted = [{ right: "write", on: registersOfNamespace(namespace), isWhole: true }] as const;
  const change = { kind: "seal", namespace, isSealed, token: caller.known?.isNode ? undefined : caller.token } as const;
  const isNeeded = (): boolean => {
    requirePermission(context, "/quorate.v1.Auth/Change", { kind: "each", wanted });
    checkEtcdKeys(context, { kind: "each", wanted });
    const { seals } = access.userIndex.users;
    return changeSeals(seals, change) !== seals;
  };
  // Every gateway repeats its seal periodically, which must cost no round.
  if (!isNeeded() && isSealed) return {};
  await access.ask(deadline);
  if (!isNeeded()) return {};
  if (isSealed && caller.token === undefined && !isTrusted(context))
    throw invalidArgument("token", "a namespace with authentication needs a token for the nodes; pass --token-file");
  await updateUsers(context, change, operator, deadline);
  access.audit.allowed({
    user: caller.known?.name,
    from: caller.from(),
    call: isSealed ? "seal" : "unseal",
    on: namespace,
  });
  await announceUsersChange(context, deadline);
  return {};
}

function parseUsersChange(
  { clock, random }: RequestContext,
  request: AuthChangeRequestReceived,
  token: string,
): UsersChange {
  const { change, enabled, addUser, deleteUser, giveRole, takeRole, addToken } = request;
  const { revokeToken, addRole, deleteRole, grant, revoke, restrict } = request;
  if (change === "enabled") return { kind: enabled === true ? "enable" : "disable" };
  if (addUser !== undefined) return { kind: "addUser", user: addUser, id: randomUuid(random) };
  if (deleteUser !== undefined) return { kind: "deleteUser", user: deleteUser, id: "" };
  if (giveRole) return { kind: "giveRole", ...giveRole };
  if (takeRole) return { kind: "takeRole", ...takeRole };
  if (addToken !== undefined)
    return { kind: "addToken", user: addToken, token: toStoredToken(token, clock.wall?.() ?? 0) };
  if (revokeToken !== undefined) return { kind: "revokeToken", token: revokeToken };
  if (addRole !== undefined) return { kind: "addRole", role: addRole };
  if (deleteRole !== undefined) return { kind: "deleteRole", role: deleteRole };
  if (grant) return { kind: "grant", role: grant.role, grant: parseGrant(grant.permission) };
  if (revoke) return { kind: "revoke", role: revoke.role, grant: parseGrant(revoke.permission) };
  if (restrict) {
    const { enabled: isRestricted, readableKey, joinUrls } = restrict;
    return { kind: "restrict", restriction: isRestricted ? { readableKey, joinUrls: [...joinUrls] } : undefined };
  }
  throw invalidArgument("change", "the requested user or role change is empty or unsupported by this node");
}

function parseGrant(permission: PermissionReceived | null): Grant {
  const { right = "", on = "", prefix: isPrefix = false } = permission ?? {};
  return { right: right as Right, on, isPrefix };
}

function toWirePermission({ right, on, isPrefix }: Grant): Permission {
  return { right, on, prefix: isPrefix };
}

function auditSubjectOf(change: UsersChange): string | undefined {
  if (change.kind === "seal") return change.namespace;
  if ("grant" in change)
    return `${change.role}: ${change.grant.right} ${change.grant.on}${change.grant.isPrefix ? "*" : ""}`;
  if ("user" in change) return "role" in change ? `${change.user}: ${change.role}` : change.user;
  if ("role" in change) return change.role;
  return "token" in change ? change.token : undefined;
}
