import { mapConcurrently } from "@quorate/primitives";
import type { Current } from "@quorate/replica";
import { clusterTime } from "../../store/base/cluster-time.ts";
import { instanceRegister } from "../../store/base/instance-register.ts";
import { heldAlarmError } from "../alarms/catch-up.ts";
import { stackOf } from "../effects/stacks.ts";
import { redactInput } from "../failures/redact.ts";
import { redactionOf, redactionOfWork, redactText } from "../history/redact.ts";
import { listedNamesOf } from "../history/xstate.ts";
import { decodeStamp } from "../transitions/code-stamp.ts";
import type { MachineContext } from "../transitions/context.ts";
import { dueAlarmOf, sortAlarms } from "../transitions/due-alarm.ts";
import { describeVersionMismatch } from "../transitions/internal-call.ts";
import {
  type NamedAlarm,
  type PendingEffect,
  type PendingMessage,
  type Tag,
  parseMachineVersion,
  parseTag,
} from "../transitions/tag.ts";
import { outdatedRejection } from "../transitions/transition-result.ts";
import { registerOfInstance, requireMachine } from "./execute.ts";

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
  const tag = (await node.replica().read(registerOfInstance(requireMachine(node, machine), id), deadline))?.tag;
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

/** A pending message, with the reason why this node cannot deliver it, if there is one. */
type ExplainedMessage = PendingMessage & { readonly error?: string };

/** The limits on reading receivers. Blocked messages are the oldest, so their receivers come first. */
const receiversMax = 32;
const readMsMax = 1_000;

/** Marks the messages of an instance of the machine `sender` that wait for other code (R30) or for `resume` (R41). */
async function explainMessages(
  node: MachineContext,
  sender: string,
  outbox: readonly PendingMessage[],
  deadline: number,
): Promise<readonly ExplainedMessage[]> {
  const now = node.clock.now();
  const readBy = now + Math.min(readMsMax, (deadline - now) / 2);
  const receivers = new Set(outbox.map(({ machine, id }) => instanceRegister(machine, id)));
  const contents = new Map<string, Current | undefined>();
  // A receiver that cannot be read must not hide the sender's pending work.
  const read = async (register: string): Promise<void> => {
    const current = await node.replica().read(register, readBy);
    // Only the metadata is needed, and the states may be large.
    contents.set(register, current && { ...current, payload: new Uint8Array(0) });
  };
  await mapConcurrently([...receivers].slice(0, receiversMax), node.gate.sizes.readsPerPage, (register) =>
    read(register).catch(node.ignoreOperationError),
  );
  return outbox.map((message) => {
    const receiver = contents.get(instanceRegister(message.machine, message.id));
    const error =
      describePause(message, receiver, clusterTime(node)) ??
      describeMissingCode(node, sender, message, parseMachineVersion(receiver?.tag));
    return error === undefined ? message : { ...message, error };
  });
}

function describePause(
  { machine, id, heldAt }: PendingMessage,
  receiver: Current | undefined,
  now: number,
): string | undefined {
  if (heldAt !== undefined)
    return "held by the pause of an earlier instance with this ID; resume the instance to deliver it";
  const alarm = dueAlarmOf(receiver, now);
  return alarm?.isHeld && heldAlarmError(instanceRegister(machine, id), alarm).message;
}

function describeMissingCode(
  node: MachineContext,
  sender: string,
  { machine, code }: PendingMessage,
  storedVersion: number,
): string | undefined {
  const receiver = node.machines.get(machine);
  if (receiver === undefined) return `state machine ${JSON.stringify(machine)} is not loaded on this node`;
  if (storedVersion > receiver.version) return outdatedRejection(storedVersion, receiver.version).message;
  const { version, inputVersion } = decodeStamp(code, node.machines.get(sender), receiver);
  return describeVersionMismatch(node, sender, version) ?? describeVersionMismatch(node, machine, inputVersion);
}
