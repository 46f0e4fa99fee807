// Two keys, x and y, as CASPaxos registers. A prepare is one step on any quorum. Each accept reaches each store at any
// time or never, so a write may stay in flight, or be overtaken and never chosen. A value lists the writes in it.

/** A key, or a position in a pair of values. */
export type Key = 0 | 1;
export const keys: readonly Key[] = [0, 1];

/** A client's operation: it appends its name to the values of its keys, or sets one key to `value`. */
export interface Write {
  readonly name: string;
  readonly keys: readonly Key[];
  readonly value?: string;
}

/** The value of a locked key, of one that a transaction has written, and of a tombstone. */
export const locked = "L";
export const committed = "T";
export const deleted = "";

export interface RegistersScope {
  readonly stores: number;
  /** Each client starts a write once its previous one is chosen. */
  readonly clients: readonly (readonly Write[])[];
  /** Whether a tombstone of y that every store has accepted is removed (R14). */
  readonly collects?: boolean;
}

/** Its ballot is its position plus 1. Sets of stores are bit masks. */
interface Proposal {
  /** Null for a key that it does not write. */
  readonly values: readonly (string | null)[];
  /** The values that a transaction in one accept replaces. */
  readonly previous: readonly string[] | undefined;
  readonly acceptedBy: number;
  readonly refusedBy: number;
}

export interface Registers {
  readonly proposals: readonly Proposal[];
  readonly collectedBy: number;
  /** For each client, the number of writes that it has started, and the position of its last proposal. */
  readonly progress: readonly (readonly [started: number, last: number])[];
}

/** A store has accepted a ballot of some keys. */
export interface Accept {
  readonly store: number;
  readonly keys: readonly Key[];
  readonly ballot: number;
}

export function initialRegisters({ clients }: RegistersScope): Registers {
  return { proposals: [], collectedBy: 0, progress: clients.map(() => [0, 0]) };
}

export const majorityOf = ({ stores }: RegistersScope): number => (stores >> 1) + 1;
export const nameOf = (store: number): string => "abcde"[store] as string;
const sizeOf = (mask: number): number => (mask === 0 ? 0 : (mask & 1) + sizeOf(mask >> 1));
const has = (mask: number, store: number): boolean => (mask & (1 << store)) !== 0;
const storesOf = ({ stores }: RegistersScope): number[] => Array.from({ length: stores }, (_, store) => store);

/** Returns the ballot that a store has accepted for a key, or 0. */
export function ballotAt({ proposals, collectedBy }: Registers, store: number, key: Key): number {
  if (key === 1 && has(collectedBy, store)) return 0;
  return proposals.findLastIndex(({ values, acceptedBy }) => values[key] !== null && has(acceptedBy, store)) + 1;
}

export function valueOf({ proposals }: Registers, ballot: number, key: Key): string {
  return proposals[ballot - 1]?.values[key] ?? deleted;
}

/** Returns the committed values. The write to the primary key, x, decides a transaction with locks (R23). */
export function committedState(scope: RegistersScope, { proposals }: Registers): string {
  const chosen = proposals.filter(({ acceptedBy }) => sizeOf(acceptedBy) >= majorityOf(scope));
  const [x, y] = keys.map((key) => chosen.findLast(({ values }) => values[key] !== null)?.values[key] ?? deleted);
  return `${x === locked ? deleted : x},${y === locked ? (x === committed ? committed : deleted) : y}`;
}

/** Emits every step of the clients and stores. */
export function expandRegisters(
  scope: RegistersScope,
  state: Registers,
  emit: (next: Registers, label: string, accept?: Accept) => void,
): void {
  const { proposals, progress, collectedBy } = state;
  for (const [client, [started, last]] of progress.entries()) {
    const write = scope.clients[client]?.[started];
    if (write === undefined || (started > 0 && sizeOf(proposals[last]?.acceptedBy ?? 0) < majorityOf(scope))) continue;
    const advanced = progress.with(client, [started + 1, proposals.length]);
    for (let quorum = 0; quorum < 1 << scope.stores; quorum++) {
      if (sizeOf(quorum) !== majorityOf(scope)) continue;
      const names = storesOf(scope).flatMap((store) => (has(quorum, store) ? [nameOf(store)] : []));
      const next = { ...state, progress: advanced, proposals: prepare(scope, state, write, quorum) };
      emit(next, `${write.name} prepares ballot ${proposals.length + 1} on ${names.join(", ")}`);
    }
  }
  for (const [index, proposal] of proposals.entries()) {
    const written = keys.filter((key) => proposal.values[key] !== null);
    for (const store of storesOf(scope)) {
      if (has(proposal.acceptedBy | proposal.refusedBy, store)) continue;
      const accepted = { ...proposal, acceptedBy: proposal.acceptedBy | (1 << store) };
      const next = { ...state, proposals: promise(proposals, written, 1 << store, index).with(index, accepted) };
      emit(next, `${nameOf(store)} accepts ballot ${index + 1}`, { store, keys: written, ballot: index + 1 });
    }
  }
  const isEverywhere = ({ values, acceptedBy }: Proposal) =>
    values[1] === deleted && sizeOf(acceptedBy) === scope.stores;
  if (scope.collects !== true || !proposals.some(isEverywhere)) return;
  for (const store of storesOf(scope))
    if (!has(collectedBy, store))
      emit({ ...state, collectedBy: collectedBy | (1 << store) }, `${nameOf(store)} collects y`);
}

/** Makes some stores refuse the proposals on these keys that come before position `before`. */
function promise(proposals: readonly Proposal[], on: readonly Key[], stores: number, before: number): Proposal[] {
  return proposals.map((each, index) =>
    index < before && on.some((key) => each.values[key] !== null)
      ? { ...each, refusedBy: each.refusedBy | (stores & ~each.acceptedBy) }
      : each,
  );
}

function prepare(scope: RegistersScope, state: Registers, write: Write, quorum: number): readonly Proposal[] {
  const { proposals } = state;
  const promising = storesOf(scope).filter((store) => has(quorum, store));
  const selected = keys.map((key) => Math.max(...promising.map((store) => ballotAt(state, store, key))));
  const base = keys.map((key) => valueOf(state, selected[key] as number, key));
  const replacedOn = (key: Key) => proposals[(selected[key] as number) - 1]?.previous;
  const propose = (on: readonly Key[], values: Proposal["values"], previous?: readonly string[]) => [
    ...promise(proposals, on, quorum, proposals.length),
    { values, previous, acceptedBy: 0, refusedBy: 0 },
  ];
  const values = keys.map((key) => (write.keys.includes(key) ? (write.value ?? base[key] + write.name) : null));
  if (write.keys.length > 1) return propose(keys, values, base);
  const isFinished = proposals.some(({ previous, acceptedBy }) => previous && sizeOf(acceptedBy) >= majorityOf(scope));
  if (isFinished || !write.keys.some(replacedOn)) return propose(write.keys, values);
  // A recovery takes the place of the write (M6): it completes the transaction, or rolls it back.
  if (keys.every(replacedOn)) return propose(keys, base, replacedOn(0));
  return propose(
    keys,
    keys.map((key) => replacedOn(key)?.[key] ?? null),
  );
}
