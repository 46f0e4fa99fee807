import { setTimeout as sleep } from "node:timers/promises";
import type { CallOptions, KeyEvent, ListOptions, Watching } from "@quorate/client";
import type { Json } from "@quorate/machine";
import { type Registers, claimRegister } from "./claim.ts";
import { createError, logTrimmedError, outcomeUnknownError } from "./error.ts";
import type { Deadline } from "./deadline.ts";

/** Events that were appended together, in one register. The registers of a log are numbered without a gap. */
export interface Batch {
  readonly number: number;
  readonly id: string;
  readonly events: readonly Json[];
  /** The version of the machine that wrote the events. Absent in plain logs, and for version 1 or an unknown one. */
  readonly machineVersion?: number | undefined;
}

/** What a writer stores with its events. The ids let a rescue recognize a batch that lost its race (R45). */
interface BatchHeader {
  /** The same for all attempts of one append. */
  readonly id: string;
  /** The id of the batch on whose state a machine computed the events. */
  readonly after?: string | undefined;
  readonly machineVersion?: number;
}

/** The metadata of a log. Every field only increases. */
interface Bounds {
  /** The number of the first batch. */
  readonly begin: number;
  /** A hint for finding the end: the number of a recent batch. */
  readonly reached: number;
  /** A counter that a starving writer increments to ask the other writers to pause. */
  readonly late: number;
  /**
   * The ids of the most recently trimmed batches, by number. A writer that finds its batch trimmed looks here to learn
   * whether it was part of the log. Stored bounds may lack this field.
   */
  readonly trimmedIds?: Readonly<Record<number, string>>;
  /** Tells a rescue that the trimmed log is unusable without its snapshot (R45). */
  readonly isMachine?: true;
}

/** The interval, in batches, at which the `reached` hint is updated. */
const hintEvery = 1_000;
/**
 * After a writer loses this many consecutive races for the next batch number, it asks the other writers to pause and
 * looks up the end of the log.
 */
const lossesMax = 4;
/**
 * How long a writer pauses for a starving writer, as a multiple of the duration of its own last append. The starving
 * writer has to read before it can write.
 */
const pauseFactor = 3;
/** The limits on the batches that a reader buffers before it checks the bounds. */
const chunkMax = 10_000;
const chunkBytesMax = 4_194_304;
/** The maximum number of concurrent deletes. */
const deletesMax = 256;
/**
 * The maximum number of trimmed batch IDs kept in the log's metadata. Every append reads the metadata, so they are
 * limited to about 3 KiB.
 */
const trimmedIdsMax = 100;
/**
 * A writer that was idle for longer reads the bounds before it writes. Otherwise it could be more than `trimmedIdsMax`
 * batches behind, and its append would have an unknown outcome. Safety does not depend on this.
 */
const idleMs = 100;

/** The write-once registers of one log. Registers below `begin` are deleted only after `begin` has been stored. */
export class Journal {
  readonly name: string;
  private readonly client: Registers;
  private readonly prefix: string;
  private readonly boundsKey: string;
  private readonly isMachine: boolean;
  private losses = 0;
  private lastSeenLate: number | undefined;
  private pauseMs = 0;
  /** The highest `begin` that was read. */
  private knownBegin = 0;
  /** When the last reply arrived. Latency is not idle time: an extra read would starve a writer that is losing races. */
  private activeAt = Number.NEGATIVE_INFINITY;

  constructor(client: Registers, name: string, isMachine = false) {
    this.isMachine = isMachine;
    this.client = client;
    this.name = name;
    this.prefix = `${keyPrefixOf(name)}events/`;
    this.boundsKey = `${keyPrefixOf(name)}bounds`;
  }

  async readBounds(options: CallOptions): Promise<Bounds> {
    const bounds = parseBounds((await this.client.get(this.boundsKey, options))?.value);
    this.knownBegin = Math.max(this.knownBegin, bounds.begin);
    this.activeAt = performance.now();
    return bounds;
  }

  /**
   * Appends JSON-encoded events as one batch. `known` is an earlier end of the log, used as a hint. Resolves with the
   * batch number.
   */
  async append(known: number | undefined, events: readonly string[], deadline: Deadline): Promise<number> {
    let at = known ?? (await this.findEnd(deadline.remainingOptions()));
    const id = randomBatchId();
    for (;;) {
      const placed = await this.tryWriteBatch(at, events, deadline, { id });
      if (placed === "placed") return at;
      at =
        placed === "taken" && this.losses % lossesMax !== 0 ? at + 1 : await this.findEnd(deadline.remainingOptions());
    }
  }

