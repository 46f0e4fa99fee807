import { type Configuration, type Member, dataQuorum, memberWith, membersOf, rejoinedAfter } from "@quorate/membership";
import { isQuorum } from "@quorate/synod";
import type { StoreHead, StorePage } from "../api/ports.ts";
import { type DurableState, adoptedIn, readDurableState, stageOf } from "../content/durable-state.ts";

/** A store whose process has ended. */
export interface Remains {
  readonly head: StoreHead;
  /** As `AcceptorStore.list`. */
  list(after: string | undefined, entriesMax: number, bytesMax: number): Promise<StorePage>;
}

/** What stores say of their cluster, when all that is left of it are their disks. */
export interface Survey<Store extends Remains> {
  readonly cluster: string;
  /** The newest that any of them adopted. */
  readonly configuration: Configuration;
  /** Stores of its members. */
  readonly members: readonly Found<Store>[];
  /** A store that it does not name may hold what was deleted since it left: it has no part in anything (R25). */
  readonly strangers: readonly Store[];
  /** Members whose stores are not there. */
  readonly missing: readonly Member[];
  /** Whether all that was acknowledged is on the stores that are there. */
  readonly isMajority: boolean;
}

export interface Found<Store extends Remains> {
  readonly store: Store;
  readonly member: Member;
  /** How many batches it has lost, as far as the others know: it is an old copy, or its disk forgot them (R19). */
  readonly lostBatches: number;
}

/** Looks for the newest configuration. A text says why there is none. */
export function surveyOf<Store extends Remains>(stores: readonly Store[]): Survey<Store> | string {
  const states = stores.map((store) => ({ store, state: readDurableState(store.head) }));
  const born = states.flatMap(({ store, state }) => (state && adoptedIn(state) ? [{ store, state }] : []));
  const clusters = [...new Set(born.map(({ state }) => state.identity.cluster))];
  const [cluster, ...others] = clusters;
  if (cluster === undefined) return "none of these stores belongs to a cluster";
  if (others.length > 0) return `these stores belong to different clusters: ${clusters.join(", ")}`;
  const configuration = born
    .flatMap(({ state }) => adoptedIn(state) ?? [])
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
  const there = new Set(members.map(({ member }) => member.store));
  return {
    cluster,
    configuration,
    members,
    strangers: stores.filter((store) => members.every((each) => each.store !== store)),
    missing: membersOf(configuration).filter(({ store }) => !there.has(store)),
    isMajority:
      isQuorum(dataQuorum(configuration), [...there]) && members.every(({ lostBatches }) => lostBatches === 0),
  };
}

/** Whether a store that the configuration names was left out of an earlier one, which retires it (R12, T3). */
function wasLeftOut(state: DurableState, configuration: Configuration): boolean {
  const epoch = adoptedIn(state)?.epoch ?? 0;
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
