import type { NodeCondition } from "./condition.ts";

/** A state machine that some voter must be able to run. */
export interface RequiredMachine {
  readonly name: string;
  readonly version: number;
  /** Whether its code is deployed, so that a node loads it from the cluster. */
  readonly isDeployed: boolean;
}

/** The machines that a voter runs. */
export function machinesRunBy({ machines, deployment }: NodeCondition): readonly RequiredMachine[] {
  return machines.map(({ name, version }) => ({ name, version, isDeployed: Boolean(deployment?.hash) }));
}

/** Whether a node with these machines and settings runs a machine, now or once it has loaded the deployed code. */
export function canRun(
  { machines, deployment }: Pick<NodeCondition, "machines" | "deployment">,
  { name, version, isDeployed }: RequiredMachine,
): boolean {
  if (isDeployed) return deployment?.isAllowed === true && deployment.failedHash === undefined;
  return machines.some((loaded) => loaded.name === name && loaded.version >= version);
}
