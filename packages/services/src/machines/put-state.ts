import type { PutStateRequestReceived } from "@quorate/protos/codecs";
import type { Change } from "@quorate/replica";
import { alarmsIn, setBy } from "../transitions/tag.ts";
import { ServiceError, invalid } from "../base/error.ts";
import { checkText, checkedValue } from "../kv/kv.ts";
import { parseJson } from "./execute.ts";
import { keyBytesMax } from "../base/context.ts";
import type { MachineContext } from "../transitions/context.ts";

/**
 * Restores the state of an instance from a backup, including its alarms. Overdue alarms then fire. This node need not
 * run the machine.
 */
export async function putState(
  node: MachineContext,
  { machine, id, state, tag, revision, absent }: PutStateRequestReceived,
  deadline: number,
): Promise<{ readonly revision: string; readonly version: number }> {
  checkText("machine", machine, keyBytesMax);
  checkText("id", id, keyBytesMax);
  parseJson("state", Buffer.from(state).toString());
  if (tag !== undefined) checkTag(tag);
  // Unless the caller is an administrator, the alarms run with the caller's permissions (R27).
  const { actor, rights } = node.caller;
  const kept = tag === undefined || actor === undefined || rights?.isAdministrator === true ? tag : setBy(tag, actor);
  const payload = checkedValue(node, state);
  const change: Change<string | undefined> = (current) => {
    const isWanted = absent ? current === undefined : revision === undefined || revision === current?.revision;
    if (!isWanted) return { kind: "keep", output: current?.revision ?? "" };
    return { kind: "write", payload, tag: kept, output: undefined };
  };
  const applied = await node.replica().change(`machine/${machine}/${id}`, change, deadline);
  if (applied.output !== undefined) {
    const facts = applied.output === "" ? {} : { revision: applied.output };
    if (absent) throw new ServiceError("KEY_EXISTS", "the instance already has a stored state", facts);
    throw new ServiceError("REVISION_MISMATCH", "the instance does not have the expected revision", facts);
  }
  return { revision: applied.revision ?? "", version: applied.version };
}

function checkTag(tag: string): void {
  try {
    alarmsIn(tag);
  } catch {
    throw invalid(
      "tag",
      "`tag` is not valid state machine metadata (version and alarms, as JSON); pass the backup entry's `tag` unchanged",
    );
  }
}
