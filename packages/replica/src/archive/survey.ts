import { type Configuration, type Member, dataQuorum, memberWith, membersOf, rejoinedAfter } from "@quorate/membership";
import { isQuorum } from "@quorate/synod";
import type { StoreHead, StorePage } from "../api/ports.ts";
import { type DurableState, adoptedConfiguration, readDurableState, stageOf } from "../content/durable-state.ts";

/** A read-only view of the store of a stopped node. */
export interface Remains {
  /** The state that the store reported when it was opened. */
  readonly head: StoreHead;
  /** Like {@link AcceptorStore.list}. */
  list(after: string | undefined, entriesMax: number, bytesMax: number): Promise<StorePage>;
}

/** The state of a cluster, reconstructed from the stores of its stopped nodes. */
export interface Survey<Store extends Remains> {
  /** The cluster's id. */
  readonly cluster: string;
  /** The newest configuration that any of the stores adopted. */
  readonly configuration: Configuration;
  /** The stores that belong to members of that configuration. A witness's store holds no data. */
  readonly members: readonly Found<Store>[];
  /**
   * The stores that do not belong to a member. They are ignored, because they may hold keys that were deleted since
   * their removal (R25).
   */
  readonly strangers: readonly Store[];
  /** The members that hold data and whose stores were not provided. */
  readonly missing: readonly Member[];
  /** Whether the stores form a quorum of the voters, and therefore contain every acknowledged write. */
  readonly isMajority: boolean;
}

/** A store and the member to which it belongs. */
export interface Found<Store extends Remains> {
  /** The store. */
  readonly store: Store;
  /** The member's entry in the configuration. */
  readonly member: Member;
  /**
   * The number of batches that peers saw but the store lacks, because it is an old copy or its disk lost writes (R19).
   */
  readonly lostBatches: number;
}

/**
 * Finds the newest configuration in the stores, and matches them to its members. Returns an error message if that is
 * not possible.
 */
export function surveyOf<Store extends Remains>(stores: readonly Store[]): Survey<Store> | string {
  const states = stores.map((store) => ({ store, state: readDurableState(store.head) }));
  const born = states.flatMap(({ store, state }) => (state && adoptedConfiguration(state) ? [{ store, state }] : []));
  const clusters = [...new Set(born.map(({ state }) => state.identity.cluster))];
  const [cluster, ...others] = clusters;
  if (cluster === undefined) return "none of these stores belongs to a cluster";
  if (others.length > 0) return `these stores belong to different clusters: ${clusters.join(", ")}`;
  const configuration = born
    .flatMap(({ state }) => adoptedConfiguration(state) ?? [])
    .reduce((newest, each) => (each.epoch > newest.epoch ? each : newest));
  const members = born.flatMap(({ store, state }) => {
    const member = memberWith(configuration, state.identity.store);
    if (member === undefined || wasLeftOut(state, configuration)) return [];
    return [{ store, member, lostBatches: lostOf(store, state, born) }];
  });
  const twice = members.find(({ member }, index) => members.findIndex((each) => each.member === member) < index);
  if (twice !== undefined) return `two of these stores are copies of the store of member ${twice.member.node}`;
  if (members.length === 0)
    return `none of these stores belongs to a current member; the members are ${namesOf(configuration)}`;
  if (members.every(({ member }) => member.role === "witness")) {
    return `a rescue requires the store of a voter, got only that of the witness ${members[0]?.member.node}, which holds no data`;
  }
  const there = new Set(members.map(({ member }) => member.store));
  return {
    cluster,
    configuration,
    members,
    strangers: stores.filter((store) => members.every((each) => each.store !== store)),
    missing: membersOf(configuration).filter(({ store, role }) => role !== "witness" && !there.has(store)),
    isMajority:
      isQuorum(dataQuorum(configuration), [...there]) && members.every(({ lostBatches }) => lostBatches === 0),
  };
}

/**
 * Returns whether a store that the configuration names was removed by an earlier configuration, which retires it (R12,
 * T3).
 */
function wasLeftOut(state: DurableState, configuration: Configuration): boolean {
  const epoch = adoptedConfiguration(state)?.epoch ?? 0;
  return stageOf(state).kind === "retired" || rejoinedAfter(configuration, state.identity.store, epoch);
}

function namesOf(configuration: Configuration): string {
  return membersOf(configuration)
    .map(({ node }) => node)
    .join(", ");
}

function lostOf(
  { head }: Remains,
  { identity }: DurableState,
  born: readonly { readonly state: DurableState }[],
): number {
  const seen = born.flatMap(({ state }) => state.seen.get(identity.store) ?? []);
  return Math.max(0, ...seen.map(({ durable }) => durable - head.sequence));
}