  /**
   * Writes events as the batch with this number, whose predecessor must exist. `taken` means that another writer was
   * first, and `trimmed` that the log begins after it; in both cases the events are certainly not in the log.
   */
  async tryWriteBatch(
    at: number,
    events: readonly string[],
    deadline: Deadline,
    { id, after, machineVersion = 1 }: BatchHeader,
  ): Promise<"placed" | "taken" | "trimmed"> {
    if (this.pauseMs > 0) await sleep(this.pauseMs);
    this.pauseMs = 0;
    if (performance.now() - this.activeAt > idleMs) await this.readBounds(deadline.remainingOptions());
    if (this.knownBegin > at) return "trimmed";
    const startedAt = performance.now();
    const previous = after === undefined ? "" : `"after":${JSON.stringify(after)},`;
    const version = machineVersion === 1 ? "" : `"machineVersion":${machineVersion},`;
    const value = `{"id":"${id}",${previous}${version}"events":[${events.join()}]}`;
    const { isMine, inDoubtError } = await claimRegister(this.client, this.keyOf(at), value, deadline);
    this.activeAt = performance.now();
    if (!isMine && inDoubtError === undefined) return await this.recordLostRace(deadline);
    const { begin, late, trimmedIds } = await this.readBounds(deadline.remainingOptions()).catch((cause: unknown) => {
      throw outcomeUnknownError(`could not check whether batch ${at} of log ${this.name} was trimmed`, cause);
    });
    if (begin > at) {
      // Either the batch was appended and then trimmed, possibly after a consumer read it, or the write came after the
      // trim and recreated a key that no reader sees. Only in the second case may the events be written again.
      await this.client.delete(this.keyOf(at), deadline.remainingOptions()).catch(() => undefined);
      const trimmedId = trimmedIds?.[at];
      if (trimmedId === undefined) {
        throw outcomeUnknownError(
          `batch ${at} of log ${this.name} was trimmed before the append could be confirmed`,
          inDoubtError,
        );
      }
      if (trimmedId !== id) return "trimmed";
    } else if (!isMine) return await this.recordLostRace(deadline);
    this.losses = 0;
    if (late > (this.lastSeenLate ?? late)) this.pauseMs = pauseFactor * (performance.now() - startedAt);
    this.lastSeenLate = late;
    // The hint is best-effort: without it, finding the end only takes longer.
    if (at % hintEvery === hintEvery - 1) this.advanceBounds({ reached: at }, {}).catch(() => undefined);
    return "placed";
  }

  /** Returns the number of the first batch, and a number after every batch that was appended before the call. */
  async readRange(options: CallOptions): Promise<{ readonly begin: number; readonly end: number }> {
    const end = await this.findEnd(options);
    // A concurrent trim may have deleted the last batches before they were listed.
    const { begin } = await this.readBounds(options);
    return { begin, end: Math.max(begin, end) };
  }

  /** Returns the number of the next batch. A concurrent append or trim can make it too low. */
  private async findEnd(options: CallOptions): Promise<number> {
    const { begin, reached } = await this.readBounds(options);
    let end = Math.max(begin, reached);
    for await (const key of this.client.listKeys(this.listOptionsFrom(end, options))) end = this.numberOf(key) + 1;
    this.activeAt = performance.now();
    return end;
  }

  /** Yields all batches from this one to the end. Rejects with LOG_TRIMMED if they are trimmed meanwhile. */
  async *readBatches(from: number, options: CallOptions): AsyncGenerator<Batch, void> {
    let next = from;
    for (let attempts = 1; ; attempts++) {
      const before = next;
      let isContiguous = true;
      for await (const chunk of this.readChunks(next, options)) {
        // A late write can recreate a trimmed key, and is not part of the log.
        const { begin } = await this.readBounds(options);
        if (begin > next) throw logTrimmedError(this.name, begin);
        for (const batch of chunk) {
          // A listing can skip batches that are appended while it runs.
          isContiguous = batch.number === next;
          if (!isContiguous) break;
          next++;
          yield batch;
        }
        if (!isContiguous) break;
      }
      if (isContiguous) return;
      if (next > before) attempts = 0;
      else if (attempts > 1) throw createError("CORRUPT", `log ${this.name} is corrupt: batch ${next} is missing`);
    }
  }

  /** Resolves when this batch exists or has been trimmed. */
  async waitForBatch(number: number, options: CallOptions): Promise<void> {
    const entry = this.client.watch({ key: this.keyOf(number) }, options);
    const bounds = this.client.watch({ key: this.boundsKey }, options);
    try {
      await Promise.race([
        waitForPut(entry, () => true),
        waitForPut(bounds, ({ value }) => parseBounds(value).begin > number),
      ]);
    } finally {
      entry.close();
      bounds.close();
    }
  }

  /**
   * Moves the start of the log to this batch, then deletes all earlier batches, including any that a previous trim
   * left.
   */
  async trim(begin: number, options: CallOptions): Promise<void> {
    await this.advanceBounds({ begin, trimmedIds: await this.readBatchIdsBefore(begin, options) }, options);
    // A delete that started while the listing was awaited could reject before it had a handler, and end the process.
    const deleteAll = (keys: string[]) => Promise.all(keys.map((key) => this.client.delete(key, options)));
    const pending: string[] = [];
    for await (const key of this.client.listKeys(this.listOptionsFrom(0, options))) {
      if (this.numberOf(key) >= begin) break;
      if (pending.push(key) === deletesMax) await deleteAll(pending.splice(0));
    }
    await deleteAll(pending);
  }

