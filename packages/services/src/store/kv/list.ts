import type { ListPart, ListedKey } from "@quorate/protos/codecs";
import type { Current, KeyRange, ListedEntry, SnapshotPart } from "@quorate/replica";
import { compareKeys, keyAfter, withPrefix } from "@quorate/replica/internal";
import { pageBytesMax } from "../admission/cost.ts";
import { readableRangesOf } from "../auth/readable-ranges.ts";
import { invalidArgument } from "../base/error.ts";
import { checkText, type KvContext } from "./kv.ts";
import { type ListCursor, formatCursor, parseCursor } from "./list-cursor.ts";
import { keyBytesMax } from "../base/context.ts";
import type { AuthContext } from "../auth/context.ts";

/** The prefix of the registers that hold keys. */
export const keyPrefix = "kv/";

/** The default and maximum page sizes of every listing. */
export const defaultEntries = 1_000;
export const entriesMax = 10_000;

const noBytes = new Uint8Array(0);

/** Selects a page: a prefix, and the position that the previous page returned. */
export type PageQuery = ListPart;

/** Selects a page of the registers that start with `namespace`. */
interface RegisterQuery extends PageQuery {
  readonly namespace: string;
  readonly keysOnly: boolean;
  /** Default: `pageBytesMax`. */
  readonly bytesMax?: number;
  /** Omits the registers whose content it rejects. */
  readonly selects?: (current: Current) => boolean;
}

/** A page of a listing. If `next` is set, the listing continues after it. */
export interface Page<Entry> {
  readonly entries: readonly Entry[];
  readonly next: string | undefined;
  /** In the empty pages before the snapshot is taken: the number of keys that have been compared. */
  readonly compared?: number | undefined;
}

/** Lists keys (L1 to L8, R21). */
export function listKeys(
  node: KvContext & AuthContext,
  query: PageQuery & { readonly keysOnly: boolean },
  deadline: number,
): Promise<Page<ListedKey>> {
  return listPage(node, { ...query, namespace: keyPrefix }, deadline, (entries) =>
    entries.map((entry) => toListedKey(entry, query.keysOnly)),
  );
}

export function toListedKey({ key, current }: ListedEntry, keysOnly: boolean): ListedKey {
  const { payload, revision, version } = current;
  return { key: key.slice(keyPrefix.length), value: keysOnly ? noBytes : payload, revision, version };
}

/** Lists one page of the registers that start with `namespace`, limited to those that the caller may read. */
export async function listPage<Entry>(
  node: KvContext & AuthContext,
  query: RegisterQuery,
  deadline: number,
  convert: (entries: readonly ListedEntry[]) => readonly Entry[] | Promise<readonly Entry[]>,
): Promise<Page<Entry>> {
  const cursor = parseCursor(query.after);
  checkPageQuery(query, cursor);
  const found = await readPage(node, query, cursor, deadline);
  const entries = await convert(found.entries);
  const { next, mark = "", compared } = found;
  const after = compared === undefined ? next?.slice(query.namespace.length) : cursor.after;
  if (after === undefined) return { entries, next: undefined };
  return { entries, next: formatCursor({ after, mark }), compared };
}

async function readPage(
  node: KvContext & AuthContext,
  query: RegisterQuery,
  { after, mark }: ListCursor,
  deadline: number,
): Promise<SnapshotPart> {
  const { namespace, prefix, limit, keysOnly, reverse, snapshot, noSnapshot = false, selects } = query;
  const replica = node.replica();
  const readable = readableRangesOf(node, namespace + prefix);
  const limits = { entriesMax: limit || defaultEntries, bytesMax: query.bytesMax ?? pageBytesMax };
  const page = { ...rangeOf(query, after), ...limits, keysOnly, reverse, ...readable, selects };
  const before = mark === "" ? undefined : { next: namespace + after, mark };
  if (query.release === true) return await replica.snapshot({ ...page, before, entriesMax: 0 }, deadline);
  if (noSnapshot) return { ...(await replica.list(page, deadline)), mark: undefined };
  return await replica.snapshot({ ...page, before, isLimited: limit > 0 && !snapshot }, deadline);
}

/** Throws INVALID_ARGUMENT unless `limit` is a page size, or 0 for the default. */
export function checkPageLimit(limit: number): void {
  if (Number.isInteger(limit) && limit >= 0 && limit <= entriesMax) return;
  throw invalidArgument("limit", `limit must be between 1 and ${entriesMax}, got ${limit}`);
}

function checkPageQuery({ prefix, limit, snapshot, noSnapshot, mark }: PageQuery, cursor: ListCursor): void {
  if (prefix !== "") checkText("prefix", prefix, keyBytesMax);
  if (cursor.after !== "") checkText("after", cursor.after, keyBytesMax);
  checkPageLimit(limit);
  if (snapshot && noSnapshot === true)
    throw invalidArgument("noSnapshot", "`snapshot` and `no_snapshot` must not both be true");
  if (mark !== "") throw invalidArgument("mark", "`mark` must be empty");
  if (snapshot && cursor.mark === "" && cursor.after !== "")
    throw invalidArgument("after", "with `snapshot`, `after` must be empty or the `next` of the previous page");
}

function rangeOf({ namespace, prefix, reverse }: RegisterQuery, after: string): KeyRange {
  const { from, end } = withPrefix(namespace + prefix);
  if (after === "") return { from, end };
  // A position outside the prefix is clamped to it.
  if (!reverse) return { from: maxKey(from, keyAfter(namespace + after)), end };
  return { from, end: end === undefined || compareKeys(namespace + after, end) < 0 ? namespace + after : end };
}

export function maxKey(one: string, other: string): string {
  return compareKeys(one, other) > 0 ? one : other;
}
