import type { DeleteResult } from "@quorate/machine";
import type { Change, Current } from "@quorate/replica";
import { type CommandHandlers, commandKind, decodeJson, withEncodedOutput } from "../../store/base/commands.ts";
import { awaitLocalRead } from "../../store/base/context.ts";
import { deleteCommand } from "../../store/kv/commands.ts";
import { type Condition, type DeleteCondition, conditionFailedError, quoteForMessage } from "../../store/kv/kv.ts";
import { deleteOrphansOf } from "../failures/orphans.ts";
import type { MachineContext } from "../transitions/context.ts";
import { finalResultOf } from "../transitions/final-result.ts";
import { deletionWrite, parseTag, unlessStateless } from "../transitions/tag.ts";
import { requireMachine, registerOfInstance } from "./execute.ts";

/**
 * Deletes the state, alarms and effects of an instance, also the failed ones, if the condition holds. Its messages are
 * still delivered. Resolves with 1 if it had a stored state or a final result, which is discarded.
 */
export async function deleteState(
  node: MachineContext,
  name: string,
  id: string,
  expected: DeleteCondition,
  deadline: number,
): Promise<0 | 1> {
  const register = registerOfInstance(requireMachine(node, name), id);
  const condition = typeof expected === "object" ? expected : revisionCondition(expected);
  const command = typeof expected === "object" ? undefined : deleteCommand(expected, commandKind.deleteState);
  const { output } = await node.replica().change(register, deletionChange(condition), deadline, command);
  if (output.kind === "revision-mismatch")
    throw conditionFailedError(`${name} ${quoteForMessage(id)}`, condition, output.current);
  if (node.failureIndex.hasOwned) {
    // The deletion has succeeded in any case, and the voters delete the failures that remain.
    const until = (node.clock.now() + deadline) / 2;
    await awaitLocalRead(node, deleteOrphansOf(node, register, until), until).catch(node.ignoreOperationError);
  }
  return output.count;
}

/** Executes the deletions of instances that other nodes forward. */
export const deleteStateCommands: CommandHandlers = {
  [commandKind.deleteState]: (content) =>
    withEncodedOutput(deletionChange(revisionCondition(decodeJson<string | null>(content) ?? undefined))),
};

/** Whether the register of an instance has a state or a final result. */
export function isDeletable(current: Current | undefined): current is Current {
  return (unlessStateless(current) ?? finalResultOf(current)) !== undefined;
}

function revisionCondition(ifRevision: string | undefined): Condition {
  return { holds: (revision) => ifRevision === undefined || revision === ifRevision, refusal: "REVISION_MISMATCH" };
}

function deletionChange({ holds }: Condition): Change<DeleteResult> {
  return (current) => {
    const revision = unlessStateless(current)?.revision;
    if (!holds(revision)) {
      return { kind: "keep", output: { kind: "revision-mismatch", current: revision } };
    }
    if (!isDeletable(current)) return { kind: "keep", output: { kind: "deleted", count: 0 } };
    return { ...deletionWrite(parseTag(current.tag)), output: { kind: "deleted", count: 1 } };
  };
}
