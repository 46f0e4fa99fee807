import type { Current } from "@quorate/replica";
import { clusterTime } from "../../store/base/cluster-time.ts";
import { instanceRegister } from "../../store/base/instance-register.ts";
import { readRegister } from "../../store/kv/kv.ts";
import { heldAlarmError } from "../alarms/catch-up.ts";
import { decodeStamp } from "../transitions/code-stamp.ts";
import type { MachineContext } from "../transitions/context.ts";
import { dueAlarmOf } from "../transitions/due-alarm.ts";
import { describeVersionMismatch } from "../transitions/internal-call.ts";
import { type PendingMessage, parseMachineVersion } from "../transitions/tag.ts";
import { outdatedRejection } from "../transitions/transition-result.ts";

/** A pending message, with the reason why this node cannot deliver it, if there is one. */
export type ExplainedMessage = PendingMessage & { readonly error?: string };

/** The limits on reading receivers. Blocked messages are the oldest, so their receivers come first. */
const receiversMax = 32;
const readMsMax = 1_000;

/** Marks the messages of an instance of the machine `sender` that wait for other code (R30) or for `resume` (R41). */
export async function explainMessages(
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
  await Promise.allSettled(
    [...receivers].slice(0, receiversMax).map(async (register) => {
      const current = await readRegister(node, register, readBy);
      // Only the metadata is needed, and the states may be large.
      contents.set(register, current && { ...current, payload: new Uint8Array(0) });
    }),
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
