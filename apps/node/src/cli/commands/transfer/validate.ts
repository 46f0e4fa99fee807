import type { Client } from "@quorate/client";
import { isQuorateError } from "../../../diagnostics/client-errors.ts";
import { InvalidInput } from "../../failure.ts";
import { checkDistinctKeys } from "./duplicates.ts";
import { EntryReader, type Format, type SourceEntry } from "./formats.ts";
import type { Input } from "./input.ts";
import { BadRecord, type Position, readJsonRecords } from "./json-records.ts";
import { type Excluded, type MappingFlags, type Write, mapEntry, quoteKey } from "./mapping.ts";
import { isUnimplemented } from "./page-sender.ts";
import { fetchKeyPermissions } from "./permissions.ts";

/** The largest value that a node can be configured to accept. */
const valueBytesMaxOfAnyNode = 2 * 1024 ** 2;

/** The entries of an input that fits in this much memory are parsed only once. */
const keptBytesMax = 8 * 1024 ** 2;
const entryBytes = 512;

/** What to do with a key that already exists. */
export type IfExists = "fail" | "skip" | "overwrite";

export interface ImportFlags extends MappingFlags {
  readonly format?: Format;
  readonly ifExists: IfExists;
  readonly dryRun?: true;
  readonly allowPartial?: true;
}

/** Input that has passed validation. */
export interface Plan {
  /** Undefined if the input is empty. */
  readonly format: Format | undefined;
  /** The number of writes, including any that --skip-invalid will exclude for their size. */
  readonly total: number;
  /** The longest prefix of all keys to write. */
  readonly commonPrefix: string;
  /** Whether the caller may read all of these keys, which a comparison needs. */
  readonly mayRead: boolean;
  /** Yields the writes in chunks. A TTL is the time that is left when its chunk is yielded. */
  writes(onExcluded?: (excluded: Excluded) => void): AsyncIterable<readonly Write[]>;
}

/** Checks the whole input, the caller's permissions and the cluster's value size limit. Writes nothing. */
export async function validateInput(
  client: Client,
  input: Input,
  flags: ImportFlags,
  onProgress: (count: number) => void,
): Promise<Plan> {
  const permissions = await fetchKeyPermissions(client);
  const isReading = flags.ifExists === "fail" || flags.dryRun === true;
  let valueBytesMax = valueBytesMaxOfAnyNode;
  const reader = new EntryReader(flags.format);
  const entries = readEntries(input, reader);
  const writes: Plan["writes"] = async function* (onExcluded) {
    for await (const chunk of entries()) {
      const mapped = chunk.map((entry) => mapEntry(entry, flags, valueBytesMax));
      for (const each of mapped) if (each.kind !== "write") onExcluded?.(each);
      yield mapped.filter((each) => each.kind === "write");
    }
  };
  const stats = new WriteStats();
  let mayRead = true;
  for await (const chunk of writes()) {
    for (const write of chunk) {
      if (!permissions.allows("write", write.key)) throw permissionDeniedError("write", write, "");
      mayRead &&= permissions.allows("read", write.key);
      if (isReading && !mayRead) {
        throw permissionDeniedError("read", write, "; only --dry-run and --if-exists fail need to read");
      }
      stats.add(write);
    }
    onProgress(stats.count);
  }
  const { count, largest, commonPrefix = "" } = stats;
  if (flags.allowPartial !== true) checkComplete(input, reader, stats);
  const limit = largest && (await findExceededLimit(client, largest));
  valueBytesMax = limit ?? valueBytesMax;
  // Strictly sorted keys need no duplicate check. If the node has a lower value size limit, the check still runs,
  // because rereading the input finds the first value that exceeds it.
  if (!stats.isSorted || limit !== undefined) await checkDistinctKeys(writes, count);
  return { format: reader.format, total: count, commonPrefix, mayRead, writes };
}

