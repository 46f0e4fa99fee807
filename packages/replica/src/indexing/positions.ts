import type { IndexEntry, IndexQuery, IndexRange } from "../api/local-index.ts";
import type { IndexRecord } from "../api/ports.ts";
import { compareKeys } from "../encoding/keys.ts";

/**
 * The key of an index record is its position: the queue, group, order, register key and id, each followed by U+0000.
 * U+0000 and U+0001 within a field are escaped in a way that preserves the order.
 */

/** The positions in [`from`, `end`). */
export interface Span {
  readonly from: string;
  readonly end: string;
}

/** Returns the entry with these fields, as it will be read back. */
export function createEntry(fields: Omit<IndexEntry, "position">): IndexEntry {
  const { key } = fields;
  const [queue, group, id] = [fields.queue.toWellFormed(), fields.group.toWellFormed(), fields.id.toWellFormed()];
  const order = clampOrder(fields.order);
  const position = [escapeField(queue), escapeField(group), encodeOrder(order), escapeField(key), escapeField(id), ""];
  return { queue, group, order, key, id, data: fields.data.toWellFormed(), position: position.join("\0") };
}

export function decodeEntry([position, data]: IndexRecord): IndexEntry {
  const [queue = "", group = "", order = "", key = "", id = ""] = position.split("\0").map(unescapeField);
  return { queue, group, order: Number.parseInt(order.slice(1), 36), key, id, data, position };
}

export function spanOf({ queue, group }: IndexRange): Span {
  return spanOfFields(group === undefined ? [queue] : [queue, group]);
}

/** Returns the lowest position that a query selects. */
export function startOf(query: IndexQuery): string {
  const { from } = spanOf(query);
  if (query.after === undefined) return from;
  const { group = query.group ?? "", order, key, id } = query.after;
  const length = id !== undefined ? 5 : key !== undefined ? 4 : order !== undefined ? 3 : 2;
  // The empty string sorts before every order.
  const encodedOrder = (order ?? 0) < 0 ? "" : encodeOrder(clampOrder(Math.floor(order ?? 0)));
  return higherOf(from, spanOfFields([query.queue, group, encodedOrder, key ?? "", id ?? ""].slice(0, length)).end);
}

export function isBelow(a: string, b: string): boolean {
  return compareKeys(a, b) < 0;
}

export function lowerOf(a: string, b: string): string {
  return isBelow(a, b) ? a : b;
}

export function higherOf(a: string, b: string): string {
  return isBelow(a, b) ? b : a;
}

function spanOfFields(fields: readonly string[]): Span {
  const prefix = fields.map(escapeField).join("\0").toWellFormed();
  return { from: `${prefix}\0`, end: `${prefix}\u0001` };
}

function clampOrder(order: number): number {
  return order > 0 ? Math.min(Math.ceil(order), Number.MAX_SAFE_INTEGER) : 0;
}

/** The number of digits comes first, so that the texts sort like the numbers. */
function encodeOrder(order: number): string {
  const digits = order.toString(36);
  return digits.length.toString(36) + digits;
}

function escapeField(text: string): string {
  if (!text.includes("\0") && !text.includes("\u0001")) return text;
  return text.replaceAll("\u0001", "\u0001\u0003").replaceAll("\0", "\u0001\u0002");
}

function unescapeField(text: string): string {
  return text.includes("\u0001") ? text.replaceAll("\u0001\u0002", "\0").replaceAll("\u0001\u0003", "\u0001") : text;
}
