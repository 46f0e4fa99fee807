import { ActorLoad } from "../actors/load.ts";
import { startQuorateActors } from "../actors/quorate.ts";
import { startRestateActors } from "../actors/restate.ts";
import type { ActorSystem, OnClose } from "../actors/system.ts";
import { measureUsage } from "../clusters/counters.ts";
import { totalCpuSeconds, withChildren } from "../clusters/process.ts";
import { reportToMetrics } from "../workloads/contenders.ts";
import { countsPerOperation, type Deployment } from "./deployment.ts";
import type { ComparedSystem } from "./systems.ts";
import type { ActorWorkload } from "./workloads.ts";

/** Starts a fresh cluster with the application of the `actors/*` cells. */
export async function deployActors(compared: ComparedSystem): Promise<Deployment<ActorWorkload>> {
  const closeSteps: (() => unknown)[] = [];
  const close = async (): Promise<void> => {
    while (closeSteps.length > 0) await closeSteps.pop()?.();
  };
  const system = await start(compared, (step) => void closeSteps.push(step)).catch(async (error: unknown) => {
    await close();
    throw error;
  });
  const load = new ActorLoad(system);
  return {
    async measure({ operation, callers }, { measureMs }) {
      const runLoad = async () => {
        // quorate runs transitions in child processes of the nodes.
        const pids = await withChildren(system.pids);
        const cpuBefore = await totalCpuSeconds(pids);
        const report = await load.run(operation, callers, measureMs);
        const nodeMicros = (1_000_000 * ((await totalCpuSeconds(pids)) - cpuBefore)) / report.operations;
        return { ...reportToMetrics(report), operations: report.operations, nodeMicros };
      };
      if (system.cluster === undefined) return { metrics: await runLoad(), errors: {} };
      const { result, ...usage } = await measureUsage(system.cluster, runLoad);
      const [rounds, syncs] = [usage.rounds / result.operations, usage.syncs / result.operations];
      const counts = countsPerOperation(usage, result.operations / usage.seconds);
      return { metrics: { ...result, rounds, syncs, ...counts }, errors: {} };
    },
    close,
  };
}

async function start({ name, build, restate }: ComparedSystem, onClose: OnClose): Promise<ActorSystem> {
  if (build !== undefined) return await startQuorateActors(build.script, build.clientModule, onClose);
  if (restate !== undefined) return await startRestateActors(restate, onClose);
  throw new Error(`${name} has no actors`);
}
