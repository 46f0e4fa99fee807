import type { Configuration } from "@quorate/membership";
import { checkExpectedEpoch, findChange } from "@quorate/membership/internal";
import { withTimeout } from "@quorate/primitives";
import { type AdminHost, type ChangeOptions, type MembershipChange, membershipOf } from "@quorate/replica/internal";
import type { BaseContext } from "../store/base/context.ts";
import { ServiceError, invalidArgument } from "../store/base/error.ts";
import { UrlError, isSameUrl, parsePeerUrl } from "../store/base/url.ts";
import type { Directory } from "./directory/directory.ts";
import { type WireMember, memberViewOf } from "./header.ts";
import { type HealthContext, currentHealth } from "./health/checks.ts";
import { readyMsMax } from "./health/readiness.ts";
import type { HostDiagnostics } from "./host.ts";

// What a node adds to the replica's admin service: its health checks, its URLs and its standbys.

/** Returns this node as the host of the admin service. */
export function adminHostOf(node: HealthContext & { readonly host: HostDiagnostics }): AdminHost {
  return {
    ...memberViewOf(node),
    clock: node.clock,
    replica: () => node.replica(),
    parseAddress: parsePeerAddress,
    isSameAddress: isSameUrl,
    health: () => currentHealth(node),
    async storeBytes() {
      const measuring = node.host.storeBytes?.().catch(node.ignoreOperationError);
      return measuring && (await withTimeout(node.clock, readyMsMax, measuring));
    },
  };
}

/** Returns the canonical form of a peer URL in a request. Throws INVALID_ARGUMENT. */
export function parsePeerAddress(text: string): string {
  try {
    return parsePeerUrl(text);
  } catch (error) {
    if (!(error instanceof UrlError)) throw error;
    throw invalidArgument("peer_url", error.message);
  }
}

/** Returns the registered standbys in this node's copy of the directory. */
export function listWireStandbys(directory: Pick<Directory, "standbys">): readonly WireMember[] {
  return directory.standbys().map(({ name, store, url, zone, neverPromote }) => ({
    name,
    storeId: store,
    peerUrl: url,
    role: "standby",
    ...(zone === undefined ? {} : { zone }),
    ...(neverPromote && { neverPromote }),
  }));
}

/**
 * Throws if the change adds a standby that must not be promoted. The replica's probe of the new member would fail too,
 * but without this explanation.
 */
export function rejectForbiddenPromotion(directory: Pick<Directory, "standbys">, change: MembershipChange): void {
  const added = change.kind === "set" ? change.members : "peerUrl" in change ? [change] : [];
  const standby = directory
    .standbys()
    .find(({ url, neverPromote }) => neverPromote && added.some(({ peerUrl }) => peerUrl === url));
  if (standby === undefined) return;
  const message = `standby ${standby.name} was started with --never-promote; restart it without that option, or choose another node`;
  throw new ServiceError("INVALID_ARGUMENT", message);
}

/**
 * Unregisters a standby, including one that has stopped and may still return. The epoch does not change (G1). Resolves
 * with the current configuration, or with undefined if the name is a member's or is unknown.
 */
export async function unregisterStandby(
  node: BaseContext & { readonly directory: Directory },
  name: string,
  { expectedEpoch, dryRun, identity }: ChangeOptions,
  deadline: number,
): Promise<Configuration | undefined> {
  const { directory, replica } = node;
  const isMember = (): boolean => {
    const { members, joining } = membershipOf(replica().status().configuration);
    return [...members, ...joining].some((member) => member.node === name);
  };
  if (isMember()) return undefined;
  // The read also brings this node's configuration up to date: the standby may have been promoted.
  await directory.refresh();
  const { configuration } = replica().status();
  if (configuration === undefined || isMember() || !directory.entries.some((entry) => entry.name === name)) {
    return undefined;
  }
  // The request is a retry, and the member that it removed has become a standby since (G8).
  if (identity !== undefined && findChange(configuration, identity.id) !== undefined) return undefined;
  const unmet = checkExpectedEpoch(configuration, expectedEpoch)?.refusal;
  if (unmet !== undefined) throw new ServiceError(unmet.reason, unmet.detail, { epoch: String(configuration.epoch) });
  return dryRun || (await directory.remove(name, deadline)) ? configuration : undefined;
}
