import type { ConfigurationHistory } from "@quorate/membership";
import type { Counters } from "../model/agent.ts";
import type { Agent } from "../model/agents.ts";
import { appendOperation, buildInitialCluster, initialHistory } from "../model/build.ts";
import { createCollector } from "../model/collector.ts";
import type { CoordinatorPlan } from "../model/coordinator-state.ts";
import { createCoordinator } from "../model/coordinator.ts";
import type { Core } from "../model/core.ts";
import { type OperationPlan, type ProposerPlan, createProposer } from "../model/proposer.ts";
import { createReader } from "../model/reader.ts";
import { type RegisterModel, type RegisterState, registerSystem } from "../model/register-system.ts";
import { type System, directed } from "../system.ts";

/** The fields that the scopes of all models have. */
export interface NamedScope {
  /** The scope's name, which starts with its family, S1 to S10, C, L, M or W. */
  readonly name: string;
  readonly about: string;
  /** The state limit of a full run. */
  readonly statesMax: number;
}

/** A configuration of the protocol that is small enough to model-check. */
export interface Scope extends NamedScope {
  /**
   * How a full run is expected to end. With `fixpoint`, it must visit every reachable state before it reaches the state
   * limit.
   */
  readonly ends: "fixpoint" | "bound";
  readonly system: (core: Core) => System<RegisterState>;
}

/** Gives a state limit to the scopes that have none of their own. */
export function withDefaultLimit<Full extends NamedScope>(
  statesMax: number,
  scopes: readonly NoInfer<Omit<Full, "statesMax"> & Partial<NamedScope>>[],
): readonly Full[] {
  return scopes.map((scope) => ({ statesMax, ...scope }) as Full);
}

/** The cluster that most scopes start with. */
export const three: ConfigurationHistory = initialHistory("abc");
/** A cluster of four. */
export const four: ConfigurationHistory = initialHistory("abcd");
/** The operation that writes the initial value. */
export const o: OperationPlan = appendOperation("o");

/** Creates an agent that starts with the initial configuration history of its model. */
export type AgentFactory = (history: ConfigurationHistory) => Agent;

/** The stores of a model and their faults. The configuration history defaults to {@link three}. */
interface Stores extends Partial<Pick<RegisterModel, "crashes" | "sweeps" | "dead" | "isGoal">> {
  readonly history?: ConfigurationHistory;
  /** Each string names a set of interchangeable stores. */
  readonly kinds: readonly string[];
  /** The operation whose result every voter has accepted in the initial state. */
  readonly first?: OperationPlan;
}

/** Returns the system of a scope. Its exploration starts after the steps in `prefix`. */
export function systemOf(
  { history = three, kinds, first, ...options }: Stores,
  createAgents: readonly AgentFactory[],
  prefix: readonly string[] = [],
): Scope["system"] {
  return (core) => {
    const agents = createAgents.map((create) => create(history));
    const model = { core, agents, crashes: false, sweeps: false, dead: [], ...options };
    return directed(registerSystem({ ...model, ...buildInitialCluster(history, kinds, first) }), prefix);
  };
}

/** A writing node. By default, stores process its prepares in the step that sends them. */
export function writerAgent(
  name: string,
  counters: Counters,
  operations: readonly OperationPlan[],
  overrides: Partial<ProposerPlan> = {},
): AgentFactory {
  const defaults = { piggybacks: false, preparesAtOnce: true, restarts: 0 } as const;
  return (history) => createProposer({ ...defaults, name, counters, operations, ...overrides }, history);
}

/**
 * Returns a coordinator that changes the members to b, c and d. By default, stores process its requests in the step
 * that sends them.
 */
export function coordinatorAgent(overrides: Partial<CoordinatorPlan> = {}): AgentFactory {
  const plan: CoordinatorPlan = {
    name: "C",
    target: "bcd",
    registerCounters: { 1: [2], 2: [2, 3] },
    dataCounters: { 2: [4] },
    catchUp: "rounds",
    atOnce: "everything",
    crashes: 0,
    aborts: false,
    ...overrides,
  };
  return (history) => createCoordinator(plan, history);
}

/** Returns a member that garbage-collects the key. */
export function collectorAgent(counters: Counters, preparesAtOnce: boolean): AgentFactory {
  return (history) => createCollector({ name: "G", counters, preparesAtOnce }, history);
}

/** Returns a node that performs quorum reads. */
export function readerAgent(reads: number, readsAtOnce: boolean): AgentFactory {
  return (history) => createReader({ name: "R", reads, readsAtOnce }, history);
}

/** The initial cluster for a change that replaces one of three members. */
export const replaceOne: Stores = { kinds: ["a", "bc", "d"], first: o };
/** Delivers each message to each store as a separate step. */
export const oneByOne: Partial<ProposerPlan> = { preparesAtOnce: false };
/** One writer's only operation. */
export const x: readonly OperationPlan[] = [appendOperation("x")];
/** Another writer's only operation. */
export const y: readonly OperationPlan[] = [appendOperation("y")];

/** One writer in the epoch before a membership change, and one in the epoch after it. */
export const writersAround: readonly AgentFactory[] = [
  writerAgent("P", { 1: [2] }, x),
  writerAgent("Q", { 3: [3] }, y),
];

/**
 * Returns the step labels of the default coordinator's change, up to the adoption of the joint configuration by a
 * quorum.
 */
export function stepsToEnterJoint(joint: string, adopters: string): readonly string[] {
  return [
    "C sends prepare configuration 1.2.C0, and a, b take it",
    `C finds c1 and sends accept configuration 1.2.C0 of ${joint} joint-C, and a, b take it`,
    "C is told that joint-C is chosen",
    `C sends adopt ${joint}, and ${adopters} take it`,
    `C hears adopted from ${adopters}`,
  ];
}

/** An unacknowledged append by P, its deletion by Q, and G's garbage collection up to the collect request. */
export const deletedInDoubt: readonly string[] = [
  "P sends prepare 1.2.P, and a, b take it",
  "P finds 1.1.0 and sends accept 1.2.P with x",
  "a takes accept 1.2.P with x",
  "Q sends prepare 1.3.Q, and a, b take it",
  "Q finds 1.2.P and sends accept 1.3.Q with d",
  "a takes accept 1.3.Q with d",
  "b takes accept 1.3.Q with d",
  "Q is told that 1.3.Q is chosen",
  "G sends prepare 1.4.G to all, and a, b, c take it",
  "G finds the tombstone of 1.3.Q and sends accept 1.4.G of it",
  ..."abc".split("").map((store) => `${store} takes accept 1.4.G`),
  "G knows that all accepted the tombstone of 1.4.G and sends collect",
];
