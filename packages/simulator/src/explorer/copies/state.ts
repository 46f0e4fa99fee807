import type { Configuration } from "@quorate/membership";
import { type Ballot, type ProposerId, type StoreId, zeroBallot } from "@quorate/synod";

/** An accept request. Its position in `CopyState.proposals` is its ballot, and position 0 stands for no value. */
export interface Proposal {
  readonly epoch: number;
  /** For each key, the ballot on whose value the proposal builds, or -1 if it does not write that key. */
  readonly bases: readonly number[];
  /** Whether it is a transaction that is not finished (M4). */
  readonly hasRecord: boolean;
}

/** The ballots of one store, by key. */
export interface Store {
  readonly id: StoreId;
  readonly promised: readonly number[];
  readonly accepted: readonly number[];
}

export interface CopyState {
  /** The configuration of all stores. */
  readonly configuration: Configuration;
  /** The number of the scope's changes that have begun. */
  readonly begun: number;
  readonly stores: readonly Store[];
  readonly proposals: readonly Proposal[];
  /** For each key, a bit set of the ballots that any coordinator of this change has decided to copy. */
  readonly copies: readonly number[];
  /** For each key, the highest ballot that a read could have returned. */
  readonly visible: readonly number[];
}

export function proposalAt({ proposals }: CopyState, ballot: number): Proposal {
  return proposals[ballot] as Proposal;
}

export function toBallot(state: CopyState, ballot: number): Ballot {
  const { epoch } = proposalAt(state, ballot);
  return ballot === 0 ? zeroBallot : { epoch, counter: ballot, proposer: "P" as ProposerId };
}

/** Returns the keys that a proposal writes. */
export function keysOf({ bases }: Proposal): readonly number[] {
  return [...bases.keys()].filter((key) => bases[key] !== -1);
}

export function idsOf(stores: readonly Store[]): readonly StoreId[] {
  return stores.map(({ id }) => id);
}

/** Returns the stores whose accepted ballot of a key is exactly this one. */
export function holdersOf(stores: readonly Store[], key: number, ballot: number): readonly StoreId[] {
  return idsOf(stores.filter(({ accepted }) => accepted[key] === ballot));
}

export function highestIn(stores: readonly Store[], key: number): number {
  return Math.max(...stores.map(({ accepted }) => accepted[key] ?? 0));
}

/** Whether the value of a key at `ballot` includes the write at `ancestor`. */
export function includesWrite(state: CopyState, key: number, ballot: number, ancestor: number): boolean {
  let at = ballot;
  while (at > ancestor) at = proposalAt(state, at).bases[key] ?? 0;
  return at === ancestor;
}

/** Returns `ballots` with those of `keys` raised to at least `ballot`. */
export function raise(ballots: readonly number[], keys: readonly number[], ballot: number): readonly number[] {
  return ballots.map((each, key) => (keys.includes(key) ? Math.max(each, ballot) : each));
}

export function withAccepted(state: CopyState, store: Store, keys: readonly number[], ballot: number): CopyState {
  const { id, promised, accepted } = store;
  const after = { id, promised: raise(promised, keys, ballot), accepted: raise(accepted, keys, ballot) };
  return { ...state, stores: state.stores.with(state.stores.indexOf(store), after) };
}
