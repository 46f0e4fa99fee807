import type { BackupPartReceived, SessionFailure, SessionHeader } from "@quorate/protos/contract";
import { services } from "@quorate/protos/calls";
import { offAbort, onAbort } from "../abort.ts";
import { type Call, createFailure } from "../connection/call.ts";
import type { Endpoint } from "../connection/endpoint.ts";
import type { CallResult } from "../connection/method.ts";
import { decodeHeader, asBuffer } from "../connection/unary-call.ts";
import { type QuorateError, createError } from "../error.ts";
import { parseUint64 } from "../input/integer.ts";
import { significant } from "../input/options.ts";
import { invalidArgument, requireOptions, requireOptionsWith } from "../input/validate.ts";
import { type ExpectedEntry, type Written, parseExpected } from "../kv.ts";
import { backoffMsMax } from "../limits.ts";
import { sleepWithBackoff } from "../operations/operation.ts";
import type { CallOptions, Runner } from "../operations/runner.ts";
import { status } from "../status.ts";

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
export interface Backup {
  readonly clusterId: string;
  /** The snapshot time. The backup contains every write acknowledged before it. */
  readonly takenAt: Date;
  readonly epoch: number;
  /** The members that the snapshot is read from. */
  readonly members: readonly string[];
  /** The estimated number of registers. */
  readonly registers: number;
  /** The format level of the entries. */
  readonly level: number;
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
  { expected, pendingWork, ...options }: PutStateOptions = {},
): Promise<Written> {
  requireOptionsWith([...significant.write, /^pending/], options, "expected", "pendingWork");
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

const { path, requestSerialize, responseDeserialize } = services.Maintenance.Backup;

/** The number of unread parts at which the client pauses the stream. */
const bufferedPartsMax = 4;
/** The idle timeout of the stream. Taking the snapshot can take seconds when a member is down. */
const idleTimeoutMs = 90_000;

/** Additional retryable reasons: the errors with which a node stops waiting for a snapshot. */
const transientReasons: ReadonlySet<string> = new Set(["MEMBER_UNREACHABLE", "RECONFIG_IN_PROGRESS"]);

/**
 * Starts a backup. `timeoutMs` limits only the time to find a node, and to move to another one if it cannot take the
 * snapshot. `signal` can cancel the backup until it has been read completely.
 */
export async function startBackup(runner: Runner, options: CallOptions = {}): Promise<Backup> {
  requireOptions(options);
  const { stream, begin } = await startWithRetries(runner, options);
  const { takenAtMs, epoch, members, registers, level } = begin;
  const toError = (failure: SessionFailure): QuorateError => runner.classifyNodeError(stream.endpoint, failure).error;
  const entries = readEntries(stream, toError);
  const end = entries.return.bind(entries);
  // A generator that has not started, or is awaiting a part, does not run its `finally` block on return().
  entries.return = async (value) => {
    stream.close();
    return await end(value);
  };
  return {
    clusterId: stream.header?.clusterId ?? "",
    takenAt: new Date(parseUint64(takenAtMs)),
    epoch: parseUint64(epoch),
    members,
    registers: parseUint64(registers),
    level,
    entries,
  };
}

/**
 * Opens the stream and waits for the snapshot to begin. A node accepts the request before it takes the snapshot, and
 * may meanwhile be suspended, stop, or lose the voter that it proxies to. No data has been delivered by then, so the
 * request can be retried.
 */
async function startWithRetries(
  runner: Runner,
  options: CallOptions,
): Promise<{ readonly stream: BackupStream; readonly begin: NonNullable<BackupPartReceived["begin"]> }> {
  const { platform } = runner;
  const { timeoutMs, signal } = runner.resolveOptions("backup", options);
  const deadline = platform.now() + timeoutMs;
  for (let round = 0, leftMs = timeoutMs; ; round++) {
    const stream = await runner.openStream("backup", { timeoutMs: leftMs, signal }, BackupStream.open);
    stream.closeOnAbort(signal);
    let part = await stream.next();
    while (!("kind" in part)) {
      if (part.begin !== null) return { stream, begin: part.begin };
      part = await stream.next();
    }
    stream.close();
    const { error, shouldRetry } = runner.classifyNodeError(stream.endpoint, part);
    if (!shouldRetry && !transientReasons.has(error.reason)) throw error;
    await runner.runCancellable("backup", { signal }, (_, stop) => sleepWithBackoff(platform, round, deadline, stop));
    leftMs = deadline - platform.now();
    // A last attempt without time to connect would replace this error with a timeout.
    if (leftMs < backoffMsMax) throw error;
  }
}

async function* readEntries(
  stream: BackupStream,
  toError: (error: SessionFailure) => QuorateError,
): AsyncGenerator<readonly BackupEntry[], void, void> {
  try {
    for (;;) {
      const part = await stream.next();
      if ("kind" in part) throw toError(part);
      if (part.last) return;
      yield part.entries.map(({ key, value, version, tag }) => {
        const entry = { key, value, version: parseUint64(version) };
        return tag === undefined ? entry : { ...entry, tag };
      });
    }
  } finally {
    stream.close();
  }
}

type Next = BackupPartReceived | SessionFailure;

/** The client side of one `Maintenance.Backup` stream. */
class BackupStream {
  readonly endpoint: Endpoint;
  /** The header of the stream's first message. */
  header: SessionHeader | null = null;
  private call: Call | undefined;
  private readonly buffered: Next[] = [];
  private wake: () => void = () => {};
  private signal: AbortSignal | undefined;
  private stopped: QuorateError | undefined;

  private constructor(endpoint: Endpoint) {
    this.endpoint = endpoint;
  }

  /** Resolves with the stream when its first message arrives. */
  static open(this: void, endpoint: Endpoint, limitMs: number, signal: AbortSignal): Promise<CallResult<BackupStream>> {
    const stream = new BackupStream(endpoint);
    let isOpen = false;
    return endpoint.waitUntilOpen(stream, limitMs, signal, (settle) => {
      stream.call = endpoint.startBidiCall(path, {
        message: (bytes) => {
          const part = responseDeserialize(bytes);
          if (isOpen) return stream.enqueue(part);
          stream.header = decodeHeader(part.header);
          isOpen = true;
          settle({ kind: "answered", response: stream });
        },
        ended: (how) => {
          const error =
            how.kind === "error"
              ? how
              : createFailure(status.UNAVAILABLE, "the backup stream ended before it was complete");
          if (isOpen) stream.enqueue(error);
          else settle(how.kind === "unsent" ? how : { kind: "refused", error });
        },
      });
      if (stream.call === undefined) return settle({ kind: "unsent" });
      stream.call.write(requestSerialize({}));
      stream.call.end();
    });
  }

  /** Closes the stream when this signal is aborted. */
  closeOnAbort(signal: AbortSignal | undefined): void {
    this.signal = signal;
    if (signal?.aborted === true) this.stop();
    else onAbort(signal, this.stop);
  }

  /** Resolves with the next stream event. Rejects if the signal has cancelled the stream. */
  async next(): Promise<Next> {
    if (this.buffered.length === 0 && this.stopped === undefined) {
      await new Promise<void>((resolve) => {
        const timer = this.endpoint.platform.setTimeout(() => {
          this.buffered.push(
            createFailure(status.UNAVAILABLE, `the node sent no backup data for ${idleTimeoutMs / 1_000} s`),
          );
          this.close();
          resolve();
        }, idleTimeoutMs);
        this.wake = () => {
          this.endpoint.platform.clear(timer);
          resolve();
        };
      });
    }
    if (this.stopped !== undefined) throw this.stopped;
    const next = this.buffered.shift() as Next;
    if (this.buffered.length < bufferedPartsMax) this.call?.resume();
    return next;
  }

  close(): void {
    offAbort(this.signal, this.stop);
    this.call?.cancel();
  }

  private readonly stop = (): void => {
    this.stopped = createError("CANCELLED", "the backup was cancelled by its AbortSignal", {
      cause: this.signal?.reason,
    });
    this.close();
    this.wake();
  };

  private enqueue(next: Next): void {
    this.endpoint.lastMessageAt = this.endpoint.platform.now();
    this.buffered.push(next);
    if (this.buffered.length >= bufferedPartsMax) this.call?.pause();
    this.wake();
  }
}
