import { prefixDeletionAdvice, withoutOutcome } from "@quorate/primitives";
import type { TxnStep } from "@quorate/protos/codecs";
import { OperationError } from "@quorate/replica";
import { compareKeys } from "@quorate/replica/internal";
import { pageBytesMax } from "../admission/cost.ts";
import { ServiceError, invalidArgument } from "../base/error.ts";
import { formatCursor, parseCursor } from "../kv/list-cursor.ts";
import { type PageQuery, keyPrefix, listPage } from "../kv/list.ts";
import type { TxnContext } from "../txn/planning.ts";
import { transact } from "../txn/txn.ts";
import { formatDeletionCursor, parseDeletionCursor } from "./deletion-cursor.ts";

/** Selects the keys to delete. */
export interface PrefixDeletion {
  readonly prefix: string;
  /** Permits an empty prefix. */
  readonly all: boolean;
  readonly after: string;
}

/** If `next` is not empty, further keys may follow it. */
export interface DeletedPage {
  readonly deleted: number;
  readonly next: string;
}

/** The most keys of one call, and of one of its transactions. */
export const deletedKeysMax = 1_024;
const keysPerTransaction = 128;

/** A write needs twice the copies of a read, so this takes the memory of a list's page. */
const deletedBytesMax = pageBytesMax / 2;

/** Deletes one page of the keys with a prefix, up to the last that existed in the first call (R82). */
export async function deletePrefix(node: TxnContext, request: PrefixDeletion, deadline: number): Promise<DeletedPage> {
  const { prefix, all } = request;
  if (prefix === "" && !all)
    throw invalidArgument("prefix", "an empty prefix matches every key; set `all` to delete them all");
  const cursor = parseDeletionCursor(prefix, request.after);
  const { after, last = await findLastKey(node, prefix, deadline) } = cursor;
  if (last === undefined) return { deleted: 0, next: "" };
  // A transaction stores the values that it replaces, for which a full disk has no room. A single key takes more memory.
  const [limit, groupSize] = node.replica().status().full
    ? [deletedKeysMax / 4, 1]
    : [deletedKeysMax, keysPerTransaction];
  // The rounds load the values, so the page is limited by their size.
  const page = await listNames(node, { prefix, after, limit, reverse: false, keysOnly: false }, deadline);
  const keys = page.keys.filter((key) => compareKeys(key, last) <= 0);
  const groups = Array.from({ length: Math.ceil(keys.length / groupSize) }, (_, index) =>
    keys.slice(index * groupSize, (index + 1) * groupSize),
  );
  const results = await Promise.allSettled(groups.map((group) => deleteAll(node, group, deadline)));
  const deleted = results.reduce((sum, result) => sum + (result.status === "fulfilled" ? result.value : 0), 0);
  const errors = results.flatMap((result): unknown[] => (result.status === "rejected" ? [result.reason] : []));
  if (errors.length === 0) {
    const isDone = page.next === undefined || compareKeys(page.next, last) >= 0;
    return { deleted, next: isDone ? "" : formatDeletionCursor(prefix, page.next, last) };
  }
  const uncertain = errors.find((error) => !isNotApplied(error));
  if (uncertain !== undefined || deleted === 0) throw afterDeleting(deleted, uncertain ?? errors[0]);
  // The next call meets the remaining keys. If it then fails, it has changed nothing, and its caller may repeat it.
  return { deleted, next: formatDeletionCursor(prefix, after, last) };
}

/** If many deleted keys end the range, returns the one that the search reached in time. No key existed above it either. */
async function findLastKey(node: TxnContext, prefix: string, deadline: number): Promise<string | undefined> {
  const { keys, next } = await listNames(
    node,
    { prefix, after: "", limit: 1, reverse: true, keysOnly: true },
    deadline,
  );
  return keys[0] ?? next;
}

/** Lists a page without a snapshot. `after` and `next` are keys, not cursors. */
async function listNames(
  node: TxnContext,
  { after, ...selection }: Pick<PageQuery, "prefix" | "after" | "limit" | "reverse"> & { readonly keysOnly: boolean },
  deadline: number,
): Promise<{ readonly keys: readonly string[]; readonly next: string | undefined }> {
  const page = { namespace: keyPrefix, bytesMax: deletedBytesMax, snapshot: false, noSnapshot: true, mark: "" };
  const query = { ...page, ...selection, after: formatCursor({ after, mark: "" }) };
  const { entries, next } = await listPage(node, query, deadline, (listed) =>
    listed.map(({ key }) => key.slice(keyPrefix.length)),
  );
  return { keys: entries, next: next && parseCursor(next).after };
}

/** Adds the keys that earlier steps have deleted to an error, which is then no longer `not-applied` (R16). */
export function afterDeleting(count: number, error: unknown): unknown {
  if (!isExpected(error) || (count === 0 && error.outcome === "not-applied")) return error;
  const deleted = count + Number(error.metadata["deleted"] ?? 0);
  const metadata = deleted === 0 ? error.metadata : { ...error.metadata, deleted: String(deleted) };
  const message = `${withoutOutcome(error.message)}; ${prefixDeletionAdvice}`;
  return new ServiceError(error.reason, message, metadata, "unknown");
}

async function deleteAll(node: TxnContext, keys: readonly string[], deadline: number): Promise<number> {
  const success = keys.map((key): TxnStep => ({ kind: "delete", key, ifRevision: undefined }));
  const { results } = await transact(
    node,
    { kind: "txn", compare: [], success, failure: [], preview: false },
    deadline,
  );
  return results.reduce((sum, result) => sum + (result?.kind === "delete" ? result.deleted : 0), 0);
}

function isExpected(error: unknown): error is ServiceError | OperationError {
  return error instanceof ServiceError || (error instanceof OperationError && error.reason !== "INTERNAL");
}

function isNotApplied(error: unknown): boolean {
  return isExpected(error) && error.outcome === "not-applied";
}
