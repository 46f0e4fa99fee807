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
import type { System } from "../system.ts";

/** A configuration of the protocol that is small enough to model-check. */
export interface Scope {
  /** The scope's name, which starts with its family, S1 to S8 or W. */
  readonly name: string;
  readonly about: string;
  /** The state limit of a full run. */
  readonly statesMax: number;
  /** How a full run is expected to end. For `fixpoint`, reaching the state limit first is a failure. */
  readonly ends: "fixpoint" | "bound";
  readonly system: (core: Core) => System<RegisterState>;
}

/** The cluster that most scopes start with. */
export const three: ConfigurationHistory = initialHistory("abc");
/** A cluster of four. */
export const four: ConfigurationHistory = initialHistory("abcd");
/** The operation that writes the initial value. */
export const o: OperationPlan = appendOperation("o");

/** Builds a scope's model from the defaults and the given overrides. */
export function buildScopeModel(
  core: Core,
  {
    chain,
    kinds,
    first,
  }: { readonly chain: ConfigurationHistory; readonly kinds: readonly string[]; readonly first?: OperationPlan },
  agents: readonly Agent[],
  overrides: Partial<RegisterModel> = {},
): System<RegisterState> {
  const defaults = { core, crashes: false, sweeps: false, dead: [] };
  return registerSystem({ ...defaults, ...buildInitialCluster(chain, kinds, first), agents, ...overrides });
}

/** A writing node. By default, stores process its prepares in the step that sends them. */
export function writerAgent(
  name: string,
  counters: Counters,
  operations: readonly OperationPlan[],
  overrides: Partial<ProposerPlan> = {},
  chain: ConfigurationHistory = three,
): Agent {
  const defaults = { kind: "proposer", piggybacks: false, preparesAtOnce: true, restarts: 0 } as const;
  return createProposer({ ...defaults, name, counters, operations, ...overrides }, chain);
}

/** The coordinator of the change to `bcd`. By default, stores process its requests in the step that sends them. */
export function coordinatorAgent(overrides: Partial<CoordinatorPlan> = {}, chain: ConfigurationHistory = three): Agent {
  const plan: CoordinatorPlan = {
    kind: "coordinator",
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
  return createCoordinator(plan, chain);
}

/** Returns a member that garbage-collects the key. */
export function collectorAgent(counters: Counters, preparesAtOnce: boolean): Agent {
  return createCollector({ kind: "collector", name: "G", counters, preparesAtOnce }, three);
}

/** Returns a node that performs quorum reads. */
export function readerAgent(reads: number, readsAtOnce: boolean): Agent {
  return createReader({ kind: "reader", name: "R", reads, readsAtOnce }, three);
}

/** The initial cluster for a change that replaces one of three members. */
export const replaceOne: Parameters<typeof buildScopeModel>[1] = { chain: three, kinds: ["a", "bc", "d"], first: o };
/** Delivers each message to each store as a separate step. */
export const oneByOne: Partial<ProposerPlan> = { preparesAtOnce: false };
/** One writer's only operation. */
export const x: readonly OperationPlan[] = [appendOperation("x")];
/** Another writer's only operation. */
export const y: readonly OperationPlan[] = [appendOperation("y")];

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