  /**
   * Records that another writer took the batch number first. After repeated losses, asks the other writers to pause,
   * because a writer that never pauses would starve those that have to read first.
   */
  private async recordLostRace(deadline: Deadline): Promise<"taken"> {
    if (++this.losses % lossesMax !== 0) return "taken";
    // The append was not applied, regardless of the outcome of this update.
    const bounds = await this.advanceBounds({ late: 1 }, deadline.remainingOptions()).catch(() => undefined);
    this.lastSeenLate = bounds?.late ?? this.lastSeenLate;
    return "taken";
  }

  /** Reads the IDs of the last batches before batch number `end`. */
  private async readBatchIdsBefore(end: number, options: CallOptions): Promise<Record<number, string>> {
    const ids: Record<number, string> = {};
    const first = Math.max(this.knownBegin, end - trimmedIdsMax);
    if (first >= end) return ids;
    const range = { ...this.listOptionsFrom(first, options), limit: end - first };
    for await (const { key, value } of this.client.list(range)) {
      const [number, id] = [this.numberOf(key), parseBatchId(value)];
      if (number < end && id !== undefined) ids[number] = id;
    }
    return ids;
  }

  private async advanceBounds(to: Partial<Bounds>, options: CallOptions): Promise<Bounds> {
    const { begin = 0, reached = 0, late = 0, trimmedIds = {} } = to;
    const mergeBounds = (old: Bounds = initialBounds): Bounds => {
      const first = Math.max(old.begin, begin);
      // Skip batches that a concurrent trim had already removed: an ID read from such a key may belong to a delayed
      // write that recreated it.
      const added = Object.entries(trimmedIds).filter(([number]) => Number(number) >= old.begin);
      const ids = [...Object.entries(old.trimmedIds ?? {}), ...added];
      const kept = ids.filter(([number]) => Number(number) >= first - trimmedIdsMax);
      return {
        begin: first,
        reached: Math.max(old.reached, reached),
        late: old.late + late,
        ...((this.isMachine || old.isMachine === true) && { isMachine: true }),
        ...(kept.length > 0 && { trimmedIds: Object.fromEntries(kept) }),
      };
    };
    return (await this.client.update<Bounds>(this.boundsKey, mergeBounds, options)).value;
  }

  /** Reads batches in chunks of limited size. Always yields at least one chunk, and the last may be empty. */
  private async *readChunks(from: number, options: CallOptions): AsyncGenerator<readonly Batch[], void> {
    let [chunk, bytes]: [Batch[], number] = [[], 0];
    for await (const { key, value } of this.client.list(this.listOptionsFrom(from, options))) {
      const { id, events, machineVersion } = JSON.parse(decoder.decode(value)) as Omit<Batch, "number">;
      chunk.push({ number: this.numberOf(key), id, events, machineVersion });
      bytes += value.length;
      if (chunk.length < chunkMax && bytes < chunkBytesMax) continue;
      yield chunk;
      [chunk, bytes] = [[], 0];
    }
    yield chunk;
  }

  private listOptionsFrom(number: number, options: CallOptions): ListOptions {
    // Batches never change, and their readers detect gaps, so a snapshot would only delay the writers.
    const after = number === 0 ? {} : { after: this.keyOf(number - 1) };
    return { prefix: this.prefix, snapshot: false, ...after, ...options };
  }

  private keyOf(number: number): string {
    return this.prefix + String(number).padStart(digits, "0");
  }

  private numberOf(key: string): number {
    return Number(key.slice(this.prefix.length));
  }
}

const initialBounds: Bounds = { begin: 0, reached: 0, late: 0 };
const decoder = new TextDecoder();
/** The number of digits in Number.MAX_SAFE_INTEGER. */
/** Batch numbers are padded to this length, so that their keys sort by number. */
export const digits = 16;

/** Returns the key prefix of all of a log's registers. */
export function keyPrefixOf(name: string): string {
  // Escape slashes, so that one log's prefix never contains another log.
  return `log/${name.replaceAll("%", "%25").replaceAll("/", "%2F")}/`;
}

function parseBounds(value: Uint8Array | undefined): Bounds {
  return value === undefined ? initialBounds : (JSON.parse(decoder.decode(value)) as Bounds);
}

/** Parses a batch's ID from the start of its value only, so that a large or corrupt batch does not block a trim. */
function parseBatchId(value: Uint8Array): string | undefined {
  return /^\{"id":"(\d+)"/.exec(decoder.decode(value.subarray(0, 32)))?.[1];
}

export function randomBatchId(): string {
  return crypto.getRandomValues(new BigUint64Array(1)).join("");
}

async function waitForPut(
  watching: Watching<KeyEvent>,
  predicate: (event: KeyEvent & { readonly type: "put" }) => boolean,
): Promise<void> {
  for await (const event of watching) if (event.type === "put" && predicate(event)) return;
}
