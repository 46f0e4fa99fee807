import { positionOf } from "../position.ts";
import { LogExtent } from "./extent.ts";
import {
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
