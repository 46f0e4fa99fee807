import { instanceRegister } from "../../base/instance-register.ts";
import { decodeStamp } from "../transitions/code-stamp.ts";
import type { MachineContext } from "../transitions/context.ts";
import { describeVersionMismatch } from "../transitions/internal-call.ts";
import { type PendingMessage, parseMachineVersion } from "../transitions/tag.ts";
import { outdatedRejection } from "../transitions/transition-result.ts";

/** A pending message, with the reason why this node's code cannot deliver it, if there is one. */
export type ExplainedMessage = PendingMessage & { readonly error?: string };

/** The limits on reading receivers. Blocked messages are the oldest, so their receivers come first. */
const receiversMax = 32;
const readMsMax = 1_000;

/** Marks the messages of an instance of the machine `sender` that wait for other code (R30). */
export async function explainMessages(
  node: MachineContext,
  sender: string,
  outbox: readonly PendingMessage[],
  deadline: number,
): Promise<readonly ExplainedMessage[]> {
  const now = node.clock.now();
  const readBy = now + Math.min(readMsMax, (deadline - now) / 2);
  const receivers = new Set(outbox.map(({ machine, id }) => instanceRegister(machine, id)));
  const versions = new Map<string, number>();
  // A receiver that cannot be read must not hide the sender's pending work.
  await Promise.allSettled(
    [...receivers].slice(0, receiversMax).map(async (register) => {
      versions.set(register, parseMachineVersion((await node.replica().read(register, readBy))?.tag));
    }),
  );
  return outbox.map((message) => {
    const error = describeMissingCode(
      node,
      sender,
      message,
      versions.get(instanceRegister(message.machine, message.id)),
    );
    return error === undefined ? message : { ...message, error };
  });
}

function describeMissingCode(
  node: MachineContext,
  sender: string,
  { machine, code }: PendingMessage,
  storedVersion = 1,
): string | undefined {
  const receiver = node.machines.get(machine);
  if (receiver === undefined) return `state machine ${JSON.stringify(machine)} is not loaded on this node`;
  if (storedVersion > receiver.version) return outdatedRejection(storedVersion, receiver.version).message;
  const { version, inputVersion } = decodeStamp(code, node.machines.get(sender), receiver);
  return describeVersionMismatch(node, sender, version) ?? describeVersionMismatch(node, machine, inputVersion);
}
