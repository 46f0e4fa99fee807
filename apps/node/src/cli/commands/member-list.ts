import type { Client, Member, Members } from "@quorate/client";
import type { Rows } from "../output.ts";
import { pluralize } from "../../base/text.ts";

/** A member's status in the current configuration. `joining` and `leaving` occur only during a membership change. */
export type MemberStatus = "member" | "joining" | "leaving";

/** Merges both member sets of a configuration: the current members first, then those that are joining. */
export function buildMemberRows(
  members: readonly Member[],
  joining: readonly Member[],
  joint: boolean,
): readonly (Member & { readonly status: MemberStatus })[] {
  const kept = new Set(joining.map(({ storeId }) => storeId));
  const statusOf = ({ storeId }: Member): MemberStatus => (!joint || kept.has(storeId) ? "member" : "leaving");
  const present = new Set(members.map(({ storeId }) => storeId));
  return [
    ...members.map((member) => ({ ...member, status: statusOf(member) })),
    ...joining
      .filter(({ storeId }) => !present.has(storeId))
      .map((member) => ({ ...member, status: "joining" as const })),
  ];
}

/** A row of the member list. `data` is the member's replica lag, if it was requested and is known. */
type MemberRow = Member & {
  readonly status: MemberStatus | "standby";
  readonly data?: string;
  readonly unreachable?: boolean;
};

/** Whether any node has a zone or a role other than voter. */
export function hasRolesOrZones(nodes: readonly Member[]): boolean {
  return nodes.some(({ role = "voter", zone }) => role !== "voter" || zone !== undefined);
}

/**
 * Builds the member table. Every row repeats the epoch, so that each line can be parsed alone. `isWide` adds the columns
 * ROLE and ZONE, which scripts for a cluster without them do not expect.
 */
export function buildMemberTable(
  rows: readonly MemberRow[],
  epoch: number,
  isWide: boolean = hasRolesOrZones(rows),
): Rows {
  return {
    columns: ["NAME", "STATUS", "PEER URL", "STORE ID", "EPOCH", ...(isWide ? ["ROLE", "ZONE"] : [])],
    rows: rows.map((row) => {
      const { name, peerUrl, storeId, role = "voter", zone = "-" } = row;
      return [name, formatStatusCell(row), peerUrl, storeId, String(epoch), ...(isWide ? [role, zone] : [])];
    }),
  };
}

function formatStatusCell({ status, data, unreachable }: MemberRow): string {
  if (status !== "member") return status;
  if (unreachable === true) return "unreachable";
  return data === "catching up" ? data : status;
}

/** The state of a member's data. Replica lag applies only to voters. */
export function dataStateOf({ role, storeId }: Member, lagByStore: ReadonlyMap<string, string>): string {
  if (role === "witness") return "none";
  return role === "suspended" ? "stale" : (lagByStore.get(storeId) ?? "unheard");
}

/** Returns the lines that summarize fault tolerance. Empty if there is nothing to report. */
export function describeTolerance(list: Members, hasQuorum: boolean): string {
  const { members, standbys = [], diskFull = [], failuresTolerated: tolerated } = list;
  const lines = [
    ...standbys.filter(({ neverPromote }) => neverPromote).map(({ name }) => `${name} is never promoted`),
    ...members.filter(({ storeId }) => diskFull.includes(storeId)).map(({ name }) => `${name} has a full disk`),
    ...members
      .filter(({ role }) => role === "suspended")
      .map(({ name }) => `degraded: ${name} is suspended, so there is one current copy of the data`),
  ];
  if (!hasQuorum)
    lines.push("no quorum: reads and writes fail, and this list may be out of date; run `quorate doctor`");
  else if (tolerated !== undefined) {
    lines.push(`the cluster tolerates ${pluralize(tolerated, "more failure")}`);
  }
  return lines.map((line) => `${line}\n`).join("");
}

/**
 * Whether the cluster has a quorum. The member list alone does not show this: a node serves it without a quorum, and
 * reports a failure tolerance of 0 both with a bare quorum and with none.
 */
export async function checkQuorum(
  client: Pick<Client, "health">,
  endpoints: readonly string[],
  { members, unreachable = [], failuresTolerated = 0 }: Members,
): Promise<boolean> {
  if (failuresTolerated > 0) return true;
  const alive = new Set(members.map(({ storeId }) => storeId).filter((storeId) => !unreachable.includes(storeId)));
  const { canServe } = await import("../../diagnostics/recovery-advice.ts");
  // Check the reachable members first, because a health check detects a lost quorum only after a second or two.
  if (!canServe({ members, alive })) return false;
  let isDown = false;
  const checks = endpoints.map(async (endpoint) => {
    if ((await client.health(endpoint)) === "serving") return true;
    isDown = true;
    throw new Error(`${endpoint} is not serving`);
  });
  return await Promise.any(checks).catch(() => !isDown);
}

/** Returns the replica lag by store ID, from the first endpoint that responds. Empty if none does. */
export async function fetchLagByStore(
  client: Pick<Client, "status">,
  endpoints: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const responses = endpoints.map(async (endpoint) => (await client.status(endpoint)).standings);
  const standings = await Promise.any(responses).catch(() => []);
  return new Map(standings.map(({ storeId, state }) => [storeId, state]));
}
