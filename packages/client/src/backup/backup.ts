import type { BackupPartReceived } from "@quorate/protos/contract";
import { services } from "@quorate/protos/calls";
import { asBuffer } from "../connection/unary-call.ts";
import { parseUint64 } from "../input/integer.ts";
import { invalidArgument, requireOptions } from "../input/validate.ts";
import { type ExpectedEntry, type Written, parseExpected } from "../kv.ts";
import type { CallOptions, Runner } from "../operations/runner.ts";
import { type BackupInfo, openBackupStream } from "./stream.ts";

/** One register (a key, instance, lease or lock) in a backup. */
export interface BackupEntry {
  /** The key with its namespace prefix: `kv/KEY`, `machine/NAME/ID`, or an internal prefix. */
  readonly key: string;
  /** Empty for a deleted state machine instance that still has undelivered messages. */
  readonly value: Uint8Array;
  readonly version: number;
  /**
   * For a key, the ID of its lease, or `~ttl:MILLISECONDS` if it expires that long after the time of the backup. For a
   * state machine instance, the metadata stored with its state.
   */
  readonly tag?: string | undefined;
}

/** A consistent snapshot of all data in a cluster. */
export interface Backup extends BackupInfo {
  /**
   * Batches of entries in key order, with each key once. The backup is complete if the iteration ends without an error.
   * Ending the iteration early releases the snapshot.
   */
  readonly entries: AsyncIterableIterator<readonly BackupEntry[]>;
}

/** The options of `putState`. */
export interface PutStateOptions extends CallOptions {
  readonly expected?: ExpectedEntry | undefined;
  /**
   * Required if the entry has undelivered messages or pending effects, which may have run since the backup. `restore`
   * runs them, possibly a second time. `discard` omits them.
   */
  readonly pendingWork?: "restore" | "discard" | undefined;
}

/** Restores the state and alarms of an instance from a backup entry, bypassing its transitions. */
export async function putState(
  runner: Runner,
  { key, value, tag }: Pick<BackupEntry, "key" | "value" | "tag">,
  given: PutStateOptions = {},
): Promise<Written> {
  requireOptions(given, { expected: true, pendingWork: true });
  const { expected, pendingWork, ...options } = given;
  if (![undefined, "restore", "discard"].includes(pendingWork)) {
    throw invalidArgument(`pendingWork must be "restore" or "discard", got ${String(pendingWork)}`);
  }
  // The state of an instance that is not stored has an undefined revision, which counts as absent.
  if (expected !== undefined && !("revision" in Object(expected) && expected.revision === undefined))
    parseExpected(expected);
  const [namespace, machine = "", ...id] = key.split("/");
  if (namespace !== "machine")
    throw invalidArgument(`entry.key must start with "machine/", got ${JSON.stringify(key)}`);
  const request = {
    machine,
    id: id.join("/"),
    state: asBuffer(value),
    ...(tag === undefined ? {} : { tag }),
    ...(pendingWork && { pendingWork }),
    ...(expected && (expected.revision === undefined ? { absent: {} } : { revision: expected.revision })),
  };
  const method = services.Maintenance.PutState;
  const { revision, version } = await runner.runUnary("putState", "write", method, request, options);
  return { revision, version: parseUint64(version) };
}

/** Starts a backup that delivers entries. See {@link openBackupStream} for the options. */
export async function startBackup(runner: Runner, options: CallOptions = {}): Promise<Backup> {
  const { info, items } = await openBackupStream(runner, services.Maintenance.Backup, options, readEntries);
  return { ...info, entries: items };
}

async function* readEntries(
  next: () => Promise<BackupPartReceived>,
): AsyncGenerator<readonly BackupEntry[], void, void> {
  for (let part = await next(); !part.last; part = await next()) {
    yield part.entries.map(({ key, value, version, tag }) => {
      const entry = { key, value, version: parseUint64(version) };
      return tag === undefined ? entry : { ...entry, tag };
    });
  }
}
