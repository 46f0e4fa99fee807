import type { Client, Member } from "@quorate/client";
import type { Rows } from "../output.ts";

/** A member as the cluster lists it. */
export type ListedMember = Member;

/** A member's status in the current configuration. `joining` and `leaving` occur only during a membership change. */
export type MemberStatus = "member" | "joining" | "leaving";

/** Merges both member sets of a configuration: the current members first, then those that are joining. */
export function memberRows(
  members: readonly ListedMember[],
  joining: readonly ListedMember[],
  joint: boolean,
): readonly (ListedMember & { readonly status: MemberStatus })[] {
  const kept = new Set(joining.map(({ storeId }) => storeId));
  const present = new Set(members.map(({ storeId }) => storeId));
  return [
    ...members.map((member) => ({ ...member, status: statusOf(!joint || kept.has(member.storeId)) })),
    ...joining
      .filter(({ storeId }) => !present.has(storeId))
      .map((member) => ({ ...member, status: "joining" as const })),
  ];
}

/** A row of the member list. `data` is the member's replica lag, if it was requested and is known. */
type MemberRow = ListedMember & { readonly status: MemberStatus | "standby"; readonly data?: string };

/** Whether any node has a zone or a role other than voter. */
export function hasPlacement(nodes: readonly ListedMember[]): boolean {
  return nodes.some(({ role = "voter", zone }) => role !== "voter" || zone !== undefined);
}

/**
 * Builds the member table. Every row repeats the epoch, so that each line can be parsed alone. The columns ROLE and ZONE
 * appear only in a cluster that uses them, because scripts for earlier releases expect five fields.
 */
export function memberTable(rows: readonly MemberRow[], epoch: number): Rows {
  const isWide = hasPlacement(rows);
  return {
    columns: ["NAME", "STATUS", "PEER URL", "STORE ID", "EPOCH", ...(isWide ? ["ROLE", "ZONE"] : [])],
    rows: rows.map(({ name, status, data, peerUrl, storeId, role = "voter", zone = "-" }) => [
      name,
      status === "member" && data === "catching up" ? data : status,
      peerUrl,
      storeId,
      String(epoch),
      ...(isWide ? [role, zone] : []),
    ]),
  };
}

/** The state of a member's data. Replica lag applies only to voters. */
export function dataOf({ role, storeId }: ListedMember, lagByStore: ReadonlyMap<string, string>): string {
  if (role === "witness") return "none";
  return role === "suspended" ? "stale" : (lagByStore.get(storeId) ?? "unheard");
}

/** Returns the lines that summarize fault tolerance. Empty if there is nothing to report. */
export function describeTolerance(members: readonly ListedMember[], tolerated: number | undefined): string {
  const suspended = members.find(({ role }) => role === "suspended");
  const degraded =
    suspended === undefined
      ? ""
      : `degraded: ${suspended.name} is suspended, so there is one current copy of the data\n`;
  if (tolerated === undefined) return degraded;
  return `${degraded}the cluster tolerates ${tolerated} more ${tolerated === 1 ? "failure" : "failures"}\n`;
}

/** Returns the replica lag by store ID, from the first endpoint that responds. Empty if none does. */
export async function dataByStore(
  client: Pick<Client, "status">,
  endpoints: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const told = endpoints.map(async (endpoint) => (await client.status(endpoint)).standings);
  const standings = await Promise.any(told).catch(() => []);
  return new Map(standings.map(({ storeId, state }) => [storeId, state]));
}

function statusOf(stays: boolean): MemberStatus {
  return stays ? "member" : "leaving";
}
