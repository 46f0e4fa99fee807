import { decodeEnvelope } from "@quorate/replica/internal";
import { bytesOf, textOf } from "../../text.ts";

// The sequential specification. Every write appends an entry to the payload of its keys, so a payload is a log. An
// entry names its operation, the keys that the operation writes, and the length of each log that it only reads.

/** The logs of some keys. */
export type Logs = Readonly<Record<string, string>>;

export interface History {
  /** The committed log of every key. */
  readonly logs: Logs;
  /** The proposals that were reported as not applied. */
  readonly rejected: readonly string[];
}

/** What a proposer tells its client. */
export interface Outcome {
  readonly id: string;
  readonly isApplied: boolean;
}

export function logOf(value: Uint8Array | undefined): string {
  const payload = value && decodeEnvelope(value).payload;
  return payload === undefined ? "" : textOf(payload);
}

/** Returns the payload that the operation `id` writes after `log`. `read` has the keys that it only reads. */
export function appendEntry(log: string, id: string, writtenKeys: string, read: Logs = {}): Uint8Array {
  const lengths = Object.entries(read).map(([key, each]) => `${key}${entriesOf(each).length}`);
  return bytesOf(`${log}${id}:${writtenKeys}:${lengths.join()} `);
}

/** Returns the ids of the operations in a log. */
export function idsOf(log: string): readonly string[] {
  return entriesOf(log).map((entry) => entry.slice(0, entry.indexOf(":")));
}

/**
 * Advances the history to values that have just been chosen, or returns the violation. Each operation takes effect in
 * one such step, between its start and its acknowledgement, so a history without violations is strictly serializable.
 */
export function commitLogs(history: History, chosen: Logs): History | string {
  const logs = { ...history.logs };
  for (const [key, log] of Object.entries(chosen)) {
    const committed = logs[key] ?? "";
    if (log.startsWith(committed)) logs[key] = log;
    else if (!committed.startsWith(log)) return `a committed write to ${key} was lost`;
  }
  const rejected = history.rejected.find((id) => includes(logs, id));
  if (rejected !== undefined) return `${rejected} was reported as not applied but took effect`;
  const lengths = Object.entries(history.logs).map(([key, log]) => [key, entriesOf(log).length] as const);
  return isSerial(new Map(lengths), logs) ? { ...history, logs } : "the values are not atomic or not serializable";
}

/** Like {@link commitLogs}, for values that a read or a backup returns. They must also be up to date. */
export function observeLogs(history: History, observed: Logs): History | string {
  const stale = Object.keys(observed).find((key) => observed[key]?.startsWith(history.logs[key] ?? "") !== true);
  return stale === undefined ? commitLogs(history, observed) : `a committed write to ${stale} was lost`;
}

export function reportOutcome(history: History, { id, isApplied }: Outcome): History | string {
  if (includes(history.logs, id)) return isApplied ? history : `${id} was reported as not applied but took effect`;
  if (isApplied) return `${id} was acknowledged but has not taken effect`;
  return { ...history, rejected: [...history.rejected, id].toSorted() };
}

function entriesOf(log: string): readonly string[] {
  return log.split(" ").slice(0, -1);
}

function includes(logs: Logs, id: string): boolean {
  return Object.values(logs).some((log) => idsOf(log).includes(id));
}

/** Whether whole operations, run one at a time and once each, extend the logs from `lengths` to their ends. */
function isSerial(lengths: ReadonlyMap<string, number>, logs: Logs): boolean {
  const entriesAt = (key: string) => entriesOf(logs[key] ?? "");
  const candidates = [...lengths].flatMap(([key, length]) => entriesAt(key)[length] ?? []);
  const canRunNext = (entry: string): boolean => {
    const [, writtenKeys = "", reads = ""] = entry.split(":");
    const isCurrent = (read: string) => read === "" || lengths.get(read.charAt(0)) === Number(read.slice(1));
    const after = new Map(lengths);
    for (const key of writtenKeys) {
      const position = entriesAt(key).indexOf(entry);
      if (position !== lengths.get(key)) return false;
      after.set(key, position + 1);
    }
    return reads.split(",").every(isCurrent) && isSerial(after, logs);
  };
  return candidates.length === 0 || candidates.some(canRunNext);
}
