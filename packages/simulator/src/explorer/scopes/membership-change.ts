import { directed } from "../system.ts";
import { appendOperation, buildInitialCluster } from "../model/build.ts";
import type { Chosen } from "../model/chosen.ts";
import {
  type Scope,
  coordinatorAgent,
  stepsToEnterJoint,
  four,
  systemOf,
  withDefaultLimit,
  replaceOne,
  three,
  o,
  writerAgent,
  x,
  y,
  writersAround,
} from "./scope.ts";

/** S3 and S4: one of three members is replaced, by one coordinator or by two. */
export const membershipChangeScopes: readonly Scope[] = withDefaultLimit(1_000_000, [
  {
    name: "S3",
    about: "membership abc to bcd, adopted by each store separately; writers in the first and last epochs",
    statesMax: 1_500_000,
    ends: "fixpoint",
    system: systemOf(replaceOne, [coordinatorAgent({ atOnce: "all but adoption" }), ...writersAround]),
  },
  {
    name: "S3 retry",
    about: "membership abc to bcd, with one write that is retried in the last epoch",
    ends: "fixpoint",
    system: systemOf(replaceOne, [
      coordinatorAgent({ atOnce: "all but adoption" }),
      writerAgent("P", { 1: [2], 3: [2] }, x),
    ]),
  },
  {
    name: "S3 joint",
    about: "one writer in the first epoch and one in the joint epoch",
    ends: "bound",
    system: systemOf(replaceOne, [
      coordinatorAgent(),
      writerAgent("P", { 1: [2] }, x),
      writerAgent("Q", { 2: [3], 3: [3] }, y),
    ]),
  },
  {
    name: "S3 resumed",
    about: "the coordinator may crash at any step and then resume the joint phase",
    ends: "bound",
    system: systemOf(replaceOne, [coordinatorAgent({ crashes: 1 }), ...writersAround]),
  },
  {
    name: "S3 created",
    about: "the key is created during a membership change while promises are garbage collected",
    ends: "bound",
    system: systemOf({ kinds: ["a", "bc", "d"], sweeps: true }, [coordinatorAgent(), ...writersAround]),
  },
  {
    name: "S3 copies",
    about: "catch-up copies the register to the new members",
    ends: "bound",
    system: systemOf(replaceOne, [coordinatorAgent({ catchUp: "copies" }), ...writersAround]),
  },
  {
    name: "S3 copies, after c alone accepted a high ballot and the others adopted the joint configuration",
    about: "two writers follow at the last epoch",
    statesMax: 1_500_000,
    ends: "fixpoint",
    system: (core) =>
      directed(
        systemOf(replaceOne, [
          coordinatorAgent({ catchUp: "copies", dataCounters: {} }),
          writerAgent("P", { 1: [5] }, x),
          writerAgent("Q", { 3: [3] }, y),
          writerAgent("S", { 3: [7] }, [appendOperation("z")]),
        ])(core),
        [
          `P sends prepare ${core.ballotEpoch(1)}.5.P, and a, c take it`,
          `P finds 1.1.0 and sends accept ${core.ballotEpoch(1)}.5.P with x`,
          `c takes accept ${core.ballotEpoch(1)}.5.P with x`,
          ...stepsToEnterJoint("joint(abc|bcd)@2", "a, b, d"),
        ],
      ),
  },
  {
    name: "S4",
    about: "one coordinator commits while another takes over to finish or abort",
    statesMax: 1_500_000,
    ends: "bound",
    system: systemOf(replaceOne, [
      coordinatorAgent(),
      coordinatorAgent({ name: "D", target: undefined, registerCounters: { 1: [], 2: [4] }, aborts: true }),
      writerAgent("P", { 1: [2], 3: [2] }, x),
    ]),
  },
  {
    name: "S4 race",
    about: "two concurrent membership changes, with every message on the configuration register interleaved",
    ends: "bound",
    system: systemOf({ kinds: ["a", "b", "c", "d"] }, [
      coordinatorAgent({ registerCounters: { 1: [2], 2: [2] }, dataCounters: {}, atOnce: "nothing" }),
      coordinatorAgent({
        name: "D",
        target: "abd",
        registerCounters: { 1: [3], 2: [3] },
        dataCounters: {},
        atOnce: "nothing",
      }),
    ]),
  },
  {
    name: "S4 abandoned",
    about: "most new members are down; rollback to the old set must be possible from every state",
    ends: "fixpoint",
    system: systemOf(
      {
        kinds: ["a", "b", "c", "de"],
        first: o,
        dead: buildInitialCluster(three, ["de"], undefined).stores,
        isGoal: isStable,
      },
      [coordinatorAgent({ target: "bde", registerCounters: { 1: [2], 2: [2] }, atOnce: "nothing", aborts: true })],
    ),
  },
]);

/** S5: membership changes that grow, shrink or completely replace the member set. */
export const resizeScopes: readonly Scope[] = (
  [
    { target: "abcd", kinds: ["abc", "d"], history: three, name: "S5 three to four", ends: "fixpoint" },
    { target: "abc", kinds: ["abc", "d"], history: four, name: "S5 four to three", ends: "fixpoint" },
    { target: "def", kinds: ["abc", "def"], history: three, name: "S5 three to three others", ends: "bound" },
  ] as const
).map(({ target, kinds, history, name, ends }) => ({
  name,
  about: `${kinds.join(" ")} under ${target}: writers at the first and the last epoch`,
  statesMax: 800_000,
  ends,
  system: systemOf({ history, kinds, first: o }, [coordinatorAgent({ target }), ...writersAround]),
}));

/** Whether the last chosen configuration, if any, is stable. */
function isStable({ configurations }: Chosen): boolean {
  const last = configurations.toSorted((a, b) => a.epoch - b.epoch).at(-1);
  return last === undefined || last.kind === "stable";
}
