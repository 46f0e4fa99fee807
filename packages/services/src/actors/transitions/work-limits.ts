import { type PendingEffect, type Tag, encodeTag, withoutDiagnostics } from "./tag.ts";

// The limits on the alarms, messages and effects of one instance. This module has no side effects.

const alarmsMax = 100;
/**
 * The maximum total length of an instance's alarms. They are sent in every peer message that carries the state, and
 * must fit in the same frame.
 */
const alarmCharactersMax = 64 * 1024;
/** The maximum number of undelivered messages of an instance. */
export const messagesMax = 1_000;
const effectsMax = 100;
const workBytesMax = 256 * 1024;
/** Pending work may grow to this multiple of its limits to resolve a deadlock. */
export const overfillFactor = 2;
/** Leaves space in a transaction for the names of its registers and for the cause of a failure. */
const reservedBytes = 16 * 1024;

/** Describes the limit that these alarms exceed, if any. */
export function describeAlarmExcess({ alarms = {} }: Tag): string | undefined {
  const count = Object.keys(alarms).length;
  if (count > alarmsMax) return `${count} alarms; at most ${alarmsMax} are allowed`;
  const { length } = JSON.stringify(alarms);
  if (length <= alarmCharactersMax) return undefined;
  return `alarms of ${length} characters with their inputs; at most ${alarmCharactersMax} are allowed`;
}

/**
 * Describes the limit that these messages and effects exceed, if any. `tagBytes`, if known, saves encoding them. `factor`
 * multiplies the limits.
 */
export function describeWorkExcess(
  { outbox = [], effects = [] }: Tag,
  valueBytesMax: number,
  tagBytes: number = Number.POSITIVE_INFINITY,
  factor = 1,
): string | undefined {
  const [outboxMax, pendingMax] = [factor * messagesMax, factor * effectsMax];
  if (outbox.length > outboxMax) return `${outbox.length} undelivered messages; at most ${outboxMax} are allowed`;
  if (effects.length > pendingMax) return `${effects.length} pending effects; at most ${pendingMax} are allowed`;
  const bytesMax = factor * workBytesLimit(valueBytesMax);
  if (tagBytes <= bytesMax) return undefined;
  const bytes = Buffer.byteLength(JSON.stringify([outbox, effects]));
  if (bytes <= bytesMax) return undefined;
  return `messages and effects of ${bytes} bytes with their inputs; at most ${bytesMax} are allowed`;
}

/**
 * Describes the limit that forbids a transition to leave these messages and effects, if any. A stored result may wait for
 * this very transition (R83), so its effect does not count, and those queued behind it may overfill the instance.
 */
export function describeAddedWorkExcess(
  tag: Tag,
  { valueBytesMax, mayOverfill }: { readonly valueBytesMax: number; readonly mayOverfill?: boolean | undefined },
  tagBytes: number,
): string | undefined {
  const excess = describeWorkExcess(tag, valueBytesMax, tagBytes);
  if (excess === undefined) return undefined;
  const { outbox = [], effects = [] } = tag;
  const unfinished = effects.filter(({ result }) => result === undefined);
  const fits = (counted: readonly PendingEffect[], factor: number): boolean =>
    describeWorkExcess({ outbox, effects: counted }, valueBytesMax, tagBytes, factor) === undefined;
  const mayExceed = mayOverfill === true || (unfinished.length < effects.length && fits(runnableEffects(effects), 1));
  return mayExceed && fits(unfinished, overfillFactor) ? undefined : excess;
}

/** The effects that a worker can finish while no stored result is applied. */
export function runnableEffects(effects: readonly PendingEffect[]): readonly PendingEffect[] {
  const stalled = new Set(effects.flatMap(({ result, queue }) => (result === undefined ? [] : (queue ?? []))));
  return effects.filter(({ result, queue }) => result === undefined && (queue === undefined || !stalled.has(queue)));
}

/** The maximum total size of an instance's messages and effects. */
export function workBytesLimit(valueBytesMax: number): number {
  return Math.min(workBytesMax, Math.floor(valueBytesMax / 2));
}

/** The size of an instance's register that counts toward its limits. The history and the stacks have their own. */
export function instanceBytes(payload: Uint8Array | undefined, tag: string | undefined): number {
  return (payload?.length ?? 0) + Buffer.byteLength(withoutDiagnostics(tag) ?? "");
}

/** Describes the excess if an instance with pending work is too large for the transactions that remove that work. */
export function describeSizeExcess(bytes: number, valueBytesMax: number): string | undefined {
  const bytesMax = valueBytesMax - Math.min(reservedBytes, Math.floor(valueBytesMax / 4));
  if (bytes <= bytesMax) return undefined;
  return `a state and pending work of ${bytes} bytes in total; at most ${bytesMax} are allowed`;
}

/** Describes the limit that an instance with this state and these messages and effects exceeds, if any. */
export function describeLimitExcess(
  payload: Uint8Array | undefined,
  tag: Tag,
  bytesMax: number,
  factor = 1,
): string | undefined {
  return (
    describeWorkExcess(tag, bytesMax, undefined, factor) ??
    describeSizeExcess(instanceBytes(payload, encodeTag(tag)), bytesMax)
  );
}

/** Whether the instance's metadata holds a message or an effect. */
export function hasMessagesOrEffects({ outbox = [], effects = [] }: Tag): boolean {
  return outbox.length > 0 || effects.length > 0;
}
