import type { ListPart, ListedKey } from "@quorate/protos/codecs";
import type { KeyRange, ListedEntry } from "@quorate/replica";
import { compareKeys, keyAfter, withPrefix } from "@quorate/replica/internal";
import { pageBytesMax } from "../admission/cost.ts";
import { type RangePart, listReadable, type MarkedListing } from "../auth/readable-ranges.ts";
import { invalidArgument } from "../base/error.ts";
import { checkText, type KvContext } from "./kv.ts";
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
}

/** A page of a listing. If `next` is set, the listing continues after it. */
export interface Page<Entry> {
  readonly entries: readonly Entry[];
  readonly next: string | undefined;
  /** The continuation token of a snapshot listing that has more pages. */
  readonly mark?: string | undefined;
}

/** Lists keys (R21). */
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
  checkPageQuery(query);
  const { caller, clock } = node;
  const limit = query.limit || defaultEntries;
  const readPart = (part: RangePart) => listPart(node, { ...query, limit, ...part }, deadline);
  const limits = { limit, bytesMax: pageBytesMax, softDeadline: (clock.now() + deadline) / 2 };
  const found = await listReadable(caller, { ...query, ...limits }, () => clock.now(), readPart);
  const entries = await convert(found.entries);
  return { entries, next: found.next?.slice(query.namespace.length), mark: found.mark };
}

async function listPart(node: KvContext, query: RegisterQuery & RangePart, deadline: number): Promise<MarkedListing> {
  const { namespace, prefix, after, mark, limit, keysOnly, reverse, snapshot } = query;
  const limits = { entriesMax: limit, bytesMax: pageBytesMax, keysOnly, reverse };
  const replica = node.replica();
  if (!snapshot) return await replica.list({ ...rangeOf(query), ...limits }, deadline);
  const before = mark === "" ? undefined : { next: namespace + after, mark };
  return await replica.snapshot({ ...withPrefix(namespace + prefix), ...limits, before }, deadline);
}

/** Throws INVALID_ARGUMENT unless `limit` is a page size, or 0 for the default. */
export function checkPageLimit(limit: number): void {
  if (Number.isInteger(limit) && limit >= 0 && limit <= entriesMax) return;
  throw invalidArgument("limit", `limit must be between 1 and ${entriesMax}, got ${limit}`);
}

function checkPageQuery({ prefix, after, limit, snapshot, mark }: PageQuery): void {
  if (prefix !== "") checkText("prefix", prefix, keyBytesMax);
  if (after !== "") checkText("after", after, keyBytesMax);
  checkPageLimit(limit);
  if (mark !== "" && !snapshot) throw invalidArgument("mark", "`mark` is valid only when `snapshot` is true");
  if (snapshot && (mark === "") !== (after === "")) {
    throw invalidArgument(
      "after",
      "to continue a snapshot list, pass both `after` and `mark` from the previous page; to start one, pass neither",
    );
  }
  if (mark !== "" && !after.startsWith(prefix))
    throw invalidArgument(
      "after",
      "`after` must start with the prefix: all pages of a snapshot must use the same prefix",
    );
}

function rangeOf({ namespace, prefix, after, reverse, range }: RegisterQuery & RangePart): KeyRange {
  const { from, end } = range ?? withPrefix(namespace + prefix);
  if (after === "") return { from, end };
  // A position outside the prefix is clamped to it.
  if (!reverse) return { from: maxKey(from, keyAfter(namespace + after)), end };
  return { from, end: end === undefined || compareKeys(namespace + after, end) < 0 ? namespace + after : end };
}

export function maxKey(one: string, other: string): string {
  return compareKeys(one, other) > 0 ? one : other;
}
