import type { Change, Current, Resolution, Transform } from "@quorate/replica";
import { decodeJson, encodeJson } from "../base/commands.ts";
import { ttlTag } from "../kv/ttl.ts";
import { timePrefix } from "../leases/content.ts";

// The register that decides whether a forwarded transaction was applied (R16). Pure.
//
// The coordinator stores a transaction's result in the sender's session, atomically with the transaction's writes. A
// sender that gets no response closes the transaction's slot. It then either finds the result, or knows that the
// coordinator can never apply the transaction.

export const sessionPrefix: string = `${timePrefix}relay/`;

/** A session is deleted this long after its last write. A missing session accepts nothing, so safety needs no clock. */
export const sessionTtlMs: number = 2 * 60_000;

const tag = ttlTag(sessionTtlMs);

/**
 * The size limit of a stored result. Every transaction of a group commit rewrites the session, so it must stay small.
 */
const resultBytesMax = 1024;

/** The revisions of a batch of puts may exceed that limit, while the whole session stays within this one. */
const sessionWithBatchBytesMax = 32 * 1024;

/** The position of one forwarded transaction in a session. */
export interface Slot {
  readonly register: string;
  readonly number: number;
  /** The sender no longer waits for any slot below this number. */
  readonly floor: number;
}

/** The result of a slot is in base64, or null if the sender closed the slot. */
type Session = readonly [floor: number, ...slots: (readonly [number: number, result: string | null])[]];

/** Creates an empty session. Its register name must never have been used. */
export const openSession: Change<undefined> = () => ({
  kind: "write",
  payload: encodeJson([0] satisfies Session),
  tag,
  output: undefined,
});

/**
 * Wraps the coordinator's transform. `resultOf` encodes an output, or returns undefined for a rejection, which has no
 * effect that the sender must know of. If the slot is closed or the result too large, the output is `declined`.
 */
export function recordInSlot<Output>(
  slot: Slot,
  transform: Transform<Output>,
  resultOf: (output: Output) => Buffer | undefined,
  declined: Output,
  isBatch = false,
): Transform<Output> {
  return async (contents, nextRevisionOf): Promise<Resolution<Output>> => {
    const session = decodeSession(contents.get(slot.register));
    if (session === undefined || !isSlotOpen(session, slot)) return { writes: new Map(), output: declined };
    const resolution = await transform(contents, nextRevisionOf);
    const { writes, tags, output } = resolution;
    const result = writes.size === 0 ? undefined : resultOf(output);
    if (result === undefined) return resolution;
    const payload = encodeWithSlotResult(session, slot, result.toString("base64"));
    const fits = result.length <= resultBytesMax || (isBatch && payload.length <= sessionWithBatchBytesMax);
    if (!fits) return { writes: new Map(), output: declined };
    return { writes: new Map(writes).set(slot.register, payload), tags: new Map(tags).set(slot.register, tag), output };
  };
}

/** The status of a forwarded transaction: its result if it was applied. */
export type SlotStatus = Buffer | "not-applied" | "unknown";

/** Closes a slot, unless it has a result. */
export function closeSlot(slot: Slot): Change<SlotStatus> {
  return (current) => {
    const session = decodeSession(current);
    // The session has expired, together with any result.
    if (session === undefined) return { kind: "keep", output: "unknown" };
    const result = slotResult(session, slot);
    if (typeof result === "string") return { kind: "keep", output: Buffer.from(result, "base64") };
    return { kind: "write", payload: encodeWithSlotResult(session, slot, null), tag, output: "not-applied" };
  };
}

function decodeSession(current: Current | undefined): Session | undefined {
  return current && decodeJson<Session>(current.payload);
}

function isSlotOpen(session: Session, slot: Slot): boolean {
  return slot.number >= session[0] && slotResult(session, slot) === undefined;
}

function slotResult([, ...slots]: Session, slot: Slot): string | null | undefined {
  return slots.find(([number]) => number === slot.number)?.[1];
}

function encodeWithSlotResult([storedFloor, ...slots]: Session, slot: Slot, result: string | null): Uint8Array {
  const floor = Math.max(storedFloor, slot.floor);
  return encodeJson([floor, ...slots.filter(([number]) => number >= floor), [slot.number, result]] satisfies Session);
}
