import { findRole, findUser } from "../../store/auth-changes.ts";
import type { AuthChange } from "../../store/auth/format.ts";
import { sortNames } from "../../store/auth/state.ts";
import { EtcdError, etcdError } from "../../wire/errors.ts";
import type { UserChangePasswordRequest } from "../../wire/messages.ts";
import type { CallContext, Calls } from "../api.ts";
import { type Replica, throwUnavailable } from "../replica.ts";
import type { Access } from "./access.ts";
import { Passwords } from "./passwords.ts";
import type { PortGuard } from "./port-guard.ts";
import { newTokenKey } from "./tokens.ts";

/** etcd's Auth service. */
export function authCalls(
  replica: Replica,
  access: Access,
  guard: PortGuard,
): Pick<Calls, keyof Calls & `${"auth" | "user" | "role"}${string}`> {
  const passwords = new Passwords();
  const change = (auth: AuthChange, context: CallContext | undefined) => access.write({ auth }, context);
  const hash = async (request: UserChangePasswordRequest, context: CallContext | undefined): Promise<string> => {
    await access.requireRoot(context);
    if (request.hashedPassword !== "") throw new EtcdError(3, "hashedPassword is not supported; send the password");
    return await passwords.hash(request.password, context?.signal);
  };
  return {
    ...readCalls(replica, access),
    async authenticate({ name, password }, context) {
      await replica.sync();
      const { store } = replica;
      // Clients that have a user name continue without a token after this error.
      if (!store.auth.isEnabled) throw etcdError("authNotEnabled");
      // The token comes from the same state as the hash, so a change of the password during the check revokes it.
      const [user, issueToken] = [store.auth.users.get(name), access.tokens.prepare(store, name)];
      if (user?.noPassword)
        throw new EtcdError(2, "auth: authentication failed, password was given for no password user");
      if (!(await passwords.verify(password, user?.passwordHash ?? "", context?.signal))) throw etcdError("authFailed");
      return { header: replica.header(), token: issueToken() };
    },
    authEnable: (_, context) => guard.closeFor(() => change({ tokenKey: newTokenKey() }, context)),
    async authDisable(_, context) {
      if (guard.exposure !== undefined) {
        await access.requireRoot(context);
        throw new EtcdError(9, guard.exposure);
      }
      const response = await change({ tokenKey: "" }, context);
      await guard.update().catch(throwUnavailable);
      return response;
    },
    async userAdd(request, context) {
      const noPassword = request.options?.noPassword ?? false;
      const passwordHash = noPassword ? "" : await hash(request, context);
      return await change({ userAdd: { name: request.name, noPassword, passwordHash } }, context);
    },
    async userChangePassword(request, context) {
      // As in etcd, changing to an empty password locks the user out.
      const passwordHash = request.password || request.hashedPassword ? await hash(request, context) : "";
      return await change({ userChangePassword: { name: request.name, passwordHash } }, context);
    },
    userDelete: (userDelete, context) => change({ userDelete }, context),
    userGrantRole: (userGrantRole, context) => change({ userGrantRole }, context),
    userRevokeRole: (userRevokeRole, context) => change({ userRevokeRole }, context),
    roleAdd: (roleAdd, context) => change({ roleAdd }, context),
    roleDelete: (roleDelete, context) => change({ roleDelete }, context),
    roleGrantPermission: (roleGrantPermission, context) => change({ roleGrantPermission }, context),
    roleRevokePermission: (roleRevokePermission, context) => change({ roleRevokePermission }, context),
  };
}

function readCalls(
  replica: Replica,
  access: Access,
): Pick<Calls, "authStatus" | `${"user" | "role"}${"Get" | "List"}`> {
  return {
    async authStatus(_, context) {
      await access.requireRoot(context);
      const { isEnabled, revision } = replica.store.auth;
      return { header: replica.header(), enabled: isEnabled, authRevision: revision };
    },
    async userGet({ name }, context) {
      await replica.sync();
      const permissions = access.permissions(context);
      // As in etcd, an anonymous caller has the empty name, which no user can have.
      if ((permissions.user?.name ?? "") !== name) permissions.requireRoot();
      return { header: replica.header(), roles: findUser(replica.store.auth, name).roles };
    },
    async userList(_, context) {
      await access.requireRoot(context);
      return { header: replica.header(), users: sortNames(replica.store.auth.users.keys()) };
    },
    async roleGet({ role }, context) {
      await replica.sync();
      const permissions = access.permissions(context);
      if (permissions.user?.roles.includes(role) !== true) permissions.requireRoot();
      return { header: replica.header(), perm: findRole(replica.store.auth, role).permissions };
    },
    async roleList(_, context) {
      await access.requireRoot(context);
      return { header: replica.header(), roles: sortNames(replica.store.auth.roles.keys()) };
    },
  };
}
