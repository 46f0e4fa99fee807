import type { Contents, Current, Resolution } from "@quorate/replica";
import type { MachineContext } from "../transitions/context.ts";
import { parseTag, unlessStateless } from "../transitions/tag.ts";
import { type StoredFailure, decodeFailure, failureBytesMax } from "./content.ts";

// Deletes the failed alarms and effects of deleted instances (R35).

/** Whether a failure belongs to a deleted instance. `instance` is the current content of that instance's register. */
export function isOrphaned({ work, owner, outlivesInstance }: StoredFailure, instance: Current | undefined): boolean {
  if (work.kind === "message" || outlivesInstance === true) return false;
  return unlessStateless(instance) === undefined || (owner !== undefined && owner !== parseTag(instance?.tag).owner);
}

/** Deletes the failure in `register` if its instance was deleted. */
export async function deleteIfOrphaned(
  node: MachineContext,
  instance: string,
  register: string,
  deadline: number,
): Promise<void> {
  const transform = (contents: Contents): Resolution<undefined> => {
    const stored = contents.get(register);
    const isDeleted = stored !== undefined && isOrphaned(decodeFailure(stored.payload), contents.get(instance));
    const writes = new Map(isDeleted ? [[register, undefined]] : []);
    return { writes, primaryBytesMax: failureBytesMax, freesSpace: true, output: undefined };
  };
  await node.replica().transact([instance, register], transform, deadline);
}

/** Deletes those failures of a deleted instance that the local store has. */
export async function deleteOrphansOf(node: MachineContext, instance: string, deadline: number): Promise<void> {
  for await (const register of node.failureIndex.ownedBy(instance))
    await deleteIfOrphaned(node, instance, register, deadline);
}
