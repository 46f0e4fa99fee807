import {
  type Configuration,
  type ConfigurationId,
  type Joint,
  abortJoint,
  dataQuorum,
  enterJoint,
  failOver,
  featureLevels,
  leaveJoint,
  votersOf,
} from "@quorate/membership";
import {
  canFailOver,
  findMember,
  isScanComplete,
  majorityOfVoters,
  mayCopy,
  votersIn,
} from "@quorate/membership/internal";
import { isQuorum } from "@quorate/synod";
import { subsetsOf } from "../../collections.ts";
import { currentConfiguration } from "../model/agent.ts";
import { initialHistory, membersNamed } from "../model/build.ts";
import type { Emit, System } from "../system.ts";
import {
  type CopyState,
  type Store,
  highestIn,
  holdersOf,
  idsOf,
  includesWrite,
  keysOf,
  proposalAt,
  raise,
  toBallot,
  withAccepted,
} from "./state.ts";

// Checks R43: a value that a quorum holds is never lost, whichever epoch its ballot is from. Configurations, quorums and
// the rules for scans and copies are the production code. To fit five stores and several changes, all stores switch
// epochs at once, and a prepare, a scan and the commit of a transaction are one step each. The scopes S3 to S5, M and W
// interleave those messages.

export interface CopyScope {
  /** The first members, one letter each. `w` is a witness. */
  readonly members: string;
  /** The targets of successive changes. Each may abort, and two voters with a witness may fail over at any time. */
  readonly changes: readonly string[];
  /** With two keys, a proposal is a write of either or a transaction on both. */
  readonly keys: 1 | 2;
  readonly proposals: number;
}

const productionRules = { mayCopy, isScanComplete };

/** The rules under test, which tests replace with weaker ones. */
export interface CopyRules {
  readonly mayCopy: typeof mayCopy;
  readonly isScanComplete: typeof isScanComplete;
}

export function copySystem(scope: CopyScope, rules: CopyRules = productionRules): System<CopyState> {
  const layouts = [scope.members, ...scope.changes];
  const zeros = Array.from({ length: scope.keys }, () => 0);
  const names = [...new Set(layouts.join("").split(""))].join("");
  const initial: CopyState = {
    configuration: {
      ...currentConfiguration(initialHistory(scope.members, true)),
      level: featureLevels.trustedBallots,
    },
    begun: 0,
    stores: votersIn(membersNamed(names)).map(({ store }) => ({ id: store, promised: zeros, accepted: zeros })),
    proposals: [{ epoch: 0, bases: zeros, hasRecord: false }],
    copies: zeros,
    visible: zeros,
  };
  return {
    initial: [initial],
    expand: (state, emit) => {
      const observe: Emit<CopyState> = (next, label) => {
        const after = withVisibleValues(next);
        const isContinued = after.visible.every((ballot, key) =>
          includesWrite(after, key, ballot, state.visible[key] ?? 0),
        );
        emit(after, label, isContinued ? undefined : "a read returns a value that lacks an earlier visible write");
      };
      const { configuration } = state;
      if (state.proposals.length <= scope.proposals) emitPrepares(state, observe);
      emitAccepts(state, observe);
      if (configuration.kind === "joint") emitCatchUp(state, configuration, rules, observe);
      else emitRepairs(state, rules, observe);
      emitConfigurations(state, scope, observe);
    },
    key: (state) => keyOf(state, layouts),
    invariant: findLostValue,
  };
}

function votingStores({ configuration, stores }: CopyState): readonly Store[] {
  const voters = votersOf(configuration);
  return stores.filter(({ id }) => voters.some(({ store }) => store === id));
}

function quorumsOf(state: CopyState): readonly (readonly Store[])[] {
  const quorum = dataQuorum(state.configuration);
  return subsetsOf(votingStores(state)).filter((stores) => isQuorum(quorum, idsOf(stores)));
}

function isOnQuorum({ configuration, stores }: CopyState, key: number, ballot: number): boolean {
  return isQuorum(dataQuorum(configuration), holdersOf(stores, key, ballot));
}

