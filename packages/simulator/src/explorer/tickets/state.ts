// Ballots are positive counters, of which only the order matters. Zero means none.

/** The keys are those of the owner's operations. */
export type Reservation = readonly [ticket: number, owner: number];

/** A register. Its value lists the rounds that wrote it. */
export type Cell = readonly [promised: number, accepted: number, value: string];

export const emptyCell: Cell = [0, 0, ""];

export interface Store {
  readonly cells: readonly Cell[];
  readonly reservations: readonly Reservation[];
}

export interface Process {
  /** What it is sending. Prepares and accepts also renew its reservation. */
  readonly phase: "idle" | "renewal" | "prepare" | "accept" | "release" | "dead";
  /** The stores that the message has yet to reach. */
  readonly pending: readonly number[];
  readonly votes: number;
  readonly ballot: number;
  readonly ticket: number;
  /** The highest ballot that it has drawn or observed. */
  readonly seen: number;
  readonly hasLost: boolean;
  /** The number of rounds started, if the scope limits them. */
  readonly rounds: number;
  /** For each of its keys, the latest value that a promise has reported. */
  readonly found: readonly Cell[];
}

export interface TicketState {
  readonly stores: readonly Store[];
  readonly processes: readonly Process[];
  /** Notices that may still arrive at any store. */
  readonly late: readonly Reservation[];
  /** The longest chosen value of each key. */
  readonly chosen: readonly string[];
  readonly faultsLeft: number;
}

/** Replaces ballots by their ranks, so that endless operations have finitely many states. */
export function normalize(state: TicketState): TicketState {
  const ballots = ballotsOf(state);
  const rank = (ballot: number) => ballots.indexOf(ballot);
  const rankCell = ([promised, accepted, value]: Cell): Cell => [rank(promised), rank(accepted), value];
  const rankAll = (all: readonly Reservation[]) =>
    all.map(([ticket, owner]): Reservation => [rank(ticket), owner]).toSorted((a, b) => a[0] - b[0]);
  return {
    ...state,
    stores: state.stores.map((store) => ({
      cells: store.cells.map(rankCell),
      reservations: rankAll(store.reservations),
    })),
    processes: state.processes.map((process) => ({
      ...process,
      ballot: rank(process.ballot),
      ticket: rank(process.ticket),
      // New ballots are placed among those in use, so no finer position can matter.
      seen: ballots.findLastIndex((ballot) => ballot <= process.seen),
      found: process.found.map(rankCell),
    })),
    late: rankAll(state.late),
  };
}

/** Returns a new ballot for each position above `seen` among the ballots of a normalized state. */
export function newBallots(state: TicketState, seen: number): readonly number[] {
  return ballotsOf(state).flatMap((ballot) => (ballot >= seen ? ballot + 0.5 : []));
}

function ballotsOf({ stores, processes, late }: TicketState): readonly number[] {
  const ballots = new Set([0]);
  for (const { cells, reservations } of stores) {
    for (const [promised, accepted] of cells) ballots.add(promised).add(accepted);
    for (const [ticket] of reservations) ballots.add(ticket);
  }
  for (const { ballot, ticket, found } of processes) {
    ballots.add(ballot).add(ticket);
    for (const [, accepted] of found) ballots.add(accepted);
  }
  for (const [ticket] of late) ballots.add(ticket);
  return [...ballots].toSorted((a, b) => a - b);
}
