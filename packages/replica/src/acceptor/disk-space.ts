import { type Ballot, type Quorum, type StoreId, isQuorum, sameBallot } from "@quorate/synod";
import { sameBytes } from "../encoding/bytes.ts";
import { decodeContentIfValid, hasTransactionState } from "../encoding/envelope.ts";
import { type ControlBody, type FencedBody, type Rejection, requestKinds } from "../api/frame.ts";
import { isReserved } from "../encoding/keys.ts";
import type { FreeSpace } from "../api/ports.ts";
import type { PendingBatch } from "./pending-batch.ts";

/**
 * Returns the rejection for a request that the store has no disk space for, or undefined if it may proceed. A store
 * that is low on space rejects new data, but serves reads and their rounds, renewals, deletes, garbage collection and membership
 * changes. It also accepts transactions, whose proposer checks for space: some free it, and the keys of one that cannot
 * be finished would be unusable (R23, M14).
 */
export function checkDiskSpace(
  freeSpace: FreeSpace,
  body: FencedBody | ControlBody,
  registers: Pick<PendingBatch, "get">,
): Rejection | undefined {
  if (freeSpace === "ample") return undefined;
  if (freeSpace === "low" ? !addsData(body, registers) : !requestKinds[body.kind].isWritten) return undefined;
  return { kind: "refused", why: "not-voting", detail: "this member's disk is full" };
}

interface RoundTargets {
  readonly quorum: Quorum;
  readonly members: readonly { readonly store: StoreId }[];
}

/** Whether a quorum of the round's stores has disk space for its value. */
export function hasQuorumWithFreeSpace(
  { quorum, members }: RoundTargets,
  isFull: (store: StoreId) => boolean,
): boolean {
  const withSpace = members.flatMap(({ store }) => (isFull(store) ? [] : [store]));
  return isQuorum(quorum, withSpace);
}

function addsData(body: FencedBody | ControlBody, registers: Pick<PendingBatch, "get">): boolean {
  if (body.kind === "fill") return true;
  if (body.kind !== "accept" || isReserved(body.key) || !writesNewValue(body.value, body.ballot)) return false;
  const before = registers.get(body.key)?.value;
  return before === undefined || !(hasTransactionState(before) || haveSamePayload(before, body.value));
}

/** A renewal rewrites its payload. If it were rejected, the lease of a live client would expire (R24). */
function haveSamePayload(before: Uint8Array, after: Uint8Array): boolean {
  const [old, next] = [decodeContentIfValid(before)?.payload, decodeContentIfValid(after)?.payload];
  return old !== undefined && next !== undefined && sameBytes(old, next);
}

/**
 * Whether the round with this ballot wrote a new value. Any other round deletes the value, or rewrites one that a
 * quorum may already hold.
 */
function writesNewValue(value: Uint8Array, ballot: Ballot): boolean {
  const content = decodeContentIfValid(value);
  if (content === undefined) return true;
  return content.payload !== undefined && sameBallot(content.ballot, ballot);
}
