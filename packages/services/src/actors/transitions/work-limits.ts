import { type Tag, encodeTag, withoutDiagnostics } from "./tag.ts";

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

/** Describes the limit that these messages and effects exceed, if any. `tagBytes`, if known, saves encoding them. */
export function describeWorkExcess(
  { outbox = [], effects = [] }: Tag,
  valueBytesMax: number,
  tagBytes: number = Number.POSITIVE_INFINITY,
): string | undefined {
  if (outbox.length > messagesMax) return `${outbox.length} undelivered messages; at most ${messagesMax} are allowed`;
  if (effects.length > effectsMax) return `${effects.length} pending effects; at most ${effectsMax} are allowed`;
  const bytesMax = workBytesLimit(valueBytesMax);
  if (tagBytes <= bytesMax) return undefined;
  const bytes = Buffer.byteLength(JSON.stringify([outbox, effects]));
  if (bytes <= bytesMax) return undefined;
  return `messages and effects of ${bytes} bytes with their inputs; at most ${bytesMax} are allowed`;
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
export function describeLimitExcess(payload: Uint8Array | undefined, tag: Tag, bytesMax: number): string | undefined {
  return describeWorkExcess(tag, bytesMax) ?? describeSizeExcess(instanceBytes(payload, encodeTag(tag)), bytesMax);
}

/** Whether the instance's metadata holds a message or an effect. */
export function hasMessagesOrEffects({ outbox = [], effects = [] }: Tag): boolean {
  return outbox.length > 0 || effects.length > 0;
}
