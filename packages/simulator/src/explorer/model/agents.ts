import type { AgentStep, View } from "./agent.ts";
import { type Collector, keyOfCollector, stepsOfCollector } from "./collector.ts";
import { type Coordinator, keyOfCoordinator } from "./coordinator-state.ts";
import { stepsOfCoordinator } from "./coordinator.ts";
import { type Proposer, keyOfProposer, stepsOfProposer } from "./proposer.ts";
import { type Reader, keyOfReader, stepsOfReader } from "./reader.ts";

/** A process that sends requests to the stores. */
export type Agent = Proposer | Reader | Collector | Coordinator;

/** Returns a key that identifies an agent's state. */
export function keyOfAgent(agent: Agent): string {
  switch (agent.kind) {
    case "proposer":
      return keyOfProposer(agent);
    case "reader":
      return keyOfReader(agent);
    case "collector":
      return keyOfCollector(agent);
    case "coordinator":
      return keyOfCoordinator(agent);
  }
}

/** Every step an agent may take next. */
export function stepsOfAgent(agent: Agent, view: View): readonly AgentStep<Agent>[] {
  switch (agent.kind) {
    case "proposer":
      return stepsOfProposer(agent, view);
    case "reader":
      return stepsOfReader(agent, view);
    case "collector":
      return stepsOfCollector(agent, view);
    case "coordinator":
      return stepsOfCoordinator(agent, view);
  }
}
