import type { StoredRegister as WireRegister, InspectResponse } from "@quorate/protos/codecs";
import type { StoredRegister } from "@quorate/replica";
import { formatBallot, isZeroBallot } from "@quorate/synod";
import { describeMembers } from "@quorate/replica/internal";
import type { Caller } from "../store/auth/caller.ts";
import { instanceRegister, machinePrefix } from "../store/base/instance-register.ts";
import { parseTag } from "../actors/transitions/tag.ts";
import { memberViewOf } from "../cluster/header.ts";
import { invalidArgument } from "../store/base/error.ts";
import { checkText, registerOfKey } from "../store/kv/kv.ts";
import { keyBytesMax, type BaseContext } from "../store/base/context.ts";
import type { AuthContext } from "../store/auth/context.ts";

/** A key, or an instance of a machine. This node need not run the machine. */
export interface Subject {
  readonly key: string;
  readonly machine: string;
  readonly id: string;
}

/** Looks up a register in the local store, without a quorum. Throws NOT_READY if the node has no cluster yet. */
export async function inspectLocalRegister(
  node: BaseContext & AuthContext,
  subject: Subject,
  withValue: boolean,
): Promise<InspectResponse> {
  const name = registerNameOf(subject);
  const replica = node.replica();
  const { registers } = await replica.inspect({ prefix: name, after: undefined, entriesMax: 1 });
  const { store, process = "", stage } = replica.status();
  const members = describeMembers(memberViewOf(node));
  // If the register does not exist, the query may return another one with this prefix.
  const stored = registers.find(({ key }) => key === name);
  const register = stored ? toWireRegister(redactFor(node.caller, stored), subject.machine !== "", withValue) : null;
  return { storeId: store, stage: stage.kind, process, ...members, register };
}

/** Hides the names of registers that the caller may not read, and the ids of leases that it could revoke. */
function redactFor(caller: Caller, register: StoredRegister): StoredRegister {
  if (caller.rights?.isAdministrator === true) return register;
  const { hold: lock, note: commitRecord, tag, ...others } = register;
  const mayRead = (other: string): boolean => caller.rights?.allows("read", other) === true;
  // The metadata tag of an instance holds its alarms rather than a lease id, and the lease that implements a key's own
  // TTL cannot be revoked.
  const isTagVisible = register.key.startsWith(machinePrefix) || tag?.startsWith("~") === true;
  return {
    ...others,
    ...(tag !== undefined && isTagVisible && { tag }),
    ...(lock !== undefined && mayRead(lock.home) && { hold: lock }),
    ...(commitRecord?.keys.every(mayRead) === true && { note: commitRecord }),
  };
}

function registerNameOf({ key, machine, id }: Subject): string {
  if (machine === "" && id === "") return registerOfKey(key);
  if (key !== "") throw invalidArgument("key", "specify either a key or a state machine, not both");
  checkText("machine", machine, keyBytesMax);
  checkText("id", id, keyBytesMax);
  return instanceRegister(machine, id);
}

function toWireRegister(register: StoredRegister, isMachine: boolean, withValue: boolean): WireRegister {
  const { promised, accepted, bytes, content, payload, tag, hold: lock, note: commitRecord } = register;
  const { alarms = {}, outbox = [], effects = [] } = parseTag(isMachine ? tag : undefined);
  return {
    kind: content.kind,
    promised: formatBallot(promised),
    accepted: isZeroBallot(accepted) ? "" : formatBallot(accepted),
    bytes,
    ...(content.kind === "value" && { revision: content.revision, version: content.version }),
    ...(content.kind === "deleted" && { collection: content.collection }),
    ...(withValue && payload && { value: Buffer.from(payload) }),
    ...(!isMachine && tag !== undefined && { lease: tag }),
    ...(lock && { heldBy: lock.transaction, home: lock.home }),
    ...(commitRecord && { decided: commitRecord.transaction, unfinished: [...commitRecord.keys] }),
    ...(outbox.length > 0 && { messages: outbox.length, stateless: payload?.length === 0 }),
    ...(effects.length > 0 && { effects: effects.length }),
    alarms: Object.entries(alarms).map(([name, { at, transition, input = "" }]) => {
      return { name, atMs: at, transition, inputJson: withValue ? input : "" };
    }),
  };
}