/** Returns a function that yields the entries of the input in chunks, each time that it is called. */
function readEntries(input: Input, reader: EntryReader): () => AsyncIterable<readonly SourceEntry[]> {
  let all: readonly (readonly SourceEntry[])[] | undefined;
  return async function* () {
    if (all !== undefined) return yield* all;
    let [kept, bytes] = [[] as SourceEntry[][] | undefined, 0];
    for await (const records of readJsonRecords(input.chunks())) {
      const chunk = records.map((record) => reader.read(record)).filter((entry) => entry !== undefined);
      bytes = chunk.reduce((sum, { key, value }) => sum + entryBytes + key.length + value.length, bytes);
      if (bytes > keptBytesMax) kept = undefined;
      kept?.push(chunk);
      yield chunk;
    }
    all = kept;
  };
}

/** Rejects input that has lost keys or values, whose import would look complete. */
function checkComplete({ name, isBlank }: Input, reader: EntryReader, { count }: WriteStats): void {
  const { format, isPartial, continuedAt, hasValues } = reader;
  const accept = "or pass --allow-partial to import the input as it is";
  if (isBlank) {
    throw new InvalidInput(`${name} is empty, so the export has probably failed`, `run the export again, ${accept}`);
  }
  if (continuedAt !== undefined) {
    const message = "the input ends here, but the export had more keys, so it is truncated";
    throw new BadRecord(continuedAt, message, `copy or export it again, ${accept}`);
  }
  const next = `export again without that flag, ${accept}`;
  if (isPartial) throw new InvalidInput("etcd's output was cut off by --limit, and the range has more keys", next);
  if (format === "etcd" && count > 0 && !hasValues)
    throw new InvalidInput("all values in etcd's output are empty, as they are with --keys-only", next);
}

/** A {@link BadRecord} that the cluster's state causes. It keeps the reason that a node would report. */
export class RejectedRecord extends BadRecord {
  readonly reason: "PERMISSION_DENIED" | "KEY_EXISTS";

  constructor(reason: RejectedRecord["reason"], position: Position, message: string, next: string) {
    super(position, message, next);
    this.reason = reason;
  }
}

function permissionDeniedError(right: string, { key, position }: Write, hint: string): RejectedRecord {
  const next = `run \`quorate whoami\` to see your permissions${hint}`;
  return new RejectedRecord("PERMISSION_DENIED", position, `no ${right} permission on key ${quoteKey(key)}`, next);
}

/** Statistics about the writes of an import, collected in constant memory. */
class WriteStats {
  count = 0;
  /** Whether the keys ascend strictly, as quorate, etcdctl and Consul export them. */
  isSorted = true;
  commonPrefix: string | undefined;
  largest: Write | undefined;
  #previous = "";

  add(write: Write): void {
    this.count++;
    // This is the order of the bytes, except for some characters above U+D7FF, which then cost a check for duplicates.
    this.isSorted &&= this.#previous < write.key;
    this.#previous = write.key;
    if (write.value.length > (this.largest?.value.length ?? -1)) this.largest = write;
    let prefix = this.commonPrefix ?? write.key;
    while (!write.key.startsWith(prefix) || !prefix.isWellFormed()) prefix = prefix.slice(0, -1);
    this.commonPrefix = prefix;
  }
}

/** Returns the node's value size limit if this write exceeds it. */
async function findExceededLimit(client: Client, write: Write): Promise<number | undefined> {
  try {
    const { valueBytesMax } = await client.importPage([]);
    return write.value.length > valueBytesMax ? valueBytesMax : undefined;
  } catch (error) {
    if (!isUnimplemented(error)) throw error;
    return await probeLimit(client, write);
  }
}

/** A node that cannot import pages reveals its limit only by rejecting a value. */
async function probeLimit(client: Client, { key, value }: Write): Promise<number | undefined> {
  try {
    // No key has this revision, so the node validates the write without applying it.
    await client.put(key, value, { ifRevision: "none" });
    return undefined;
  } catch (error) {
    if (isQuorateError(error) && error.reason === "REVISION_MISMATCH") return undefined;
    const limit = isQuorateError(error) && error.reason === "VALUE_TOO_LARGE" ? error.metadata["limit"] : undefined;
    if (limit === undefined) throw error;
    return Number(limit);
  }
}
