import type { RegisterRequestReceived } from "@quorate/protos/codecs";
import { membershipOf } from "@quorate/replica/internal";
import type { RequestContext } from "../../assembly/services.ts";
import { hashOf } from "../../store/auth/caller.ts";
import { accessRegister } from "../../store/auth/content.ts";
import { anyUser, everything, nothing, requirePermission } from "../../store/auth/context.ts";
import { peerKeysOfCluster, presentsKey } from "../../store/auth/peer-keys.ts";
import { ServiceError, invalidArgument } from "../../store/base/error.ts";
import { type Registration, encodeDirectory } from "../../cluster/directory/content.ts";
import type { ClusterView } from "../../cluster/directory/local-role.ts";
import { validateZone } from "../../cluster/directory/zone.ts";
import { parsePeerAddress } from "../../cluster/membership.ts";
import { viewOf, toWireView } from "../../cluster/standby/view.ts";
import type { Service } from "../operation.ts";

/** The maximum total length of the machine names in one directory entry. */
const machinesLengthMax = 2_048;

// Register and Heartbeat authorize their callers themselves, because they also accept the token of a node that is not
// registered.
export const Standby: Service<"Standby"> = {
  Register: {
    permission: () => nothing,
    needsCaller: true,
    lane: "control",
    async run(context, request, { deadline }) {
      const { access, directory } = context;
      const { cluster } = localClusterView(context);
      if (request.clusterId !== "" && request.clusterId !== cluster) {
        const message = `${context.name} belongs to cluster ${cluster}, but the node has registered with cluster ${request.clusterId}`;
        throw new ServiceError("CLUSTER_ID_MISMATCH", `${message}; to move it, start it with an empty data directory`);
      }
      // The users are refreshed first. A registration that stale users admitted as anonymous would remain valid after
      // `auth enable`.
      await Promise.all([access.ask(deadline), directory.refresh()]);
      const joinUrl = request.stopping ? undefined : request.node?.peerUrl;
      if (!isFromClusterNode(context, request))
        requirePermission(context, "/quorate.v1.Standby/Register", { kind: "administrator", joinUrl });
      const node = parseRegistration(request);
      if (!request.stopping) rejectTokenForVoter(context, node);
      await (request.stopping ? directory.deregister(node.store, deadline) : directory.register(node, deadline));
      return { view: toWireView(localClusterView(context)) };
    },
  },
  Heartbeat: {
    permission: () => nothing,
    needsCaller: true,
    lane: "control",
    async run(context, { storeId, token, directoryVersion, usersVersion, readUsers }, { deadline }) {
      const { access, directory, role, clock } = context;
      const { cluster } = localClusterView(context);
      const hash = hashOf(token);
      const isRegistered = (): boolean => directory.storeOfToken(hash) === storeId;
      if (readUsers && role.relays) throw new ServiceError("NOT_READY", `${context.name} is not a voter`);
      // The caller may have registered through another voter a moment ago, or been allowed to return as a standby
      // there.
      const isCurrent = isRegistered() || (role.isServing && (await directory.refresh().then(yes, no)));
      const readStartedAt = clock.now();
      const users = readUsers ? await context.replica().read(accessRegister, deadline) : undefined;
      if (readUsers) access.heardOf(users, readStartedAt);
      // The caller is authorized after the read, with the users that it would receive.
      const isTrusted = !access.userIndex.users.isEnabled && context.caller.rights?.isAdministrator === true;
      const invitation = directory.entries.find(({ kind, store }) => kind === "absent" && store === storeId);
      const isNode = isTrusted || context.caller.known?.isNode === true;
      if (!isNode && invitation?.tokenHash !== hash) {
        if (!isCurrent)
          throw new ServiceError("NOT_READY", `${context.name} cannot identify the caller without a quorum`);
        requireAdministrator(context, readUsers ? storeId : undefined);
      }
      if (isRegistered()) directory.heard(storeId);
      const { version, entries } = directory;
      const isNewer = version > Number(directoryVersion);
      return {
        view: toWireView(localClusterView(context)),
        // A standby only repeats the cluster view that it received, so it sends no store id and does not count as a
        // member that confirms the view (G8).
        storeId: role.current === "standby" ? "" : context.replica().status().store,
        serving: role.current === "voter" && role.isServing && isCurrent,
        registered: isRegistered() && !entries.some((entry) => entry.store === storeId && entry.isSuspect === true),
        invited: invitation !== undefined,
        directory: isNode ? { version, payload: isNewer ? encodeDirectory(cluster, entries) : undefined } : null,
        users:
          users !== undefined && users.version > Number(usersVersion)
            ? { version: users.version, payload: users.payload }
            : null,
      };
    },
  },
  // RpcServer handles proxied calls itself. This entry only rejects a call whose metadata names no client.
  Call: {
    permission: () => anyUser,
    // A proxied call may be a renewal. Once it is decoded, it takes the lane of its own operation.
    lane: "control",
    run: () =>
      Promise.reject(
        invalidArgument("quorate-relayed-for", "a relayed call must have the metadata quorate-relayed-for"),
      ),
  },
};