/** Returns the ballot on which a round builds, after rolling back a transaction that has lost a key (M6). */
function selectBase(state: CopyState, quorum: readonly Store[], key: number): number {
  const highest = highestIn(quorum, key);
  const proposal = proposalAt(state, highest);
  const isTorn = proposal.hasRecord && keysOf(proposal).some((each) => highestIn(quorum, each) !== highest);
  return isTorn ? (proposal.bases[key] ?? 0) : highest;
}

function emitPrepares(state: CopyState, emit: Emit<CopyState>): void {
  const ballot = state.proposals.length;
  const all = [...state.visible.keys()];
  for (const quorum of quorumsOf(state)) {
    for (const keys of all.length === 1 ? [all] : [[0], [1], all]) {
      // A recovery prepares all keys, and proposes a complete transaction again as a whole.
      const recovers = keys.some((key) => proposalAt(state, highestIn(quorum, key)).hasRecord);
      const isComplete = recovers && highestIn(quorum, 0) === highestIn(quorum, 1);
      if (recovers && isComplete !== keys.length > 1) continue;
      const stores = state.stores.map((store) =>
        quorum.includes(store) ? { ...store, promised: raise(store.promised, recovers ? all : keys, ballot) } : store,
      );
      const bases = all.map((key) => (keys.includes(key) ? selectBase(state, quorum, key) : -1));
      const proposals = [...state.proposals, { epoch: state.configuration.epoch, bases, hasRecord: keys.length > 1 }];
      emit({ ...state, stores, proposals }, () => `${idsOf(quorum).join("")} promise ${ballot} on key ${keys.join()}`);
    }
  }
}

function canAccept({ promised, accepted }: Store, key: number, ballot: number): boolean {
  return (promised[key] ?? 0) <= ballot && (accepted[key] ?? 0) < ballot;
}

function emitAccepts(state: CopyState, emit: Emit<CopyState>): void {
  const voters = votingStores(state);
  for (const [ballot, proposal] of state.proposals.entries()) {
    if (proposal.epoch !== state.configuration.epoch) continue;
    const keys = keysOf(proposal);
    for (const store of voters.filter((each) => keys.every((key) => canAccept(each, key, ballot))))
      emit(withAccepted(state, store, keys, ballot), `${store.id} accepts ${ballot}`);
    // A store that has promised a higher ballot refuses the commit (M3).
    const stores = voters.filter(({ promised }) => keys.every((key) => promised[key] === ballot));
    if (!proposal.hasRecord || !isOnQuorum({ ...state, stores }, 0, ballot)) continue;
    const proposals = state.proposals.with(ballot, { ...proposal, hasRecord: false });
    emit({ ...state, proposals }, `transaction ${ballot} finishes`);
  }
}

function emitRepairs(state: CopyState, rules: CopyRules, emit: Emit<CopyState>): void {
  const voters = votingStores(state);
  for (const [key, ballot] of voters.flatMap(({ accepted }) => [...accepted.entries()])) {
    if (
      proposalAt(state, ballot).hasRecord ||
      !rules.mayCopy(state.configuration, toBallot(state, ballot), holdersOf(voters, key, ballot))
    )
      continue;
    for (const store of voters.filter((each) => canAccept(each, key, ballot)))
      emit(withAccepted(state, store, [key], ballot), `repair copies ${ballot} of key ${key} to ${store.id}`);
  }
}

/** Any number of coordinators scan and copy, and their copies arrive at any time during the change. */
function emitCatchUp(state: CopyState, joint: Joint, rules: CopyRules, emit: Emit<CopyState>): void {
  const old = state.stores.filter(({ id }) => joint.old.some(({ store }) => store === id));
  const targets = state.stores.filter(({ id }) => joint.new.some(({ store }) => store === id));
  const scans = subsetsOf(old).filter((stores) => rules.isScanComplete(joint, idsOf(stores)));
  for (const [key, copies] of state.copies.entries()) {
    for (const scanned of scans) {
      const ballot = highestIn(scanned, key);
      if (copies & (1 << ballot) || proposalAt(state, ballot).hasRecord) continue;
      if (!rules.mayCopy(joint, toBallot(state, ballot), holdersOf(scanned, key, ballot))) continue;
      const label = `a scan of ${idsOf(scanned).join("")} selects ${ballot} for key ${key}`;
      emit({ ...state, copies: state.copies.with(key, copies | (1 << ballot)) }, label);
    }
    for (const [ballot, { epoch }] of state.proposals.entries()) {
      for (const store of copies & (1 << ballot) ? targets : []) {
        if (epoch < joint.epoch ? (store.accepted[key] ?? 0) < ballot : canAccept(store, key, ballot))
          emit(withAccepted(state, store, [key], ballot), `${ballot} of key ${key} is copied to ${store.id}`);
      }
    }
  }
}

