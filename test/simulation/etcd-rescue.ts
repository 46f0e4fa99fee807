import type { ClientProcess, Context } from "./context.ts";
import type { GatewayProcess } from "./etcd-gateway.ts";
import { ModelRegisters } from "./etcd-registers.ts";
import type { RescueScenario } from "./rescue.ts";
import { EtcdAfterRescue, EtcdBeforeRescue } from "./workloads/etcd-rescue.ts";

/** The million seeds from this one each rescue the gateways once, on a model of the registers. */
const firstSeed = 13_000_000;
const loadMs = 1_500;

/** The same workloads as {@link runModelRescue}, on real replicas. */
export function createEtcdRescue(): RescueScenario {
  let before: EtcdBeforeRescue<ClientProcess>;
  return {
    phaseMs: 2 * loadMs,
    mixesAges: true,
    before: (context, createProcess) => (before = new EtcdBeforeRescue(context, createProcess)),
    after: (context, createProcess, { entries }) =>
      new EtcdAfterRescue(
        context,
        createProcess,
        before,
        entries.map(({ key }) => key),
      ),
  };
}

export function isModelRescueSeed(seed: number): boolean {
  return seed >= firstSeed && seed < firstSeed + 1_000_000;
}

/** Runs the load before and after a rescue. Resolves with the workload whose background work must then complete. */
export async function runModelRescue(context: Context): Promise<EtcdAfterRescue<GatewayProcess>> {
  const { time, stream } = context.simulation;
  const original = new ModelRegisters(time, stream.fork("original"));
  let endMs = Number.POSITIVE_INFINITY;
  const phase = { ...context, isOver: () => time.nowMs >= endMs };
  const before = new EtcdBeforeRescue(phase, (name) => original.createProcess(name));
  const running = before.run();
  await original.lagSurvivor();
  const rescued = new Map(original.survivor);
  endMs = time.nowMs;
  for (const gateway of before.fleet.gateways) gateway.kill();
  await Promise.all([running, before.load.stop()]);

  const restored = new ModelRegisters(time, stream.fork("restored"), rescued);
  const after = new EtcdAfterRescue(phase, (name) => restored.createProcess(name), before, [...rescued.keys()]);
  endMs = time.nowMs + loadMs;
  await after.run();
  return after;
}
