import {
  type Ballot,
  type ProposerId,
  type Slot,
  acceptAll,
  blockingTicket,
  majority,
  prepareAll,
  zeroBallot,
} from "@quorate/synod";
import { subsetsOf } from "../../collections.ts";
import { bytesOf, textOf } from "../../text.ts";
import type { Bounds, Exploration } from "../explore.ts";
import { type Step, exploreFairly } from "../starvation.ts";
import {
  type Cell,
  type Process,
  type Reservation,
  type Store,
  type TicketState,
  emptyCell,
  newBallots,
  normalize,
} from "./state.ts";

/** The processes and faults to explore. */
export interface TicketScope {
  /** The keys, out of x, y and z, that each operation of the processes P, Q and R writes. */
  readonly keys: readonly string[];
  /** The number of stores. A single one stands for stores that all receive messages in the same order. */
  readonly stores: number;
  /**
   * Selects the safety check: each process runs this many rounds, and notices and expiry are arbitrary. Without it,
   * the processes repeat their operations forever, and none may starve.
   */
  readonly rounds?: readonly number[];
  /** The number of crashes, lost messages, late notices and early expiries before messages become timely. */
  readonly faults?: number;
}

/** The parts that tests replace with faulty versions, to verify that a scope detects them. */
export interface TicketCore {
  readonly blockingTicket: typeof blockingTicket;
  readonly acceptAll: typeof acceptAll;
  readonly hasExpiry: boolean;
}

type Steps = Generator<Step<TicketState>>;

const [processNames, storeNames, keyNames] = ["PQR", "abc", "xyz"];
const idle = { phase: "idle", pending: [], votes: 0, ballot: 0, found: [] } as const;
const initialProcess: Process = { ...idle, ticket: 0, seen: 0, hasLost: false, rounds: 0 };

/**
 * Model-checks the rule that the oldest ticket goes first (R39). Processes run at arbitrary relative speeds. Messages
 * are timely if each reaches all stores before its sender's next one, and only abandoned reservations expire.
 */
export function exploreTickets(scope: TicketScope, bounds: Bounds, core: Partial<TicketCore> = {}): Exploration {
  const model = new TicketModel(scope, { blockingTicket, acceptAll, hasExpiry: true, ...core });
  const cells = Array.from(new Set(scope.keys.join("")), () => emptyCell);
  const initial: TicketState = {
    stores: Array.from({ length: scope.stores }, () => ({ cells, reservations: [] })),
    processes: scope.keys.map(() => initialProcess),
    late: [],
    chosen: cells.map(() => ""),
    faultsLeft: scope.faults ?? 0,
  };
  const steps = (state: TicketState) =>
    Array.from(model.steps(state), (step) => ({ ...step, next: normalize(step.next) }));
  const clients = scope.rounds === undefined ? scope.keys.map((_, who) => nameOf(who)) : [];
  return exploreFairly({ initial, steps, clients }, bounds);
}

class TicketModel {
  readonly #scope: TicketScope;
  readonly #core: TicketCore;
  readonly #keys: readonly (readonly number[])[];
  readonly #checksSafety: boolean;

  constructor(scope: TicketScope, core: TicketCore) {
    this.#scope = scope;
    this.#core = core;
    this.#keys = scope.keys.map((keys) => Array.from(keys, (key) => keyNames.indexOf(key)));
    this.#checksSafety = scope.rounds !== undefined;
  }

