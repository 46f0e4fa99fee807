import { deleteChange } from "@quorate/machine";
import { prefixDeletionAdvice, withoutOutcome } from "@quorate/primitives";
import { compareKeys } from "@quorate/replica/internal";
import { pageBytesMax } from "../admission/cost.ts";
import { registerBytes } from "../admission/sizes.ts";
import { phaseLatencyMs } from "../base/context.ts";
import { ServiceError, invalidArgument, isExpected } from "../base/error.ts";
import { formatCursor, parseCursor } from "../kv/list-cursor.ts";
import { type PageQuery, keyPrefix, listPage } from "../kv/list.ts";
import { formatDeletionCursor, parseDeletionCursor } from "./deletion-cursor.ts";
import { type BulkContext, type Results, writeEach } from "./each.ts";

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

/** The most keys of one call. */
export const deletedKeysMax = 1_024;

/** The size of the first wave of a page, which takes `waveMs` at 1 Mbit/s, and the factor by which the next may exceed one. */
const waveBytesMin = 32 * 1024;
const waveMs = 250;
const growthMax = 4;
const entryBytes = 64;

/** A key, and the size of its register. */
interface SizedKey {
  readonly key: string;
  readonly bytes: number;
}

/** A write needs twice the copies of a read, so this takes the memory of a list's page. */
const deletedBytesMax = pageBytesMax / 2;

/** Deletes one page of the keys with a prefix, up to the last that existed in the first call (R82). */
export async function deletePrefix(node: BulkContext, request: PrefixDeletion, deadline: number): Promise<DeletedPage> {
  const { prefix, all } = request;
  if (prefix === "" && !all)
    throw invalidArgument("prefix", "an empty prefix matches every key; set `all` to delete them all");
  const cursor = parseDeletionCursor(prefix, request.after);
  const { after, last = await findLastKey(node, prefix, deadline) } = cursor;
  if (last === undefined) return { deleted: 0, next: "" };
  // While a disk is full, each key is read first, which takes more memory.
  const limit = node.replica().status().full ? deletedKeysMax / 4 : deletedKeysMax;
  const listedAtMs = node.clock.now();
  // The rounds load the values, so the page is limited by their size.
  const page = await listNames(node, { prefix, after, limit, reverse: false, keysOnly: false }, deadline);
  const keys = page.keys.filter(({ key }) => compareKeys(key, last) <= 0);
  // The waves of the previous page may have raised the latency of phases, and the list may have been slow.
  const idleMs = 2 * Math.min(phaseLatencyMs(node), node.clock.now() - listedAtMs);
  const { deleted, started, failure } = await deleteInWaves(node, keys, idleMs, deadline);
  const reached = started < keys.length ? keys[started - 1]?.key : page.next;
  if (failure === undefined) {
    const isDone = reached === undefined || compareKeys(reached, last) >= 0;
    return { deleted, next: isDone ? "" : formatDeletionCursor(prefix, reached, last) };
  }
  if (failure.isUncertain || deleted === 0) throw afterDeleting(deleted, failure.error);
  // The next call meets the remaining keys. If it then fails, it has changed nothing, and its caller may repeat it.
  return { deleted, next: formatDeletionCursor(prefix, after, last) };
}

/**
 * Deletes keys until one fails or half of the time has passed. If this node lacks a key's promise, the peers reply with
 * its value, so each wave has the size that the last one would have moved in `waveMs` (R54). `idleMs` is the
 * duration of a round on idle links.
 */
async function deleteInWaves(
  node: BulkContext,
  keys: readonly SizedKey[],
  idleMs: number,
  deadline: number,
): Promise<{ readonly deleted: number; readonly started: number; readonly failure: Results<never>["failure"] }> {
  const { clock } = node;
  const [replica, change] = [node.replica(), deleteChange()];
  const halfTimeMs = (clock.now() + deadline) / 2;
  let [deleted, started, bytesMax] = [0, 0, waveBytesMin];
  while (started < keys.length) {
    const registers: string[] = [];
    let bytes = 0;
    for (let next = keys[started]; next !== undefined && bytes < bytesMax; next = keys[++started]) {
      registers.push(keyPrefix + next.key);
      bytes += next.bytes;
    }
    const startedAtMs = clock.now();
    // Without a command: a forwarded wave would outlast its timeout on a narrow link, and then compete with itself.
    const { outputs, failure } = await writeEach(node, registers, deadline, (register) =>
      replica.change(register, change, deadline),
    );
    for (const each of outputs) if (each?.output.kind === "deleted") deleted += each.output.count;
    if (failure !== undefined || clock.now() > halfTimeMs) return { deleted, started, failure };
    const transferMs = Math.max(waveMs / growthMax, clock.now() - startedAtMs - idleMs);
    bytesMax = Math.max(waveBytesMin, (bytes * waveMs) / transferMs);
  }
  return { deleted, started, failure: undefined };
}

/** If many deleted keys end the range, returns the one that the search reached in time. No key existed above it either. */
async function findLastKey(node: BulkContext, prefix: string, deadline: number): Promise<string | undefined> {
  const { keys, next } = await listNames(
    node,
    { prefix, after: "", limit: 1, reverse: true, keysOnly: true },
    deadline,
  );
  return keys[0]?.key ?? next;
}

/** Lists a page without a snapshot. `after` and `next` are keys, not cursors. */
async function listNames(
  node: BulkContext,
  { after, ...selection }: Pick<PageQuery, "prefix" | "after" | "limit" | "reverse"> & { readonly keysOnly: boolean },
  deadline: number,
): Promise<{ readonly keys: readonly SizedKey[]; readonly next: string | undefined }> {
  const page = { namespace: keyPrefix, bytesMax: deletedBytesMax, snapshot: false, noSnapshot: true, mark: "" };
  const query = { ...page, ...selection, after: formatCursor({ after, mark: "" }) };
  const { entries, next } = await listPage(node, query, deadline, (listed) =>
    listed.map(({ key, current }) => ({
      key: key.slice(keyPrefix.length),
      bytes: entryBytes + key.length + registerBytes(current),
    })),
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
