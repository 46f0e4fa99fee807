import { type Configuration, type ConfigurationId, type Stable, featureLevels } from "@quorate/membership";
import { isValidSnapshot, snapshotStoresOf, mayStartRounds, withSnapshot } from "@quorate/membership/internal";
import { type StoreId, majority } from "@quorate/synod";
import { membersNamed } from "./model/build.ts";
import type { Emit, System } from "./system.ts";

/** A store's state: the last epoch in which it accepted x (0 for never), and whether it accepted y. */
interface StoreData {
  readonly x: number;
  readonly y: boolean;
}

interface Store extends StoreData {
  readonly epoch: number;
  /** The state that the store saved when it adopted the snapshot's configuration. */
  readonly kept: StoreData | undefined;
}

/**
 * A state of the backup model. One client writes x, and another writes y after x was acknowledged or read. Meanwhile
 * the members move from epoch 1 to the epoch of the backup snapshot, and possibly to epoch 3.
 */
export interface SnapshotModelState {
  readonly stores: readonly Store[];
  /** For each epoch, whether the Paxos round on key x writes a value. Undefined if the epoch has had no round. */
  readonly rounds: readonly (boolean | undefined)[];
  /** The stores that ever accepted the round of x in each epoch, and those that accepted y. */
  readonly acceptedX: readonly (readonly number[])[];
  readonly acceptedY: readonly number[];
  /**
   * Whether x was acknowledged before it was otherwise observed, whether any client observed x, and whether y was
   * acknowledged.
   */
  readonly isAcknowledged: boolean;
  readonly isKnown: boolean;
  readonly isFollowed: boolean;
  /** The stores that were still in the snapshot's epoch after all had adopted it. */
  readonly remained: readonly number[];
}

export interface SnapshotScope {
  /** The indexes of the stores that the snapshot is read from. */
  readonly named: readonly number[];
  /** Whether members may advance to epoch 3, where rounds start immediately. */
  readonly goesOn: boolean;
}

const names = ["a", "b", "c"] as const;
const first: Stable = {
  kind: "stable",
  epoch: 1,
  id: "1" as ConfigurationId,
  parent: undefined,
  level: featureLevels.snapshots,
  members: membersNamed(names.join("")),
};
const needed = majority(names.length);

/** Builds the model of a backup: three stores, two registers and one snapshot (R25). */
export function snapshotSystem({ named, goesOn }: SnapshotScope): System<SnapshotModelState> {
  const snapshot = withSnapshot(
    first,
    named.map((index) => names[index] as StoreId),
    "2" as ConfigurationId,
  );
  const store: Store = { epoch: 1, x: 0, y: false, kept: undefined };
  const initial: SnapshotModelState = {
    stores: names.map(() => store),
    // The first round on x is in flight.
    rounds: [undefined, true, undefined, undefined],
    acceptedX: [[], [], [], []],
    acceptedY: [],
    isAcknowledged: false,
    isKnown: false,
    isFollowed: false,
    remained: [],
  };
  return {
    initial: [initial],
    expand: (state, emit) => {
      for (const index of names.keys()) {
        emitEpochChanges(state, index, { snapshot, goesOn }, emit);
        emitAccepts(state, index, emit);
      }
      for (const epoch of [2, 3]) emitNewRounds(state, epoch, snapshot, emit);
      emitClientResponses(state, emit);
    },
    key: (state) => JSON.stringify(state),
    invariant: (state) => findViolation(state, snapshot),
  };
}

function emitEpochChanges(
  state: SnapshotModelState,
  index: number,
  { snapshot, goesOn }: { readonly snapshot: Configuration; readonly goesOn: boolean },
  emit: Emit<SnapshotModelState>,
): void {
  const store = state.stores[index] as Store;
  const name = names[index] as StoreId;
  const { x, y } = store;
  if (store.epoch === 1) {
    const kept = snapshotStoresOf(snapshot).includes(name) ? { x, y } : undefined;
    emit(withStore(state, index, { ...store, epoch: 2, kept }), `${name} adopts the cut`);
  }
  if (store.epoch < 3 && goesOn) emit(withStore(state, index, { ...store, epoch: 3 }), `${name} goes on to epoch 3`);
  if (store.epoch === 2 && isAdoptedByAll(state, snapshot) && !state.remained.includes(index)) {
    emit({ ...state, remained: withIndex(state.remained, index) }, `${name} is still in the epoch of the cut`);
  }
}

