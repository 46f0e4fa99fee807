import { clusterTime } from "../../base/cluster-time.ts";
import { readRegister } from "../../kv/kv.ts";
import type { MachineContext } from "../transitions/context.ts";
import { sortAlarms } from "../transitions/due-alarm.ts";
import { type NamedAlarm, type PendingEffect, parseTag } from "../transitions/tag.ts";
import { type ExplainedMessage, explainMessages } from "./blocked-messages.ts";
import { requireMachine, registerOfInstance } from "./execute.ts";
import { stackOf } from "../effects/stacks.ts";

/** The alarms, messages and effects that an instance has pending. */
export interface PendingWork {
  readonly alarms: readonly NamedAlarm[];
  readonly messages: readonly ExplainedMessage[];
  readonly effects: readonly (PendingEffect & { readonly isRunning: boolean; readonly stack: string | undefined })[];
}

/** Reads the pending work of an instance. A deleted instance may still have undelivered messages. */
export async function readPendingWork(
  node: MachineContext,
  machine: string,
  id: string,
  deadline: number,
): Promise<PendingWork> {
  const tag = (await readRegister(node, registerOfInstance(requireMachine(node, machine), id), deadline))?.tag;
  return await pendingWorkOf(node, machine, tag, deadline);
}

/** The pending work in the metadata of an instance, including what a pause holds. */
export async function pendingWorkOf(
  node: MachineContext,
  machine: string,
  text: string | undefined,
  deadline: number,
): Promise<PendingWork> {
  const tag = parseTag(text);
  const { alarms = {}, outbox = [], effects = [] } = tag;
  const now = clusterTime(node);
  return {
    alarms: sortAlarms(alarms),
    messages: await explainMessages(node, machine, outbox, deadline),
    effects: effects.map((effect) => ({
      ...effect,
      stack: stackOf(tag, effect),
      isRunning: effect.claim !== undefined && effect.result === undefined && now < effect.at,
      ...(effect.result?.transition !== undefined && {
        error: `the handler has finished, but transition ${JSON.stringify(effect.result.transition)} cannot run yet`,
      }),
    })),
  };
}
