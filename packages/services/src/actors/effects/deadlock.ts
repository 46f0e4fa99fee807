import { clusterTime } from "../../store/base/cluster-time.ts";
import { instanceRegister } from "../../store/base/instance-register.ts";
import type { MachineContext } from "../transitions/context.ts";
import { parseActiveWork } from "../transitions/tag.ts";
import { runnableEffects } from "../transitions/work-limits.ts";

/** By then the alarm has been tried with the space that the last result has freed. */
const deadlockMs = 5_000;

/**
 * Whether an effect's stored result must leave its instance, whose due alarm waits for space (R83). That is so for the
 * first one if all pending work waits for the alarm, so that nothing else can free any.
 */
export async function isDeadlockVictim(
  node: MachineContext,
  register: string,
  effectId: string,
  deadline: number,
): Promise<boolean> {
  const { effects = [], outbox = [] } = parseActiveWork((await node.replica().read(register, deadline))?.tag);
  const stored = effects.filter(({ result }) => result !== undefined);
  return (
    stored[0]?.id === effectId &&
    stored.every(({ at }) => at + deadlockMs <= clusterTime(node)) &&
    runnableEffects(effects).length === 0 &&
    outbox.every(({ machine, id }) => instanceRegister(machine, id) === register)
  );
}