/** Whether every store that the snapshot is read from has adopted it. */
function isAdoptedByAll({ stores }: SnapshotModelState, snapshot: Configuration): boolean {
  return snapshotStoresOf(snapshot).every((name) => stores[names.indexOf(name as "a")]?.kept !== undefined);
}

function emitAccepts(state: SnapshotModelState, index: number, emit: Emit<SnapshotModelState>): void {
  const store = state.stores[index] as Store;
  const { epoch } = store;
  if (state.rounds[epoch] !== undefined && store.x < epoch) {
    const acceptedX = state.acceptedX.with(epoch, withIndex(state.acceptedX[epoch] ?? [], index));
    emit(
      { ...withStore(state, index, { ...store, x: epoch }), acceptedX },
      `${names[index]} accepts x in epoch ${epoch}`,
    );
  }
  if (epoch === 1 && state.isKnown && !store.y) {
    const acceptedY = withIndex(state.acceptedY, index);
    emit(
      { ...withStore(state, index, { ...store, y: true }), acceptedY },
      `${names[index]} accepts y, which follows x`,
    );
  }
}

/** A client reads x in a new epoch and writes back the majority's value, or writes x again. */
function emitNewRounds(
  state: SnapshotModelState,
  epoch: number,
  snapshot: Configuration,
  emit: Emit<SnapshotModelState>,
): void {
  const adopted = new Set(
    names.filter((_, index) => (state.stores[index] as Store).epoch >= 2) as unknown as StoreId[],
  );
  if (state.rounds[epoch] !== undefined || (epoch === 2 && !mayStartRounds(snapshot, adopted))) return;
  const inEpoch = state.stores.filter((store) => store.epoch === epoch);
  for (const [at, one] of inEpoch.entries()) {
    for (const other of inEpoch.slice(at + 1)) {
      const found = state.rounds[Math.max(one.x, other.x)] ?? false;
      for (const isWritten of new Set([found, true])) {
        const rounds = state.rounds.with(epoch, isWritten);
        emit({ ...state, rounds }, `a round of x in epoch ${epoch} ${isWritten ? "writes it" : "finds nothing"}`);
      }
    }
  }
}

function emitClientResponses(state: SnapshotModelState, emit: Emit<SnapshotModelState>): void {
  const { acceptedX, rounds, isKnown, isFollowed, acceptedY } = state;
  const isChosen = (epoch: number) => rounds[epoch] === true && (acceptedX[epoch]?.length ?? 0) >= needed;
  if (!isKnown && isChosen(1)) emit({ ...state, isKnown: true, isAcknowledged: true }, "x is acknowledged in epoch 1");
  if (!isKnown && (isChosen(2) || isChosen(3))) emit({ ...state, isKnown: true }, "x is seen in a later epoch");
  if (!isFollowed && acceptedY.length >= needed) emit({ ...state, isFollowed: true }, "y is acknowledged");
}

/** Keeps the list sorted, so that arrival order does not create distinct states. */
function withIndex(indexes: readonly number[], index: number): readonly number[] {
  return [...indexes, index].toSorted((a, b) => a - b);
}

function withStore(state: SnapshotModelState, index: number, store: Store): SnapshotModelState {
  return { ...state, stores: state.stores.with(index, store) };
}

/** Describes the violation in a valid snapshot, if any. */
function findViolation(state: SnapshotModelState, snapshot: Configuration): string | undefined {
  const remained = new Set(state.remained.map((index) => names[index] as StoreId));
  if (!isAdoptedByAll(state, snapshot) || !isValidSnapshot(snapshot, remained)) return undefined;
  const kept = state.stores.flatMap((store) => store.kept ?? []);
  const hasX = state.rounds[Math.max(...kept.map(({ x }) => x))] === true;
  const hasY = kept.some(({ y }) => y);
  if (hasY && !hasX) return "the cut includes y but not x, although y was written after x";
  if (state.isAcknowledged && !hasX) return "x was acknowledged before the cut but is missing from it";
  return state.isFollowed && !hasY ? "y was acknowledged before the cut but is missing from it" : undefined;
}
