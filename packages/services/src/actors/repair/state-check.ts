import { clusterTime } from "../../store/base/cluster-time.ts";
import { quoteForMessage, readRegister } from "../../store/kv/kv.ts";
import { registerOfInstance, requireMachine } from "../instances/execute.ts";
import type { MachineContext } from "../transitions/context.ts";
import type { StoredCheck } from "../transitions/stored-check.ts";
import { isStateless, parseTag } from "../transitions/tag.ts";
import { runnerBusyError } from "../transitions/transition-error.ts";

interface Replacement {
  readonly machine: string;
  readonly id: string;
  readonly ifRevision: string;
}

/**
 * Asks a machine whose states refer to its code whether it can continue from this one. The state must await all of the
 * pending work, and no other (R41).
 */
export async function findStateProblem(
  node: MachineContext,
  { machine: machineName, id, ifRevision }: Replacement,
  state: string,
  deadline: number,
): Promise<string | undefined> {
  const machine = requireMachine(node, machineName);
  const current = await readRegister(node, registerOfInstance(machine, id), deadline);
  // The change reports these cases, because a revision never returns.
  if (current?.revision !== ifRevision || isStateless(current)) return undefined;
  const { version = 1, alarms = {}, effects = [] } = parseTag(current.tag);
  const check = async (subject: Pick<StoredCheck, "call" | "replaced">): Promise<string | undefined> => {
    const stored = { id, now: clusterTime(node), isReplacement: true, ...subject } as const;
    const result = await machine.migrated(id, { state, version: machine.version }, stored);
    if (result === undefined || "isFinal" in result) throw runnerBusyError();
    return result.kind === "rejected" ? result.message : undefined;
  };
  const problem = await check({});
  if (problem !== undefined) return problem;
  const results = effects.flatMap(({ name, onDone }) =>
    onDone ? [[name, { transition: onDone, effect: name }] as const] : [],
  );
  for (const [name, call] of [...Object.entries(alarms), ...results]) {
    if ((await check({ call })) !== undefined)
      return `nothing in it awaits the pending ${quoteForMessage(name)}; send an event to leave the current state`;
  }
  const start = { state: Buffer.from(current.payload).toString(), version };
  const migrated = version < machine.version ? await machine.migrated(id, start) : undefined;
  const previous = (migrated?.kind === "applied" && migrated.state) || start.state;
  return await check({
    replaced: { state: previous, alarms: Object.keys(alarms), effects: effects.map(({ name }) => name) },
  });
}
