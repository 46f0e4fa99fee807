import { type Ballot, type Quorum, type StoreId, isQuorum, sameBallot } from "@quorate/synod";
import { decodeContent, hasMarks } from "../content/envelope.ts";
import { type ControlBody, type FencedBody, type Refusal, questionKinds } from "../api/frame.ts";
import { isReserved } from "../content/keys.ts";
import type { Room } from "../api/ports.ts";
import type { Transaction } from "./transaction.ts";

/**
 * Returns the rejection for a request that the store has no disk space for, or undefined if it may proceed. A store
 * that is low on space rejects new data, but serves reads and their rounds, deletes, garbage collection and membership
 * changes. It also accepts the writes that finish a committed transaction, whose keys are unreadable until then (R23).
 */
export function lackOfRoom(
  room: Room,
  body: FencedBody | ControlBody,
  registers: Pick<Transaction, "get">,
): Refusal | undefined {
  if (room === "ample") return undefined;
  if (room === "low" ? !isGrowth(body, registers) : !questionKinds[body.kind].isWritten) return undefined;
  return { kind: "refused", why: "not-voting", detail: "this member's disk is full" };
}

interface Asked {
  readonly quorum: Quorum;
  readonly members: readonly { readonly store: StoreId }[];
}

/** Whether a quorum of the round's stores has disk space for its value. */
export function hasQuorumWithRoom({ quorum, members }: Asked, isFull: (store: StoreId) => boolean): boolean {
  return isQuorum(
    quorum,
    members.flatMap(({ store }) => (isFull(store) ? [] : [store])),
  );
}

function isGrowth(body: FencedBody | ControlBody, registers: Pick<Transaction, "get">): boolean {
  if (body.kind === "fill") return true;
  if (body.kind !== "accept" || isReserved(body.key) || !bringsContent(body.value, body.ballot)) return false;
  const before = registers.get(body.key)?.value;
  return before === undefined || !hasMarks(before);
}

/**
 * Whether the round with this ballot wrote a new value. Any other round deletes the value, or repeats one that a quorum
 * may already hold.
 */
function bringsContent(value: Uint8Array, ballot: Ballot): boolean {
  try {
    const content = decodeContent(value);
    return content.payload !== undefined && sameBallot(content.ballot, ballot);
  } catch {
    return true;
  }
}
