import type { Client } from "@quorate/client";
import type { Rows } from "../output.ts";

/** A member as the cluster lists it. */
export interface ListedMember {
  readonly name: string;
  readonly storeId: string;
  readonly peerUrl: string;
}

/** A member's role in the current configuration. `joining` and `leaving` occur only during a membership change. */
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
type MemberRow = ReturnType<typeof memberRows>[number] & { readonly data?: string };

/** Builds the member table. Every row repeats the epoch, so that each line can be parsed alone. */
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
