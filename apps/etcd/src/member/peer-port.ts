import type { AuthChange } from "@quorate/client";
import type { EmbeddedNode } from "@quorate/node";
import type { Membership } from "../gateway/api.ts";
import { ignoreOlderCluster, sealNamespace } from "../gateway/auth/seal.ts";
import { rosterKey } from "../gateway/namespace.ts";
import type { Roster } from "./roster.ts";
import type { NodeSettings } from "./settings.ts";
import type { NodeCalls } from "./thread-protocol.ts";

/** The founder starts alone, and adds the other voters in one change. */
const formedEpoch = 3;

/**
 * Adds the call that closes or opens the native API on the peer ports of all members, which would bypass etcd's roles.
 * A member that `etcdctl member add` has announced has no credentials yet, so it may still read the roster and add
 * itself.
 */
export function withPeerPort(
  membership: Membership,
  node: EmbeddedNode,
  roster: Roster,
  { namespace, seeds }: NodeSettings,
): Membership & Pick<NodeCalls, "restrictPeerPort"> {
  let enabled = false;
  const publish = async (): Promise<void> => {
    const { cluster, seats, revision } = await roster.read();
    const announced = seats.filter(({ hasJoined }) => !hasJoined).map(({ peerUrl }) => peerUrl);
    // The witness of a new cluster joins after the voters, without an admission.
    const initial = revision === undefined && cluster.epoch <= formedEpoch ? seeds : [];
    const joinUrls = [...announced, ...initial].filter((url) => !cluster.members.some((each) => each.peerUrl === url));
    const restrict = { enabled, readableKey: rosterKey(namespace, cluster.clusterId), joinUrls };
    await node.auth.change({ restrict } as unknown as AuthChange);
  };
  return {
    ...membership,
    async addMember(request) {
      const member = await membership.addMember(request);
      // The gateway repeats the restriction periodically, and reports its failures.
      if (enabled) await publish().catch(() => undefined);
      return member;
    },
    async restrictPeerPort(isRestricted) {
      // The namespace may have been migrated from an etcd with authentication.
      if (enabled && !isRestricted) await sealNamespace(node, namespace, false).catch(ignoreOlderCluster);
      enabled = isRestricted;
      await publish();
    },
  };
}