/** Whether a majority of the new voters has a copy of the key, or a round of the joint epoch has rewritten it (R6). */
function isCaughtUp(state: CopyState, joint: Joint, key: number): boolean {
  return state.proposals.some(({ epoch, hasRecord }, ballot) => {
    if (epoch === joint.epoch && !hasRecord && isOnQuorum(state, key, ballot)) return true;
    if (((state.copies[key] ?? 0) & (1 << ballot)) === 0) return false;
    const holders = state.stores.filter(({ accepted }) => (accepted[key] ?? 0) >= ballot);
    return isQuorum(majorityOfVoters(votersIn(joint.new)), idsOf(holders));
  });
}

function emitConfigurations(state: CopyState, { changes }: CopyScope, emit: Emit<CopyState>): void {
  const { configuration: current } = state;
  const id = `c${current.epoch + 1}` as ConfigurationId;
  const zeros = state.copies.map(() => 0);
  const adopt = (configuration: Configuration, label: string, begun = state.begun): void => {
    // A removed member can only come back with an empty store (T2).
    const stores = state.stores.map((store) =>
      findMember(configuration, store.id) === undefined ? { ...store, promised: zeros, accepted: zeros } : store,
    );
    emit({ ...state, configuration, begun, stores, copies: zeros }, label);
  };
  if (current.kind === "joint") {
    adopt(abortJoint(current, id), "the change aborts");
    if (zeros.every((_, key) => isCaughtUp(state, current, key))) adopt(leaveJoint(current, id), "the change commits");
    return;
  }
  const target = changes[state.begun];
  if (target !== undefined)
    adopt(enterJoint(current, membersNamed(target), id), `a change to ${target} begins`, state.begun + 1);
  for (const { store } of canFailOver(current.members) ? votersIn(current.members) : [])
    adopt(failOver(current, store, id), `${store} continues alone`);
}

/** Records what a read could return now. A read of one key of a transaction reveals all its writes (M8). */
function withVisibleValues(state: CopyState): CopyState {
  let { visible } = state;
  for (const [ballot, proposal] of state.proposals.entries()) {
    const keys = keysOf(proposal);
    if (keys.some((key) => ballot > (state.visible[key] ?? 0) && isOnQuorum(state, key, ballot)))
      visible = raise(visible, keys, ballot);
  }
  return { ...state, visible };
}

function findLostValue(state: CopyState): string | undefined {
  for (const quorum of quorumsOf(state)) {
    for (const [key, ballot] of state.visible.entries()) {
      if (!includesWrite(state, key, selectBase(state, quorum, key), ballot))
        return `a read could return ${ballot} of key ${key}, but a round on ${idsOf(quorum).join("")} loses it`;
    }
  }
  return undefined;
}

/** Stores that have the same role and belong to the same layouts are interchangeable. */
function keyOf(state: CopyState, layouts: readonly string[]): string {
  const { configuration, begun, proposals, copies, visible } = state;
  const members = configuration.kind === "stable" ? configuration.members : configuration.old;
  const stores = state.stores.map(({ id, promised, accepted }) => {
    const member = members.find(({ store }) => store === id);
    const role = member === undefined ? "-" : (member.role?.[0] ?? "v");
    return [role, ...layouts.map((names) => Number(names.includes(id))), ...promised, ...accepted].join("");
  });
  // Only the age of a ballot matters: from this epoch, from these members, or older.
  const ages = proposals.map(({ epoch, bases, hasRecord }) =>
    [epoch === configuration.epoch, epoch >= (configuration.since ?? 0), hasRecord, ...bases].map(Number).join(""),
  );
  return [configuration.kind, begun, ...stores.toSorted(), ...ages, ...copies, ...visible].join();
}
