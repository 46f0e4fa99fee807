import type { ListPart, ListedKey } from "@quorate/protos/contract";
import {
  type KeyRange,
  type ListedEntry,
  type Listing,
  type SnapshotPart,
  type SnapshotQuery,
  compareKeys,
  keyAfter,
  withPrefix,
} from "@quorate/replica";
import { type RangePart, listReadable } from "../auth/readable-ranges.ts";
import { ServiceError } from "../base/error.ts";
import { checkText, type KvContext } from "./kv.ts";
import { keyBytesMax } from "../base/context.ts";
import type { AuthContext } from "../auth/context.ts";

/** What the registers of keys begin with. */
export const keyPrefix = "kv/";

/** Entries of a page unless told otherwise, and the most that one may have. */
const usualEntries = 1_000;
const entriesMax = 10_000;
/** A page has no more bytes than this, or one entry. */
const pageBytesMax = 1024 * 1024;

const noBytes = new Uint8Array(0);

/** Keys that are read at one instant. */
const keysMax = 128;

/** Which part of a list is wanted: what begins with a prefix, behind a place that the page before told. */
export type PageQuery = ListPart;

/** A page of a list; what is left is behind `next`, if there is one. */
export interface Page<Entry> {
  readonly entries: readonly Entry[];
  readonly next: string | undefined;
  /** Of a snapshot that goes on. */
  readonly mark?: string | undefined;
}

/** Lists keys (R21). */
export function listKeys(
  node: KvContext & AuthContext,
  query: PageQuery & { readonly keysOnly: boolean },
  deadline: number,
): Promise<Page<ListedKey>> {
  return listPage(node, { ...query, room: keyPrefix }, deadline, (entries) =>
    entries.map((entry) => keyEntry(entry, query.keysOnly)),
  );
}

export function keyEntry({ key, current }: ListedEntry, keysOnly: boolean): ListedKey {
  const { payload, revision, version } = current;
  return { key: key.slice(keyPrefix.length), value: keysOnly ? noBytes : payload, revision, version };
}

/** Reads some keys at one instant (R21). Those that are missing are left out. */
export async function readKeys(
  node: KvContext,
  { keys, keysOnly, ...others }: PageQuery & { readonly keys: readonly string[]; readonly keysOnly: boolean },
  deadline: number,
): Promise<Page<ListedKey>> {
  const { prefix, after, limit, reverse, mark } = others;
  if (prefix !== "" || after !== "" || limit !== 0 || reverse || mark !== "") {
    throw invalid("keys", "some keys alone have no prefix, no limit, no order and no pages");
  }
  for (const key of keys) checkText("key", key, keyBytesMax);
  const wanted = [...new Set(keys)];
  if (wanted.length > keysMax)
    throw invalid("keys", `${wanted.length} keys are too many at once; give ${keysMax} at most`);
  return await answering(node, deadline, async () => {
    const registers = wanted.map((key) => `${keyPrefix}${key}`);
    const entries = await node.replica().readTogether(registers, pageBytesMax, deadline);
    return { entries: entries.map((entry) => keyEntry(entry, keysOnly)), next: undefined };
  });
}

/** One page of the registers that start with `room`, limited to those that the caller may read. */
export async function listPage<Entry>(
  node: KvContext & AuthContext,
  query: PageQuery & { readonly room: string; readonly keysOnly: boolean },
  deadline: number,
  shownAs: (entries: readonly ListedEntry[]) => readonly Entry[] | Promise<readonly Entry[]>,
): Promise<Page<Entry>> {
  checkPart(query);
  const { caller, clock } = node;
  const limit = query.limit || usualEntries;
  return await answering(node, deadline, async () => {
    const listed = (part: RangePart): Promise<Listing & Partial<SnapshotPart>> =>
      listPart(node, { ...query, limit, ...part }, deadline);
    const limits = { limit, bytesMax: pageBytesMax, restAtMs: (clock.now() + deadline) / 2 };
    const found: Listing & Partial<SnapshotPart> = await listReadable(
      caller,
      { ...query, ...limits },
      () => clock.now(),
      listed,
    );
    return { entries: await shownAs(found.entries), next: found.next?.slice(query.room.length), mark: found.mark };
  });
}

async function listPart(
  node: KvContext,
  query: PageQuery & RangePart & { readonly room: string; readonly keysOnly: boolean },
  deadline: number,
): Promise<Listing & Partial<SnapshotPart>> {
  const { room, prefix, limit, keysOnly, reverse, snapshot } = query;
  const limits = { entriesMax: limit, bytesMax: pageBytesMax, keysOnly, reverse };
  const replica = node.replica();
  if (!snapshot) return await replica.list({ ...rangeOf(query), ...limits }, deadline);
  return await replica.snapshot({ ...withPrefix(room + prefix), ...limits, before: partBefore(query) }, deadline);
}

function checkPart({ prefix, after, limit, snapshot, mark }: PageQuery): void {
  if (prefix !== "") checkText("prefix", prefix, keyBytesMax);
  if (after !== "") checkText("after", after, keyBytesMax);
  if (!Number.isInteger(limit) || limit < 0 || limit > entriesMax) {
    throw invalid("limit", `the limit is a number from 1 to ${entriesMax}`);
  }
  if (mark !== "" && !snapshot) throw invalid("mark", "a mark belongs to a snapshot");
  if (snapshot && (mark === "") !== (after === "")) {
    throw invalid(
      "after",
      "a snapshot is of all keys with a prefix; its next page takes both `after` and `mark` of this one",
    );
  }
  if (mark !== "" && !after.startsWith(prefix)) throw invalid("after", "the page before had another prefix");
}

function partBefore({ room, after, mark }: PageQuery & { readonly room: string }): SnapshotQuery["before"] {
  return mark === "" ? undefined : { next: room + after, mark };
}

function rangeOf({
  room,
  prefix,
  after,
  reverse,
  range = withPrefix(room + prefix),
}: PageQuery & RangePart & { readonly room: string }): KeyRange {
  const { from, end } = range;
  if (after === "") return { from, end };
  // Whoever names a place outside the prefix begins with the prefix.
  if (!reverse) return { from: highest(from, keyAfter(room + after)), end };
  return { from, end: end === undefined || compareKeys(room + after, end) < 0 ? room + after : end };
}

/** What is answered waits for the caller, and what is read for it for the answer. */
async function answering<Result>(node: KvContext, deadline: number, run: () => Promise<Result>): Promise<Result> {
  await node.answering.take(pageBytesMax, deadline);
  try {
    return await run();
  } finally {
    node.answering.give(pageBytesMax);
  }
}

function invalid(field: string, detail: string): ServiceError {
  return new ServiceError("INVALID_ARGUMENT", detail, { field });
}

function highest(one: string, other: string): string {
  return compareKeys(one, other) > 0 ? one : other;
}
