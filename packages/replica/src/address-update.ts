import { type Target, membersOf } from "@quorate/membership";
import type { Replica } from "./api/replica.ts";

/** The store that responded at each address. */
export type Occupants = ReadonlyMap<string, string>;

/**
 * Finds out which store runs at each member's address, if this node's `address` is recorded for another member (R44).
 * The probes also reconnect members that have swapped addresses, each of which would otherwise dial only itself.
 */
export async function locateMembers(replica: Replica, address: string, deadline: number): Promise<Occupants> {
  const { configuration, store } = replica.status();
  const members = configuration === undefined ? [] : membersOf(configuration);
  const occupants = new Map<string, string>();
  if (!members.some((member) => member.address === address && member.store !== store)) return occupants;
  const probe = async (member: Target): Promise<void> => {
    const response = await replica.probe(member.address, deadline);
    if (response !== undefined) occupants.set(member.address, response.store);
  };
  await Promise.all(members.filter((member) => member.address !== address).map(probe));
  return occupants;
}

/**
 * Returns the members with `store` at `address`. Addresses are unique, so the member that had it moves in the same
 * change: to where it was found, which may displace a third member, or else to the address that `store` has left (R44).
 */
export function planAddressUpdate<Listed extends { readonly store: string; readonly address: string }>(
  members: readonly Listed[],
  store: string,
  address: string,
  occupants: Occupants,
): readonly Listed[] {
  const vacated = members.find((member) => member.store === store)?.address;
  if (vacated === undefined) return members;
  const moves = new Map([[store, address]]);
  const findDisplaced = (taken: string) => members.find((each) => each.address === taken && !moves.has(each.store));
  for (let displaced = findDisplaced(address); displaced !== undefined;) {
    const { store: moved } = displaced;
    const next = members.find((each) => occupants.get(each.address) === moved)?.address ?? vacated;
    moves.set(moved, next);
    displaced = findDisplaced(next);
  }
  return members.map((member) => ({ ...member, address: moves.get(member.store) ?? member.address }));
}
