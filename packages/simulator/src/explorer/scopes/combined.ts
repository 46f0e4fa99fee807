import { directed } from "../directed.ts";
import { appendOperation, createOperation, deleteOperation } from "../model/build.ts";
import {
  type Scope,
  coordinatorAgent,
  collectorAgent,
  deletedInDoubt,
  stepsToEnterJoint,
  buildScopeModel,
  o,
  readerAgent,
  replaceOne,
  three,
  writerAgent,
  x,
  y,
} from "./scope.ts";

/** S7 and S8: a membership change concurrent with garbage collection, and with quorum reads. */
export const combinedScopes: readonly Scope[] = [
  {
    name: "S7",
    about: "membership abc to bcd while a deleted key is garbage collected and re-created",
    statesMax: 1_000_000,
    ends: "bound",
    system: (core) =>
      buildScopeModel(core, { chain: three, kinds: ["a", "bc", "d"], first: deleteOperation("o") }, [
        coordinatorAgent(),
        writerAgent("P", { 1: [4] }, [createOperation("x")]),
        writerAgent("Q", { 3: [3] }, [createOperation("y")]),
        collectorAgent({ 1: [3], 3: [2] }, true),
      ]),
  },
  {
    name: "S7 retried, after the append was deleted and is being collected",
    about: "membership abc to bcd, the key is re-created, and an append with an unknown outcome is retried",
    statesMax: 1_000_000,
    ends: "bound",
    system: (core) =>
      directed(
        buildScopeModel(core, { chain: three, kinds: ["a", "b", "c", "d"], first: deleteOperation("o") }, [
          coordinatorAgent(),
          writerAgent("P", { 1: [2], 2: [6], 3: [6] }, x),
          writerAgent("Q", { 1: [3], 3: [5] }, [deleteOperation("d"), createOperation("y")]),
          collectorAgent({ 1: [4] }, true),
        ]),
        deletedInDoubt,
      ),
  },
  {
    name: "S8",
    about: "S3 with copies and a reader",
    statesMax: 1_000_000,
    ends: "bound",
    system: (core) =>
      buildScopeModel(core, replaceOne, [
        coordinatorAgent({ catchUp: "copies", dataCounters: {} }),
        writerAgent("P", { 1: [2] }, x),
        writerAgent("Q", { 2: [3], 3: [3] }, y),
        readerAgent(1, true),
      ]),
  },
  {
    name: "S8, after two writes that one store each accepted, of which one was copied",
    about: "membership abc to cde with catch-up by copying, followed by a reader and a writer",
    statesMax: 1_500_000,
    ends: "fixpoint",
    system: (core) =>
      directed(
        buildScopeModel(core, { chain: three, kinds: ["a", "b", "c", "de"], first: o }, [
          coordinatorAgent({ target: "cde", catchUp: "copies", dataCounters: {} }),
          writerAgent("P", { 1: [5] }, x),
          writerAgent("Q", { 1: [9] }, y),
          readerAgent(1, true),
          writerAgent("S", { 3: [3] }, [appendOperation("z")]),
        ]),
        [
          "P sends prepare 1.5.P, and a, b take it",
          "P finds 1.1.0 and sends accept 1.5.P with x",
          "a takes accept 1.5.P with x",
          "Q sends prepare 1.9.Q, and b, c take it",
          "Q finds 1.1.0 and sends accept 1.9.Q with y",
          "c takes accept 1.9.Q with y",
          ...stepsToEnterJoint("joint(abc|cde)@2", "a, b, d, e"),
          "C lists, and a, b take it",
          "C hears paged from a, b",
          "C sends a copy of 1.5.P to the new members",
          "d takes copy 1.5.P",
          "e takes copy 1.5.P",
          "C knows that a majority of the new members has the copy",
        ],
      ),
  },
  {
    name: "S8, after a write of the joint epoch that one store accepted and another writer never saw",
    about: "membership abc to bde with catch-up by copying, and a reader in the joint epoch",
    statesMax: 1_000_000,
    ends: "fixpoint",
    system: (core) =>
      directed(
        buildScopeModel(core, { chain: three, kinds: ["a", "c", "b", "d", "e"], first: o }, [
          coordinatorAgent({ target: "bde", catchUp: "copies", dataCounters: {} }),
          writerAgent("P", { 2: [3] }, x),
          writerAgent("Q", { 2: [7] }, y),
          readerAgent(1, true),
        ]),
        [
          ...stepsToEnterJoint("joint(abc|bde)@2", "a, b, d"),
          "c takes adopt stable(abc)@1 c1 of 1.1.0 joint(abc|bde)@2 joint-C of 1.2.C0",
          "P adopts joint(abc|bde)@2",
          "Q adopts joint(abc|bde)@2",
          "P sends prepare 2.3.P, and a, b, d take it",
          "P finds 1.1.0 and sends accept 2.3.P with x",
          "a takes accept 2.3.P with x",
          "Q sends prepare 2.7.Q, and c, b, d take it",
          "Q finds 1.1.0 and sends accept 2.7.Q with y",
          "C lists, and a, b take it",
          "C hears paged from a, b",
        ],
      ),
  },
];
