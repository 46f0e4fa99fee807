import type { Chain } from "@quorate/membership";
import type { Counters } from "../model/agent.ts";
import type { Agent } from "../model/agents.ts";
import { appending, deleting, founded } from "../model/build.ts";
import { collector } from "../model/collector.ts";
import type { CoordinatorPlan } from "../model/coordinator-state.ts";
import type { OperationPlan } from "../model/proposer.ts";
import { reader } from "../model/reader.ts";
import { type Scope, administrator, model, o, writer, x, y } from "./scope.ts";

/** The voters a and b, and the witness w. */
const pair: Chain = founded("abw", true);
const trio: Chain = founded("abc", true);
const start = { chain: pair, kinds: ["a", "b", "w"], first: o };

/** A voter that fails over to itself from the configuration of `epoch`. */
function failover(
  survivor: string,
  epoch: number,
  counter: number,
  more: Partial<CoordinatorPlan> = {},
  chain = pair,
): Agent {
  const plan = { name: `F${survivor}`, target: undefined, survivor, startEpoch: epoch, dataCounters: {} };
  return administrator({ ...plan, registerCounters: { [epoch]: [counter] }, deciders: `${survivor}w`, ...more }, chain);
}

/** The coordinator of a membership change from the configuration of `epoch`, which copies the data. */
function change(target: string, epoch: number, more: Partial<CoordinatorPlan> = {}, chain = pair): Agent {
  const registerCounters = { [epoch]: [2], [epoch + 1]: [2] };
  return administrator(
    { target, startEpoch: epoch, registerCounters, deciders: "aw", dataCounters: {}, catchUp: "copies", ...more },
    chain,
  );
}

function write(name: string, counters: Counters, operations: readonly OperationPlan[]): Agent {
  return writer(name, counters, operations, {}, pair);
}

const read = (): Agent => reader({ kind: "reader", name: "R", reads: 1, readsAtOnce: true }, pair);

/** W: two voters and a witness (W1 to W7). */
export const witness: readonly Scope[] = [
  {
    name: "W failover",
    about: "either voter fails over; a write before, a write after, and a read in either epoch",
    statesMax: 1_500_000,
    ends: "fixpoint",
    system: (core) =>
      model(core, start, [
        failover("a", 1, 2),
        failover("b", 1, 3),
        write("P", { 1: [2] }, x),
        write("Q", { 2: [3] }, y),
        read(),
      ]),
  },
  {
    name: "W race",
    about: "both voters fail over concurrently, with every message on the configuration register interleaved",
    statesMax: 1_500_000,
    ends: "fixpoint",
    system: (core) =>
      model(core, start, [failover("a", 1, 2, { atOnce: "nothing" }), failover("b", 1, 3, { atOnce: "nothing" })]),
  },
  {
    name: "W rivals",
    about: "two unfinished writes precede a failover, and the survivor reads without rewriting",
    statesMax: 1_500_000,
    ends: "fixpoint",
    system: (core) =>
      model(core, start, [
        failover("a", 1, 2),
        write("P", { 1: [2] }, x),
        write("Q", { 1: [3] }, y),
        read(),
        write("S", { 2: [2] }, [appending("z")]),
      ]),
  },
  {
    name: "W return",
    about: "a writes alone, b returns or its return is aborted, and b then fails over",
    statesMax: 1_500_000,
    ends: "fixpoint",
    system: (core) =>
      model(core, start, [
        failover("a", 1, 2),
        write("P", { 2: [2], 3: [2] }, x),
        change("abw", 2, { aborts: true, dataCounters: { 3: [4] } }),
        failover("b", 4, 2),
        write("Q", { 5: [3] }, y),
      ]),
  },
  {
    name: "W delete",
    about: "the sole voter deletes the key, which must not be garbage-collected before the other voter returns",
    statesMax: 1_500_000,
    ends: "fixpoint",
    system: (core) =>
      model(core, start, [
        failover("a", 1, 2),
        write("P", { 2: [2] }, [deleting("d")]),
        collector({ kind: "collector", name: "G", counters: { 2: [4] }, preparesAtOnce: true }, pair),
        change("abw", 2),
        write("Q", { 4: [3] }, y),
      ]),
  },
  {
    name: "W replace",
    about: "a new voter replaces the suspended one, and then fails over",
    statesMax: 1_500_000,
    ends: "fixpoint",
    system: (core) =>
      model(core, { ...start, kinds: ["a", "b", "c", "w"] }, [
        failover("a", 1, 2),
        write("P", { 2: [2] }, x),
        change("acw", 2),
        failover("c", 4, 2),
        write("Q", { 5: [3] }, y),
      ]),
  },
  {
    name: "W to three voters",
    about: "a third voter replaces the witness, in a race with a failover",
    statesMax: 1_000_000,
    ends: "bound",
    system: (core) =>
      model(core, { ...start, kinds: ["a", "b", "c", "w"] }, [
        failover("b", 1, 3),
        change("abc", 1, { deciders: "acw" }),
        write("P", { 1: [2] }, x),
        write("Q", { 3: [3] }, y),
      ]),
  },
  {
    name: "W from three voters",
    about: "a witness replaces the third voter, and a voter that may have missed a write then fails over",
    statesMax: 1_500_000,
    ends: "fixpoint",
    system: (core) =>
      model(core, { chain: trio, kinds: ["a", "b", "c", "w"], first: o }, [
        change("abw", 1, { deciders: "acw" }, trio),
        failover("b", 3, 2, {}, trio),
        writer("P", { 1: [2] }, x, {}, trio),
        writer("Q", { 4: [3] }, y, {}, trio),
      ]),
  },
];
