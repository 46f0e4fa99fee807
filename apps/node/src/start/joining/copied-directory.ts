import { ExitCode } from "../../base/exit-code.ts";
import { readMemberToken } from "../security/member-token.ts";
import { formatUrl } from "@quorate/services/values";
import { type Caller, fetchMembers } from "./peer-client.ts";
import type { StartOptions } from "../settings/options.ts";
import { StartRefusal } from "../../base/start-refusal.ts";
import { memberFile } from "../metadata-files.ts";

/**
 * Throws a {@link StartRefusal} if the member that owns this store is running elsewhere. Two processes would vote as
 * one store, and each would appear to have lost the other's writes (R12, R19).
 */
export async function rejectCopiedDirectory(
  { dataDirectory, listen }: StartOptions,
  encryptionFor: Caller["encryptionFor"],
): Promise<void> {
  const membership = await memberFile.read(dataDirectory);
  // This process has bound that address, so no other node can be there.
  if (membership === undefined || membership.address === formatUrl(listen)) return;
  const { node, cluster, stores, address } = membership;
  const caller = { signal: new AbortController().signal, encryptionFor };
  const list = await fetchMembers(address, caller, await readMemberToken(dataDirectory));
  // If the address reaches this node through a proxy or an alias, the request fails, because it is not ready yet.
  if (list?.header?.clusterId !== cluster || list.header.member !== node) return;
  if (!list.members.some(({ name, storeId }) => name === node && stores.includes(storeId))) return;
  const message =
    `${node} is already running at ${address} with the same store as ${dataDirectory}, so one data directory is a copy. ` +
    "To move the member, stop it there first. To test a copy, start it on a network that cannot reach the cluster.";
  throw new StartRefusal(ExitCode.notHealthy, "STORE_MISMATCH", message);
}
