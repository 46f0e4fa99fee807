import { positionOf } from "../position.ts";
import {
  type Batch,
  type Bounds,
  batchKey,
  encodeJson,
  isObject,
  logPrefix,
  nameOfLog,
  parseBatch,
  parseBounds,
  parseSnapshotEnd,
  prefixOfLog,
} from "./format.ts";
import type { RepairReport, RescuedKeys } from "./rescued-keys.ts";

/** The number of empty batches that one log may gain. It bounds the work that a wrong batch number can cause. */
const paddingMax = 100_000;

interface SurveyedLog {
  readonly bounds: Bounds;
  readonly kept: LogExtent;
  /** The number after the last batch that is known to have existed. */
  readonly knownEnd: number;
  readonly batches: number;
  /** Whether it may be the trimmed log of a machine that stored neither `isMachine` nor `after`, and lost its snapshot. */
  readonly mayLackSnapshot: boolean;
}

/** Ends each log before its first missing batch, so that readers and machines see a prefix of it. */
export async function repairLogs(keys: RescuedKeys, report: RepairReport): Promise<void> {
  let previous: string | undefined;
  for await (const page of keys.scan(logPrefix)) {
    for (const { key } of page) {
      const prefix = prefixOfLog(key);
      if (prefix === undefined || prefix === previous) continue;
      previous = prefix;
      const log = await surveyLog(keys, prefix);
      if (log?.mayLackSnapshot === true)
        report.add(
          "keep trimmed logs of transitions, which no machine can replay without a snapshot",
          nameOfLog(prefix),
        );
      if (log === undefined || (log.kept.begin === log.bounds.begin && log.kept.end >= log.knownEnd)) continue;
      report.add("truncate logs that have gaps", nameOfLog(prefix), await truncateLog(keys, prefix, log));
    }
  }
}

/** Returns undefined if the keys are not those of a log. */
async function surveyLog(keys: RescuedKeys, prefix: string): Promise<SurveyedLog | undefined> {
  const [stored, snapshot] = [await keys.get(`${prefix}bounds`), await keys.get(`${prefix}snapshot`)];
  const bounds = stored === undefined ? { begin: 0, reached: 0, late: 0 } : parseBounds(stored.payload);
  const replayFrom = snapshot === undefined ? 0 : parseSnapshotEnd(snapshot.payload);
  if (bounds === undefined || replayFrom === undefined) return undefined;
  const [asPlain, asMachine] = [new LogExtent(bounds.begin, undefined), new LogExtent(bounds.begin, replayFrom)];
  let knownEnd = Math.max(bounds.begin, replayFrom, bounds.reached === 0 ? 0 : bounds.reached + 1);
  let isMachine = snapshot !== undefined || bounds.isMachine === true;
  let [batches, hasTransitions, hasOnlyTransitions] = [0, false, nameOfLog(prefix).includes("/")];
  for await (const page of keys.scan(`${prefix}events/`)) {
    for (const { key, payload } of page) {
      const batch = parseBatch(key, payload);
      if (batch === undefined) return undefined;
      for (const extent of [asPlain, asMachine]) extent.add(batch);
      isMachine ||= batch.after !== undefined;
      hasTransitions ||= batch.events.length > 0;
      hasOnlyTransitions &&= batch.events.every(isTransition);
      knownEnd = Math.max(knownEnd, batch.number + 1);
      batches++;
    }
  }
  const resemblesMachine = hasTransitions && hasOnlyTransitions;
  // A wrong guess about a log that was never trimmed changes it only if it has a gap.
  isMachine ||= resemblesMachine && bounds.begin === 0;
  const kept = isMachine ? asMachine : asPlain;
  kept.close();
  return { bounds, kept, knownEnd, batches, mayLackSnapshot: resemblesMachine && !isMachine };
}

function isTransition(event: unknown): boolean {
  return isObject(event) && /^transition(,input)?$/.test(Object.keys(event).join());
}

/** Resolves with a description of the result. */
async function truncateLog(keys: RescuedKeys, prefix: string, log: SurveyedLog): Promise<string> {
  const { begin, end } = log.kept;
  const [firstKey, endKey] = [batchKey(prefix, begin), batchKey(prefix, end)];
  let dropped = 0;
  for await (const page of keys.scan(`${prefix}events/`)) {
    for (const { key, payload } of page) {
      if (key >= firstKey && key < endKey) continue;
      dropped += parseBatch(key, payload)?.events.length ?? 0;
      await keys.delete(key);
    }
  }
  // A consumer may have stored a position after the gap, and would skip new events that reused earlier ones.
  const next = log.knownEnd - end <= log.batches + paddingMax ? log.knownEnd : end;
  const emptyBatch = encodeJson({ id: "0", events: [] });
  for (let number = end; number < next; number++) await keys.put(batchKey(prefix, number), emptyBatch);
  await keys.put(`${prefix}bounds`, encodeJson({ ...log.bounds, begin, reached: Math.max(0, next - 1) }));
  const positions = begin === end ? "none" : `${positionOf(begin)} to ${positionOf(end) - 1}`;
  return `positions kept: ${positions}; events dropped: ${dropped}; next position: ${positionOf(next)}`;
}

/** How many batches apart two attempts of one append are recognized. */
const recentMax = 10_000;

/** Finds the consecutive batches of a rescued log that can be kept: those from `begin` up to, but excluding, `end`. Pure. */
class LogExtent {
  begin: number;
  end: number;
  /** The batch from which a machine replays. Undefined for a plain log, which may begin anywhere. */
  readonly #replayFrom: number | undefined;
  readonly #recent = new Map<string, number>();
  #lastId: string | undefined;
  #isClosed = false;

  constructor(begin: number, replayFrom: number | undefined) {
    // The trim that moved `begin` may have relied on a snapshot that is lost.
    this.begin = this.end = Math.min(begin, replayFrom ?? begin);
    this.#replayFrom = replayFrom;
  }

  /** Takes the surviving batches in order. */
  add(batch: Batch): void {
    const { number, id, events } = batch;
    if (this.#isClosed || number < this.end) return;
    const lost = number > this.end ? this.end : this.#findUnchosen(batch);
    if (lost !== undefined) {
      // Batches that are missing at the start of a plain log, or that a snapshot covers, count as trimmed.
      const isTrimmed = this.#replayFrom === undefined ? this.#lastId === undefined : number <= this.#replayFrom;
      if (!isTrimmed) return this.close(lost);
      this.begin = number;
    }
    [this.end, this.#lastId] = [number + 1, id];
    if (events.length > 0) this.#recent.set(id, number);
    if (this.#recent.size > recentMax) this.#recent.delete(this.#recent.keys().next().value as string);
  }

  /** Must be called after the last batch. */
  close(end: number = this.end): void {
    [this.end, this.#isClosed] = [end, true];
    if (this.#replayFrom !== undefined && end < this.#replayFrom) this.begin = this.end = this.#replayFrom;
  }

  /** A store may hold a batch that lost the race for its number. Returns the earlier batch that this one exposes as such. */
  #findUnchosen({ id, after, number }: Batch): number | undefined {
    if (after !== undefined && this.#lastId !== undefined && after !== this.#lastId) return number - 1;
    return this.#recent.get(id);
  }
}
