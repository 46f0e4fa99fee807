import { type Value, fieldsOf, isStructurallyEqual } from "../language/index.ts";
import { initialWorld } from "./stage.ts";
import type { WorldEvent, CompiledScenario } from "./types.ts";

/** A value that a majority has accepted at one ballot. */
export interface Chosen {
  readonly key: string;
  readonly ballot: number;
  readonly value: Value;
  /** The acceptors that had accepted it when it was chosen. */
  readonly names: readonly string[];
}

/** Whether an acceptor's slot holds the chosen value of its key. A broken engine can give two values one ballot. */
export function holdsChosenValue(chosen: readonly Chosen[], key: string, slot: Value): boolean {
  return chosen.some((each) => each.key === key && holds(slot, each));
}

function holds(slot: Value, proposal: Pick<Chosen, "ballot" | "value">): boolean {
  const { accepted, value } = fieldsOf(slot);
  return accepted === proposal.ballot && isStructurallyEqual(value, proposal.value);
}

/** A value at a ballot, and the acceptors that have ever accepted it. */
interface Proposal extends Pick<Chosen, "ballot" | "value"> {
  readonly names: Set<string>;
}

type Sets = readonly (readonly string[])[];

/**
 * The latest chosen value of each key, whether or not any process knows it. It is computed independently of the engine,
 * so a broken engine with too small a quorum cannot affect it. `events` are all events since the start of the run.
 */
export function findChosenValues(compiled: CompiledScenario, events: Iterable<WorldEvent>): readonly Chosen[] {
  const chosen = new Map<string, Chosen>();
  const proposals = new Map<string, Proposal[]>();
  const members = new Members(compiled);
  for (const event of events) {
    if (event.kind === "sent") members.observeMessage(fieldsOf(event.message.body));
    if (event.kind !== "wrote") continue;
    const { process, key, slot } = event;
    const { accepted, value } = fieldsOf(slot);
    if (typeof accepted !== "number" || accepted === 0) continue;
    const name = `${accepted} ${key}`;
    const rivals = proposals.get(name) ?? [];
    const known = rivals.find((each) => holds(slot, each));
    const names = known?.names ?? new Set<string>();
    if (known === undefined) proposals.set(name, [...rivals, { ballot: accepted, value, names }]);
    const wasChosen = members.isMajority(names, accepted);
    names.add(process);
    if (wasChosen || !members.isMajority(names, accepted)) continue;
    chosen.set(key, { key, ballot: accepted, value, names: [...names].toSorted() });
  }
  return [...chosen.values()];
}

/** Tracks the acceptors that vote on each ballot: all of them, unless the engine changes membership. */
class Members {
  readonly #all: Sets;
  readonly #sets = new Map<Value, Sets>();
  readonly #epochs = new Map<Value, Value>();

  constructor(compiled: CompiledScenario) {
    this.#all = [compiled.acceptors];
    this.observeMessage(fieldsOf(fieldsOf(initialWorld(compiled).generals[0]?.memory)["members"]));
  }

  /** Learns from a sent message the epoch of a ballot and the members of an epoch. */
  observeMessage({ epoch, sets, ballot }: Readonly<Record<string, Value>>): void {
    if (epoch === undefined) return;
    if (ballot !== undefined) this.#epochs.set(ballot, epoch);
    if (Array.isArray(sets)) this.#sets.set(epoch, sets as Sets);
  }

  isMajority(names: ReadonlySet<string>, ballot: number): boolean {
    const sets = this.#sets.get(this.#epochs.get(ballot)) ?? this.#all;
    return sets.every((set) => 2 * set.filter((name) => names.has(name)).length > set.length);
  }
}
