import type { Client } from "@quorate/client";
import type { Rows } from "../output.ts";

/** A member as the cluster lists it. */
export interface ListedMember {
  readonly name: string;
  readonly storeId: string;
  readonly peerUrl: string;
}

/** What a member is in the present configuration. `joining` and `leaving` exist while a change runs. */
export type MemberStatus = "member" | "joining" | "leaving";

/** Both sets of a configuration as one list: the members in force, then those that are about to join. */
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

/** A row of the list, with how far the member is behind, where that is asked for and known. */
type MemberRow = ReturnType<typeof memberRows>[number] & { readonly data?: string };

/** The table of a list of members. The epoch is the same in every row, so that each line says all of a member. */
export function memberTable(rows: readonly MemberRow[], epoch: number): Rows {
  return {
    columns: ["NAME", "STATUS", "PEER URL", "STORE ID", "EPOCH"],
    rows: rows.map(({ name, status, data, peerUrl, storeId }) => [
      name,
      status === "member" && data === "catching up" ? data : status,
      peerUrl,
      storeId,
      String(epoch),
    ]),
  };
}

/** How far each store is behind, as the endpoint that answers first knows it; nothing if none does. */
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
