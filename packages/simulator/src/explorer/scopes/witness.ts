import type { ConfigurationHistory } from "@quorate/membership";
import { appendOperation, deleteOperation, initialHistory } from "../model/build.ts";
import type { CoordinatorPlan } from "../model/coordinator-state.ts";
import {
  type Scope,
  type AgentFactory,
  coordinatorAgent,
  systemOf,
  withDefaultLimit,
  o,
  writerAgent,
  x,
  y,
  collectorAgent,
  readerAgent,
} from "./scope.ts";

/** The voters a and b, and the witness w. */
const pair: ConfigurationHistory = initialHistory("abw", true);
const trio: ConfigurationHistory = initialHistory("abc", true);
const start = { history: pair, kinds: ["a", "b", "w"], first: o };

/** A voter that fails over to itself from the configuration of `epoch`. */
function failoverAgent(
  survivor: string,
  epoch: number,
  counter: number,
  more: Partial<CoordinatorPlan> = {},
): AgentFactory {
  const plan = { name: `F${survivor}`, target: undefined, survivor, startEpoch: epoch, dataCounters: {} };
  return coordinatorAgent({ ...plan, registerCounters: { [epoch]: [counter] }, deciders: `${survivor}w`, ...more });
}

/** The coordinator of a membership change from the configuration of `epoch`, which copies the data. */
function changeAgent(target: string, epoch: number, more: Partial<CoordinatorPlan> = {}): AgentFactory {
  const registerCounters = { [epoch]: [2], [epoch + 1]: [2] };
  return coordinatorAgent({
    target,
    startEpoch: epoch,
    registerCounters,
    deciders: "aw",
    dataCounters: {},
    catchUp: "copies",
    ...more,
  });
}

/** W: two voters and a witness (W1 to W7). */
export const witnessScopes: readonly Scope[] = withDefaultLimit(1_500_000, [
  {
    name: "W failover",
    about: "either voter fails over; a write before, a write after, and a read in either epoch",
    ends: "fixpoint",
    system: systemOf(start, [
      failoverAgent("a", 1, 2),
      failoverAgent("b", 1, 3),
      writerAgent("P", { 1: [2] }, x),
      writerAgent("Q", { 2: [3] }, y),
      readerAgent(1, true),
    ]),
  },
  {
    name: "W race",
    about: "both voters fail over concurrently, with every message on the configuration register interleaved",
    ends: "fixpoint",
    system: systemOf(start, [
      failoverAgent("a", 1, 2, { atOnce: "nothing" }),
      failoverAgent("b", 1, 3, { atOnce: "nothing" }),
    ]),
  },
  {
    name: "W rivals",
    about: "two unfinished writes precede a failover, and the survivor reads without rewriting",
    ends: "fixpoint",
    system: systemOf(start, [
      failoverAgent("a", 1, 2),
      writerAgent("P", { 1: [2] }, x),
      writerAgent("Q", { 1: [3] }, y),
      readerAgent(1, true),
      writerAgent("S", { 2: [2] }, [appendOperation("z")]),
    ]),
  },
  {
    name: "W return",
    about: "a writes alone, b returns or its return is aborted, and b then fails over",
    ends: "fixpoint",
    system: systemOf(start, [
      failoverAgent("a", 1, 2),
      writerAgent("P", { 2: [2], 3: [2] }, x),
      changeAgent("abw", 2, { aborts: true, dataCounters: { 3: [4] } }),
      failoverAgent("b", 4, 2),
      writerAgent("Q", { 5: [3] }, y),
    ]),
  },
  {
    name: "W delete",
    about: "the sole voter deletes the key, which must not be garbage-collected before the other voter returns",
    ends: "fixpoint",
    system: systemOf(start, [
      failoverAgent("a", 1, 2),
      writerAgent("P", { 2: [2] }, [deleteOperation("d")]),
      collectorAgent({ 2: [4] }, true),
      changeAgent("abw", 2),
      writerAgent("Q", { 4: [3] }, y),
    ]),
  },
  {
    name: "W replace",
    about: "a new voter replaces the suspended one, and then fails over",
    ends: "fixpoint",
    system: systemOf({ ...start, kinds: ["a", "b", "c", "w"] }, [
      failoverAgent("a", 1, 2),
      writerAgent("P", { 2: [2] }, x),
      changeAgent("acw", 2),
      failoverAgent("c", 4, 2),
      writerAgent("Q", { 5: [3] }, y),
    ]),
  },
  {
    name: "W to three voters",
    about: "a third voter replaces the witness, in a race with a failover",
    statesMax: 1_000_000,
    ends: "bound",
    system: systemOf({ ...start, kinds: ["a", "b", "c", "w"] }, [
      failoverAgent("b", 1, 3),
      changeAgent("abc", 1, { deciders: "acw" }),
      writerAgent("P", { 1: [2] }, x),
      writerAgent("Q", { 3: [3] }, y),
    ]),
  },
  {
    name: "W from three voters",
    about: "a witness replaces the third voter, and a voter that may have missed a write then fails over",
    ends: "fixpoint",
    system: systemOf({ history: trio, kinds: ["a", "b", "c", "w"], first: o }, [
      changeAgent("abw", 1, { deciders: "acw" }),
      failoverAgent("b", 3, 2),
      writerAgent("P", { 1: [2] }, x),
      writerAgent("Q", { 4: [3] }, y),
    ]),
  },
]);
