import { type Configuration, type Member, dataQuorum, membersOf, rejoinedAfter } from "@quorate/membership";
import { findMember } from "@quorate/membership/internal";
import { isQuorum } from "@quorate/synod";
import { StartHistory } from "../acceptor/start-history.ts";
import type { StoreHead, StorePage } from "../api/ports.ts";
import { type DurableState, adoptedConfiguration, readDurableState, stageOf } from "../encoding/durable-state.ts";
import { formatMemberNames } from "../membership/reconfiguration-failures.ts";

/** A read-only view of the store of a stopped node. */
export interface SurvivingStore {
  /** The state that the store reported when it was opened. */
  readonly head: StoreHead;
  /** Like {@link AcceptorStore.list}. */
  list(after: string | undefined, entriesMax: number, bytesMax: number): Promise<StorePage>;
}

/** The state of a cluster, reconstructed from the stores of its stopped nodes. */
export interface Survey<Store extends SurvivingStore> {
  /** The cluster's id. */
  readonly cluster: string;
  /** The newest configuration that any of the stores adopted. */
  readonly configuration: Configuration;
  /** The stores that belong to members of that configuration. A witness's store holds no data. */
  readonly members: readonly MemberStore<Store>[];
  /**
   * The stores that do not belong to a member. They are ignored, because they may hold keys that were deleted since
   * their removal (R25).
   */
  readonly strangers: readonly Store[];
  /** The members that hold data and whose stores were not provided. */
  readonly missing: readonly Member[];
  /**
   * Whether the stores form a quorum of the voters and none has lost writes, so that they contain every acknowledged
   * write.
   */
  readonly isMajority: boolean;
}

/** A store and the member to which it belongs. */
export interface MemberStore<Store extends SurvivingStore> {
  /** The store. */
  readonly store: Store;
  /** The member's entry in the configuration. */
  readonly member: Member;
  /**
   * The number of durable write batches that peers saw but the store lacks, because it is an old copy or its disk lost
   * writes (R19). It is a lower bound if the store has been started since.
   */
  readonly lostBatches: number;
}

/**
 * Finds the newest configuration in the stores, and matches them to its members. Returns an error message if that is
 * not possible.
 */
export function surveyStores<Store extends SurvivingStore>(stores: readonly Store[]): Survey<Store> | string {
  const clusterStores = stores.flatMap((store) => {
    const state = readDurableState(store.head);
    return state && adoptedConfiguration(state) ? [{ store, state }] : [];
  });
  const clusters = [...new Set(clusterStores.map(({ state }) => state.identity.cluster))];
  const [cluster, ...others] = clusters;
  if (cluster === undefined) return "none of these stores belongs to a cluster";
  if (others.length > 0) return `these stores belong to different clusters: ${clusters.join(", ")}`;
  const configuration = clusterStores
    .flatMap(({ state }) => adoptedConfiguration(state) ?? [])
    .reduce((newest, each) => (each.epoch > newest.epoch ? each : newest));
  const members = clusterStores.flatMap(({ store, state }) => {
    const member = findMember(configuration, state.identity.store);
    if (member === undefined || wasRemoved(state, configuration)) return [];
    return [{ store, member, lostBatches: countLostBatches(store, state, clusterStores) }];
  });
  const duplicate = members.find(({ member }, index) => members.findIndex((each) => each.member === member) < index);
  if (duplicate !== undefined) return `two of these stores are copies of the store of member ${duplicate.member.node}`;
  if (members.length === 0)
    return `none of these stores belongs to a current member; the members are ${formatMemberNames(configuration)}`;
  if (members.every(({ member }) => member.role === "witness")) {
    return `a rescue requires the store of a voter, got only that of the witness ${members[0]?.member.node}, which holds no data`;
  }
  const providedStores = new Set(members.map(({ member }) => member.store));
  return {
    cluster,
    configuration,
    members,
    strangers: stores.filter((store) => members.every((each) => each.store !== store)),
    missing: membersOf(configuration).filter(({ store, role }) => role !== "witness" && !providedStores.has(store)),
    isMajority:
      isQuorum(dataQuorum(configuration), [...providedStores]) && members.every(({ lostBatches }) => lostBatches === 0),
  };
}

/**
 * Returns whether a store that the configuration names was removed by an earlier configuration, which retires it (R12,
 * T3).
 */
function wasRemoved(state: DurableState, configuration: Configuration): boolean {
  const epoch = adoptedConfiguration(state)?.epoch ?? 0;
  return stageOf(state).kind === "retired" || rejoinedAfter(configuration, state.identity.store, epoch);
}

function countLostBatches(
  { head }: SurvivingStore,
  { identity }: DurableState,
  clusterStores: readonly { readonly state: DurableState }[],
): number {
  const seen = clusterStores.flatMap(({ state }) => state.seen.get(identity.store) ?? []);
  // A node that was started on an old copy has reused the numbers of the lost batches.
  const starts = new StartHistory(head, "rescue");
  const lost = seen.filter(({ process, durable }) => durable > starts.batchLimitOf(process));
  return Math.max(0, ...lost.map(({ durable }) => Math.max(1, durable - head.sequence)));
}
