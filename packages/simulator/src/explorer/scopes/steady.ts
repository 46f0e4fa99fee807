import { appendOperation, createOperation, deleteOperation } from "../model/build.ts";
import {
  type Scope,
  collectorAgent,
  deletedInDoubt,
  systemOf,
  withDefaultLimit,
  oneByOne,
  readerAgent,
  writerAgent,
  x,
  y,
} from "./scope.ts";

/** S1, S2 and S6: one configuration, in which a key is written, read, deleted and collected. */
export const fixedMembershipScopes: readonly Scope[] = withDefaultLimit(1_000_000, [
  {
    name: "S1",
    about: "two writers, three appends and three stores with the one-round-trip cache, all messages interleaved",
    ends: "fixpoint",
    system: systemOf({ kinds: ["abc"] }, [
      writerAgent("P", { 1: [2, 4] }, [...x, appendOperation("z")], { ...oneByOne, piggybacks: true }),
      writerAgent("Q", { 1: [3, 5] }, y, { ...oneByOne, piggybacks: true }),
    ]),
  },
  {
    name: "S1 reads",
    about: "two writers and two quorum reads, all messages interleaved",
    ends: "fixpoint",
    system: systemOf({ kinds: ["abc"] }, [
      writerAgent("P", { 1: [2] }, x, oneByOne),
      writerAgent("Q", { 1: [3] }, y, oneByOne),
      readerAgent(2, false),
    ]),
  },
  {
    name: "S1 swept",
    about: "two writers on stores that garbage collect promises into their floors, all messages interleaved",
    ends: "fixpoint",
    system: systemOf({ kinds: ["abc"], sweeps: true }, [
      writerAgent("P", { 1: [2] }, x, oneByOne),
      writerAgent("Q", { 1: [3] }, y, oneByOne),
    ]),
  },
  {
    name: "S2",
    about: "S1 with stores that may crash before a sync, and a writer that restarts",
    statesMax: 2_000_000,
    ends: "bound",
    system: systemOf({ kinds: ["abc"], crashes: true }, [
      writerAgent("P", { 1: [2, 4] }, [...x, appendOperation("z")], { ...oneByOne, piggybacks: true, restarts: 1 }),
      writerAgent("Q", { 1: [3] }, y, oneByOne),
    ]),
  },
  {
    name: "S2 two rounds",
    about: "two appends on stores that may crash before a sync",
    ends: "fixpoint",
    system: systemOf({ kinds: ["abc"], crashes: true }, [
      writerAgent("P", { 1: [2] }, x),
      writerAgent("Q", { 1: [3] }, y),
    ]),
  },
  {
    name: "S6",
    about: "a delete, two creates and garbage collection, all messages interleaved",
    statesMax: 2_000_000,
    ends: "fixpoint",
    system: systemOf({ kinds: ["abc"], first: createOperation("o") }, [
      writerAgent("P", { 1: [2, 4] }, [deleteOperation("d"), createOperation("x")], oneByOne),
      writerAgent("Q", { 1: [3] }, [createOperation("y")], oneByOne),
      collectorAgent({ 1: [3] }, false),
    ]),
  },
  {
    name: "S6 two creations",
    about: "two creates after a delete, and garbage collection of the tombstone",
    ends: "fixpoint",
    system: systemOf({ kinds: ["abc"], first: deleteOperation("o") }, [
      writerAgent("P", { 1: [7] }, [createOperation("x")]),
      writerAgent("Q", { 1: [8] }, [createOperation("y")]),
      collectorAgent({ 1: [5] }, true),
    ]),
  },
  {
    name: "S6 swept",
    about: "two creates after a delete, with garbage collection of the tombstone and of promises",
    ends: "bound",
    system: systemOf({ kinds: ["abc"], first: deleteOperation("o"), sweeps: true }, [
      writerAgent("P", { 1: [4, 7] }, [createOperation("x"), deleteOperation("d")]),
      writerAgent("Q", { 1: [6, 8] }, [createOperation("y")]),
      collectorAgent({ 1: [5] }, true),
    ]),
  },
  {
    name: "S6 retried",
    about: "an append with an unknown outcome is retried during a delete, garbage collection and re-creation",
    ends: "bound",
    system: systemOf({ kinds: ["abc"], first: deleteOperation("o") }, [
      writerAgent("P", { 1: [2, 6] }, x),
      writerAgent("Q", { 1: [3, 5] }, [deleteOperation("d"), createOperation("y")]),
      collectorAgent({ 1: [4] }, true),
    ]),
  },
  {
    name: "S6 retried, after the append was deleted and is being collected",
    about: "the key is re-created, and an append with an unknown outcome is retried",
    ends: "fixpoint",
    system: systemOf(
      { kinds: ["a", "b", "c"], first: deleteOperation("o") },
      [
        writerAgent("P", { 1: [2, 6] }, x),
        writerAgent("Q", { 1: [3, 5] }, [deleteOperation("d"), createOperation("y")]),
        collectorAgent({ 1: [4] }, true),
      ],
      deletedInDoubt,
    ),
  },
]);
