import type { Engine, EngineClient, EngineScope, EngineView } from "./engine-scope.ts";

/** The state of an acceptor in the teaching engine. */
export interface TeachingSlot {
  readonly promised: number;
  readonly accepted: number;
  readonly value: string;
}

/**
 * The acceptor of a well-known browser visualization of this protocol (rystsov.info, 2016-05-01), reduced to its two
 * steps. It has a known bug: it promises the ballot of a prepare without comparing it with its current promise.
 */
export const teachingEngine: Engine<TeachingSlot> = createTeachingEngine(false);

/** {@link teachingEngine} with the missing ballot comparison added. */
export const repairedTeachingEngine: Engine<TeachingSlot> = createTeachingEngine(true);

/** A scope with two appending clients and three acceptors. Its invariant is that no acknowledged update is lost. */
export function teachingScope(engine: Engine<TeachingSlot>): EngineScope<TeachingSlot> {
  return {
    engine,
    acceptors: 3,
    clients: [appendingClient("P", [1, 3]), appendingClient("Q", [2, 4])],
    invariant: findLostUpdate,
  };
}

function createTeachingEngine(compares: boolean): Engine<TeachingSlot> {
  return {
    blank: { promised: 0, accepted: 0, value: "" },
    prepare: (slot, ballot) => {
      if (compares && ballot <= slot.promised) return { slot, promise: undefined };
      return { slot: { ...slot, promised: ballot }, promise: { ballot: slot.accepted, value: slot.value } };
    },
    accept: (slot, ballot, value) => {
      if (ballot < slot.promised) return { slot, isAccepted: false };
      return { slot: { promised: ballot, accepted: ballot, value }, isAccepted: true };
    },
  };
}

function appendingClient(name: string, ballots: readonly number[]): EngineClient {
  return { name, ballots, change: (found, ballot) => `${found}${name.toLowerCase()}${ballot}` };
}

/** Checks that each acknowledged value includes every update that was acknowledged before it. */
function findLostUpdate({ acknowledged }: EngineView<TeachingSlot>): string | undefined {
  const [longest = "", ...others] = acknowledged.toSorted((a, b) => b.length - a.length);
  const lost = others.find((value) => !longest.startsWith(value));
  return lost === undefined
    ? undefined
    : `an update was lost: the acknowledged value "${lost}" is not a prefix of the acknowledged value "${longest}"`;
}