  *steps(state: TicketState): Steps {
    for (const [who, { phase, pending }] of state.processes.entries()) {
      if (phase === "idle") yield* this.#start(state, who);
      // The local store is the nearest, but safety must not rely on that.
      const receivers = !this.#checksSafety && pending.includes(who) ? [who] : pending;
      for (const at of receivers) yield* this.#deliver(state, who, at);
      if (phase !== "dead" && state.faultsLeft > 0) yield* this.#fail(spendFault(state), who);
    }
    if (!this.#checksSafety) for (const at of state.stores.keys()) yield* this.#disturb(state, at);
  }

  *#start(state: TicketState, who: number): Steps {
    const { ticket, seen, hasLost, rounds } = state.processes[who] as Process;
    if (rounds === this.#scope.rounds?.[who]) return;
    const [actor, pending] = [nameOf(who), [...state.stores.keys()]];
    for (const blocker of this.#blockers(state, who, who % state.stores.length)) {
      if (ticket === 0 && (hasLost || blocker > 0)) {
        for (const drawn of newBallots(state, seen)) {
          const next = update(state, who, { ticket: drawn, seen: drawn, hasLost: false });
          const late = this.#checksSafety ? [...state.late, [drawn, who] as const] : state.late;
          yield { actor, label: `${actor} draws a ticket`, next: { ...next, late } };
        }
      } else if (blocker === 0) {
        for (const ballot of newBallots(state, seen)) {
          const round = { pending, ballot, seen: ballot, rounds: this.#checksSafety ? rounds + 1 : 0 };
          yield { actor, label: `${actor} starts a round`, next: update(state, who, { ...round, phase: "prepare" }) };
        }
      } else if (!this.#checksSafety)
        yield { actor, label: `${actor} waits`, next: update(state, who, { phase: "renewal", pending }) };
    }
  }

  /**
   * Returns the tickets for which a store may refuse a process, with zero for none. In the safety check, the store may
   * hold any subset of the tickets ever drawn, which covers all loss, duplication, reordering and expiry of notices.
   */
  #blockers(state: TicketState, who: number, at: number): ReadonlySet<number> {
    const blockerIn = (reservations: readonly Reservation[]): number => {
      for (const key of this.#keys[who] ?? []) {
        const tickets = reservations
          .filter(([, owner]) => this.#keys[owner]?.includes(key) === true)
          .map(([counter, owner]) => ({ epoch: 0, counter, proposer: nameOf(owner) }));
        const blocker = this.#core.blockingTicket(tickets, nameOf(who));
        if (blocker !== undefined) return blocker.counter;
      }
      return 0;
    };
    const held = this.#checksSafety ? subsetsOf(state.late) : [(state.stores[at] as Store).reservations];
    return new Set(held.map(blockerIn));
  }

  *#deliver(before: TicketState, who: number, at: number): Steps {
    const { phase, ticket } = before.processes[who] as Process;
    const state = ticket === 0 || this.#checksSafety ? before : notify(before, at, [ticket, who], phase !== "release");
    const isRequest = phase === "prepare" || phase === "accept";
    for (const blocker of isRequest ? this.#blockers(state, who, at) : [0]) {
      const next = isRequest && blocker === 0 ? this.#vote(state, who, at) : observe(state, who, blocker);
      const label = `${storeNames[at]} ${blocker === 0 ? "handles" : "blocks"} the ${phase} of ${nameOf(who)}`;
      yield { actor: nameOf(who), label, ...this.#advance(next, who, at) };
    }
  }

  #vote(state: TicketState, who: number, at: number): TicketState {
    const process = state.processes[who] as Process;
    const [store, keys, ballot] = [state.stores[at] as Store, this.#keys[who] ?? [], ballotAt(process.ballot)];
    const slots = keys.map((key) => slotOf(store.cells[key] as Cell));
    const accept = () => {
      const values = keys.map((_, index) => bytesOf(proposedValue(process, who, index)));
      const { registers = [], reply } = this.#core.acceptAll(slots, {
        ballots: keys.map(() => ballot),
        values,
        next: ballot,
      });
      return reply.kind === "conflict" ? reply : registers;
    };
    const result = process.phase === "prepare" ? prepareAll(slots, ballot) : accept();
    if ("highest" in result) return observe(state, who, result.highest.counter);
    // Only promises decide whether a request succeeds, so the starvation check omits the values.
    const written = result.map(
      ({ promised, accepted, value }): Cell =>
        this.#checksSafety
          ? [promised.counter, accepted.counter, value === undefined ? "" : textOf(value)]
          : [promised.counter, 0, ""],
    );
    const cells = store.cells.map((cell, key) => written[keys.indexOf(key)] ?? cell);
    const next = observeAt({ ...state, stores: state.stores.with(at, { ...store, cells }) }, at, process.ballot);
    if (process.votes === majority(state.stores.length)) return next;
    const latest = ([, accepted, value]: Cell, index: number): Cell => {
      const known = process.found[index] ?? emptyCell;
      return accepted > known[1] ? [0, accepted, value] : known;
    };
    const found = process.phase === "prepare" ? written.map(latest) : process.found;
    return update(next, who, { votes: process.votes + 1, found });
  }

  /** Records that a message is no longer on its way to a store, and ends the phase after the last store. */
  #advance(state: TicketState, who: number, at: number): Omit<Step<TicketState>, "label"> {
    const process = state.processes[who] as Process;
    const { phase, ticket, votes } = process;
    const become = (change: Partial<Process>) => ({ next: update(state, who, change) });
    if (process.pending.length > 1) return become({ pending: process.pending.filter((store) => store !== at) });
    if (phase === "release") return become({ ...idle, ticket: 0 });
    if (votes < majority(state.stores.length)) return become({ ...idle, hasLost: ticket === 0 });
    const pending = [...state.stores.keys()];
    if (phase === "prepare") return become({ phase: "accept", pending, votes: 0 });
    if (!this.#checksSafety)
      return { ...become(ticket === 0 ? idle : { ...idle, phase: "release", pending }), completes: true };
    const chosen = [...state.chosen];
    for (const [index, key] of (this.#keys[who] ?? []).entries()) {
      const [known = "", value] = [chosen[key], proposedValue(process, who, index)];
      if (value.startsWith(known)) chosen[key] = value;
      else if (!known.startsWith(value))
        return { next: state, broken: `the chosen values "${known}" and "${value}" of ${keyNames[key]} diverge` };
    }
    return { next: update({ ...state, chosen }, who, { ...idle, ticket: 0 }) };
  }

  *#fail(state: TicketState, who: number): Steps {
    const { phase, pending, ticket } = state.processes[who] as Process;
    const name = nameOf(who);
    yield { label: `${name} crashes`, next: update(state, who, { ...initialProcess, phase: "dead" }) };
    for (const at of pending)
      yield { label: `${storeNames[at]} misses the ${phase} of ${name}`, ...this.#advance(state, who, at) };
    // Before the release, a late copy would be just another renewal.
    if (phase === "release")
      yield { label: `a notice of ${name} is duplicated`, next: { ...state, late: [...state.late, [ticket, who]] } };
  }

  /** Expires reservations and delivers late notices. A late release has the effect of an expiry. */
  *#disturb(state: TicketState, at: number): Steps {
    for (const [ticket, owner] of (state.stores[at] as Store).reservations) {
      const label = `a reservation of ${nameOf(owner)} expires at ${storeNames[at]}`;
      const next = notify(state, at, [ticket, owner], false);
      if (state.processes[owner]?.ticket !== ticket && this.#core.hasExpiry) yield { actor: "clock", label, next };
      else if (state.faultsLeft > 0) yield { label: `${label} early`, next: spendFault(next) };
    }
    for (const [index, notice] of state.late.entries()) {
      const next = notify({ ...state, late: state.late.toSpliced(index, 1) }, at, notice, true);
      yield { label: `${storeNames[at]} handles a late notice of ${nameOf(notice[1])}`, next };
    }
  }
}

function notify(state: TicketState, at: number, notice: Reservation, reserves: boolean): TicketState {
  const { cells, reservations } = state.stores[at] as Store;
  const others = reservations.filter(([ticket]) => ticket !== notice[0]);
  const stores = state.stores.with(at, { cells, reservations: reserves ? [...others, notice] : others });
  return observeAt({ ...state, stores }, at, notice[0]);
}

/** A process observes the ballots and tickets that reach its local store. */
function observeAt(state: TicketState, at: number, ballot: number): TicketState {
  let next = state;
  for (let who = at; who < state.processes.length; who += state.stores.length) next = observe(next, who, ballot);
  return next;
}

function observe(state: TicketState, who: number, ballot: number): TicketState {
  const { seen, phase } = state.processes[who] as Process;
  return ballot > seen && phase !== "dead" ? update(state, who, { seen: ballot }) : state;
}

function update(state: TicketState, who: number, change: Partial<Process>): TicketState {
  return { ...state, processes: state.processes.with(who, { ...(state.processes[who] as Process), ...change }) };
}

function spendFault(state: TicketState): TicketState {
  return { ...state, faultsLeft: state.faultsLeft - 1 };
}

function proposedValue({ found, rounds }: Process, who: number, index: number): string {
  return `${found[index]?.[2]}${nameOf(who)}${rounds}`;
}

function slotOf([promised, accepted, text]: Cell): Slot {
  const value = accepted === 0 ? undefined : bytesOf(text);
  return { register: { promised: ballotAt(promised), accepted: ballotAt(accepted), value }, floor: zeroBallot };
}

function ballotAt(counter: number): Ballot {
  return { ...zeroBallot, counter };
}

function nameOf(who: number): ProposerId {
  return processNames.charAt(who) as ProposerId;
}
