import type { PutStateRequestReceived } from "@quorate/protos/contract";
import type { Change } from "@quorate/replica";
import { alarmsIn, setBy } from "../transitions/tag.ts";
import { ServiceError } from "../base/error.ts";
import { checkText, checkedValue } from "../kv/kv.ts";
import { parseJson } from "./execute.ts";
import { keyBytesMax } from "../base/context.ts";
import type { MachineContext } from "../transitions/context.ts";

/**
 * Gives an instance of a machine a state that a backup has. The machine need not run here. Alarms come with it: one that was due
 * meanwhile rings.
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
  // Whoever is no administrator sets them with no more, and no longer, than his own rights (R27).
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
    if (absent) throw new ServiceError("KEY_EXISTS", "the instance has a state", facts);
    throw new ServiceError("REVISION_MISMATCH", "the instance has another revision", facts);
  }
  return { revision: applied.revision ?? "", version: applied.version };
}

function checkTag(tag: string): void {
  try {
    alarmsIn(tag);
  } catch {
    throw new ServiceError("INVALID_ARGUMENT", "the tag is not one of a machine", { field: "tag" });
  }
}
