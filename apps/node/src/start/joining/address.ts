import { findMember } from "@quorate/membership/internal";
import type { ReplicaStatus } from "@quorate/replica";
import { formatUrl, isWildcard } from "@quorate/services/values";
import type { StartOptions } from "../settings/options.ts";
import { initialClusterUrlOf } from "../settings/bootstrap-mode.ts";

type AddressOptions = Pick<StartOptions, "name" | "advertiseUrl" | "listen" | "bootstrapMode">;

/** The advertised URL of a node that is not yet a member. `--initial-cluster` can also supply it. */
export function initialAddress({ name, advertiseUrl, listen, bootstrapMode }: AddressOptions): string {
  return advertiseUrl ?? initialClusterUrlOf(bootstrapMode, name) ?? formatUrl(listen);
}

/**
 * The advertised URL of the node with this store. For a member, bootstrap flags are ignored: its address may have
 * changed.
 */
export function advertisedAddressOf(
  options: AddressOptions,
  { stage, configuration, store }: Pick<ReplicaStatus, "stage" | "configuration" | "store">,
): string {
  const member = configuration === undefined ? undefined : findMember(configuration, store);
  if (stage.kind === "blank" || stage.kind === "retired" || member === undefined) return initialAddress(options);
  // The list of an unfinished bootstrap can still be corrected.
  if (stage.kind === "forming" && options.bootstrapMode.kind === "initial-cluster") return initialAddress(options);
  return addressOfMember(options, member.address);
}

/** The advertised URL of a member whose address in the configuration is `known`. */
export function addressOfMember({ name, advertiseUrl, listen, bootstrapMode }: AddressOptions, known: string): string {
  if (advertiseUrl !== undefined) return advertiseUrl;
  // The original `--initial-cluster` keeps working while the configuration still has that address.
  const isAddressUnchanged = initialClusterUrlOf(bootstrapMode, name) === known;
  return isAddressUnchanged || isWildcard(listen) ? known : formatUrl(listen);
}
