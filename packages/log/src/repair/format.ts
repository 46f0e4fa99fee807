import { digits } from "../journal.ts";
import { headerBytes } from "../ring.ts";

// The stored forms of logs and rings, as a repair finds them. Any program may write these keys, so each parser returns
// undefined for other content. Pure.

export const logPrefix = "log/";

export interface Batch {
  readonly number: number;
  readonly id: string;
  /** The id of the batch on whose state a machine computed this one. */
  readonly after: unknown;
  readonly events: readonly unknown[];
}

export interface Bounds {
  readonly begin: number;
  readonly reached: number;
  readonly late: number;
  readonly isMachine?: unknown;
}

/** A register of a ring. */
export interface RingSlot {
  readonly prefix: string;
  readonly size: number;
  readonly position: number;
  readonly isWritten: boolean;
}

/** The prefix of the log to which a register below {@link logPrefix} may belong. */
export function prefixOfLog(key: string): string | undefined {
  return /^(log\/[^/]+\/)(bounds|snapshot|events\/\d{16})$/.exec(key)?.[1];
}

export function nameOfLog(prefix: string): string {
  return prefix.slice(logPrefix.length, -1).replaceAll("%2F", "/").replaceAll("%25", "%");
}

export function batchKey(prefix: string, number: number): string {
  return `${prefix}events/${String(number).padStart(digits, "0")}`;
}

export function parseBatch(key: string, payload: Uint8Array): Batch | undefined {
  const [{ id, after, events }, number] = [parseObject(payload), Number(/\/(\d{16})$/.exec(key)?.[1])];
  return isCount(number) && typeof id === "string" && Array.isArray(events) ? { number, id, after, events } : undefined;
}

export function parseBounds(payload: Uint8Array): Bounds | undefined {
  const { begin, reached, late, isMachine } = parseObject(payload);
  return isCount(begin) && isCount(reached) && isCount(late) ? { begin, reached, late, isMachine } : undefined;
}

/** Returns the number of the first batch after a snapshot. */
export function parseSnapshotEnd(payload: Uint8Array): number | undefined {
  const { next, version, state } = parseObject(payload);
  return isCount(next) && isCount(version) && state !== undefined ? next : undefined;
}

export function parseRingSlot(key: string, payload: Uint8Array): RingSlot | undefined {
  if (payload.length < headerBytes || payload[0] !== 0) return undefined;
  const header = new DataView(payload.buffer, payload.byteOffset, headerBytes);
  const [stage, size] = [Number(header.getBigUint64(0)), header.getUint32(8)];
  const [position, isWritten] = [Math.floor(stage / 2), stage % 2 === 1];
  if (size < 1 || size > 2 ** 20 || position < 1 || position > 2 ** 50) return undefined;
  const index = String(position % size);
  if (!key.endsWith(index) || (!isWritten && payload.length > headerBytes)) return undefined;
  return { prefix: key.slice(0, -index.length), size, position, isWritten };
}

export function encodeReservedSlot(position: number, size: number): Uint8Array {
  const header = Buffer.alloc(headerBytes);
  header.writeUInt32BE(size, header.writeBigUInt64BE(BigInt(2 * position)));
  return header;
}

export function encodeJson(content: unknown): Uint8Array {
  return Buffer.from(JSON.stringify(content));
}

function parseObject(payload: Uint8Array): Readonly<Record<string, unknown>> {
  try {
    const value: unknown = JSON.parse(new TextDecoder().decode(payload));
    return isObject(value) ? value : {};
  } catch {
    return {};
  }
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function isCount(value: unknown): value is number {
  return typeof value === "number" && Number.isSafeInteger(value) && value >= 0;
}