/** After a quorum read, the error also tells a former member that it has been removed, which its peers no longer can. */
function requireAdministrator(context: RequestContext, store: string | undefined): void {
  const { access, caller, replica } = context;
  const error = access.judge({ caller, call: "/quorate.v1.Standby/Heartbeat", required: everything });
  if (error === undefined) return;
  const { cluster = "", configuration } = replica().status();
  const { members, joining } = membershipOf(configuration);
  if (store === undefined || [...members, ...joining].some((member) => member.store === store)) throw error;
  // The hash means something only to a caller that knows the cluster's id.
  throw new ServiceError(error.reason, error.message, { notMemberOf: hashOf(cluster + store) });
}

const [yes, no] = [() => true, () => false];

/**
 * Returns the cluster view (members and epoch) that this standby has received, or else this node's configuration. A
 * removed member thus reports the members that replaced it.
 */
function localClusterView({ replica, role, name }: RequestContext): ClusterView {
  const { cluster, configuration } = replica().status();
  if (role.current === "standby" && role.view !== undefined) return role.view;
  if (cluster !== undefined && configuration !== undefined) return viewOf(cluster, configuration);
  throw new ServiceError("NOT_READY", `${name} is not a member of a cluster`);
}

/** Whether the request proves that it comes from a node of this cluster. */
function isFromClusterNode(
  { access, directory, replica }: RequestContext,
  { token, peerKeys }: RegisterRequestReceived,
): boolean {
  const hash = hashOf(token);
  if (access.userIndex.ofToken(hash)?.isNode === true) return true;
  if (directory.entries.some(({ kind, tokenHash }) => kind === "absent" && tokenHash === hash)) return true;
  const key = peerKeysOfCluster(access.userIndex.users.peerKeys, replica().status().cluster)?.current;
  return key !== undefined && presentsKey(peerKeys, key);
}

/**
 * Rejects the registration of a token for a voter's store. The token would have the rights of a node without appearing
 * in any list. A voter writes its own entry.
 */
function rejectTokenForVoter({ directory, replica }: RequestContext, { store, tokenHash = "" }: Registration): void {
  const voter = membershipOf(replica().status().configuration).members.find(
    (member) => member.store === store && member.role === undefined,
  );
  if (voter === undefined || directory.storeOfToken(tokenHash) === store) return;
  throw new ServiceError("MEMBER_EXISTS", `a standby needs its own store, but ${store} belongs to voter ${voter.node}`);
}

function parseRegistration({ node, token, machines }: RegisterRequestReceived): Registration {
  if (node === null) throw invalidArgument("node", "node is required");
  const { name, storeId: store, zone } = node;
  if (!/^[A-Za-z0-9][\w.-]{0,63}$/.test(name)) {
    throw invalidArgument("name", "a node's name must be 1 to 64 letters, digits, dots, dashes or underscores");
  }
  if (!/^[!-~]{1,64}$/.test(store)) throw invalidArgument("store_id", "store_id must be 1 to 64 printable characters");
  if (token.length < 16) throw invalidArgument("token", `token must have at least 16 characters, got ${token.length}`);
  const problem = zone === "" ? undefined : validateZone(zone);
  if (problem !== undefined) throw invalidArgument("zone", `zone ${problem}`);
  const { length } = machines.join(",");
  if (length > machinesLengthMax) {
    throw invalidArgument(
      "machines",
      `the names of a standby's machines must total at most ${machinesLengthMax} characters, got ${length}`,
    );
  }
  const isMember = node.role !== "" && node.role !== "standby";
  const declared = { zone: zone || undefined, machines, neverPromote: node.neverPromote || undefined };
  return { name, url: parsePeerAddress(node.peerUrl), store, ...declared, tokenHash: hashOf(token), isMember };
}
