import type { Configuration } from "@quorate/membership";
import type { BaseContext } from "../store/base/context.ts";
import { ServiceError } from "../store/base/error.ts";
import type { Directory } from "./directory/directory.ts";
import { type WireMember, membershipOf } from "./header.ts";
import type { ChangeOptions, MembershipChange } from "./membership.ts";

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
  { expectedEpoch, dryRun }: ChangeOptions,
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
  const { epoch } = configuration;
  if (expectedEpoch !== undefined && expectedEpoch !== epoch) {
    const message = `expected epoch ${expectedEpoch}, but the current epoch is ${epoch}`;
    throw new ServiceError("EPOCH_MISMATCH", message, { epoch: String(epoch) });
  }
  return dryRun || (await directory.remove(name, deadline)) ? configuration : undefined;
}
