import { clusterTime } from "../../store/base/cluster-time.ts";
import { readRegister } from "../../store/kv/kv.ts";
import { redactInput } from "../failures/redact.ts";
import { redactText, redactionOf, redactionOfWork } from "../history/redact.ts";
import { listedNamesOf } from "../history/xstate.ts";
import type { MachineContext } from "../transitions/context.ts";
import { sortAlarms } from "../transitions/due-alarm.ts";
import { type NamedAlarm, type PendingEffect, type Tag, parseTag } from "../transitions/tag.ts";
import { type ExplainedMessage, explainMessages } from "./blocked-messages.ts";
import { requireMachine, registerOfInstance } from "./execute.ts";
import { stackOf } from "../effects/stacks.ts";

type ListedEffect = PendingEffect & { readonly stack: string | undefined };

/** The alarms, messages and effects that an instance has pending. */
export interface PendingWork {
  readonly alarms: readonly NamedAlarm[];
  readonly messages: readonly ExplainedMessage[];
  readonly effects: readonly (ListedEffect & { readonly isRunning: boolean })[];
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
  const { alarms = {}, outbox = [] } = tag;
  const now = clusterTime(node);
  const history = node.machines.get(machine)?.history;
  const messages = await explainMessages(node, machine, outbox, deadline);
  return {
    alarms: sortAlarms(alarms).map((alarm) => redactInput(alarm, redactionOf(history))),
    messages: messages.map((each) => redactInput(each, redactionOf(history, node.machines.get(each.machine)?.history))),
    effects: listEffects(node, machine, tag).map((effect) => ({
      ...effect,
      isRunning: effect.claim !== undefined && effect.result === undefined && now < effect.at,
      ...(effect.result?.transition !== undefined && {
        error: `the handler has finished, but transition ${JSON.stringify(effect.result.transition)} cannot run yet`,
      }),
    })),
  };
}

/** The effects of an instance as readers see them: with the user's names, and without redacted values. */
export function listEffects({ machines }: MachineContext, machine: string, tag: Tag): readonly ListedEffect[] {
  const { effects = [] } = tag;
  const [names, options] = [listedNamesOf(effects), redactionOf(machines.get(machine)?.history)];
  return effects.map((effect, index) => {
    const [{ input, meta, error, queue, limit }, stack] = [effect, stackOf(tag, effect)];
    const redaction = redactionOfWork(effect, options);
    const redact = (text: string): string => redactText(text, [input, meta], redaction);
    return {
      ...redactInput(effect, options),
      name: names[index] ?? effect.name,
      stack: stack && redact(stack),
      ...(error && { error: redact(error) }),
      ...(queue && { queue: redact(queue) }),
      ...(limit?.key && { limit: { ...limit, key: redact(limit.key) } }),
    };
  });
}
