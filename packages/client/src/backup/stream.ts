import type { BackupPartReceived, SessionFailure } from "@quorate/protos/contract";
import { offAbort, onAbort } from "../abort.ts";
import { type Ended, createFailure } from "../connection/call.ts";
import type { Endpoint } from "../connection/endpoint.ts";
import type { CallResult } from "../connection/method.ts";
import { NodeStream } from "../connection/node-stream.ts";
import { decodeHeader } from "../connection/unary-call.ts";
import { type QuorateError, createError } from "../error.ts";
import { parseUint64 } from "../input/integer.ts";
import { requireOptions } from "../input/validate.ts";
import { backoffMsMax } from "../limits.ts";
import { sleepWithBackoff } from "../operations/operation.ts";
import type { CallOptions, Runner } from "../operations/runner.ts";
import { status } from "../status.ts";

/** Describes a consistent snapshot of all data in a cluster. */
export interface BackupInfo {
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
}

/** The fields with which the streams of both backup RPCs start. */
type Preamble = Pick<BackupPartReceived, "header" | "begin">;

interface BackupMethod<Part> {
  readonly path: string;
  readonly requestSerialize: (request: object) => Buffer;
  readonly responseDeserialize: (bytes: Buffer) => Part;
}

/** The number of unread parts at which the client pauses the stream. */
const bufferedPartsMax = 4;
/** The idle timeout of the stream. Taking the snapshot can take seconds when a member is down. */
const idleTimeoutMs = 90_000;

/** Additional retryable reasons: the errors with which a node stops waiting for a snapshot. */
const transientReasons: ReadonlySet<string> = new Set(["MEMBER_UNREACHABLE", "RECONFIG_IN_PROGRESS"]);

const incomplete = createFailure(status.UNAVAILABLE, "the backup stream ended before it was complete");

/**
 * Starts a backup, whose messages `read` converts. `timeoutMs` limits only the time to find a node, and to move to
 * another one if it cannot take the snapshot. `signal` can cancel the backup until it has been read completely.
 */
export async function openBackupStream<Part extends Preamble, Item>(
  runner: Runner,
  method: BackupMethod<Part>,
  options: CallOptions,
  read: (next: () => Promise<Part>) => AsyncIterable<Item>,
): Promise<{ readonly info: BackupInfo; readonly items: AsyncIterableIterator<Item> }> {
  requireOptions(options);
  const { stream, begin } = await startWithRetries(runner, method, options);
  const next = async (): Promise<Part> => {
    const part = await stream.next();
    if (isFailure(part)) throw runner.classifyNodeError(stream.endpoint, part).error;
    return part;
  };
  const items = (async function* () {
    try {
      yield* read(next);
    } finally {
      stream.close();
    }
  })();
  const end = items.return.bind(items);
  // A generator that has not started, or is awaiting a part, does not run its `finally` block on return().
  items.return = async (value) => {
    stream.close();
    return await end(value);
  };
  const { takenAtMs, epoch, members, registers, level } = begin;
  const counts = { epoch: parseUint64(epoch), registers: parseUint64(registers), level };
  const clusterId = stream.header?.clusterId ?? "";
  return { info: { clusterId, takenAt: new Date(parseUint64(takenAtMs)), members, ...counts }, items };
}

function isFailure(part: Preamble | SessionFailure): part is SessionFailure {
  return "kind" in part;
}

/**
 * Opens the stream and waits for the snapshot to begin. A node accepts the request before it takes the snapshot, and
 * may meanwhile be suspended, stop, or lose the voter that it proxies to. No data has been delivered by then, so the
 * request can be retried.
 */
async function startWithRetries<Part extends Preamble>(
  runner: Runner,
  method: BackupMethod<Part>,
  options: CallOptions,
): Promise<{ readonly stream: BackupStream<Part>; readonly begin: NonNullable<BackupPartReceived["begin"]> }> {
  const { platform } = runner;
  const { timeoutMs, signal } = runner.resolveOptions("backup", options);
  const deadline = platform.now() + timeoutMs;
  for (let round = 0, leftMs = timeoutMs; ; round++) {
    const stream = await runner.openStream("backup", { timeoutMs: leftMs, signal }, (endpoint, ...limits) =>
      new BackupStream(endpoint, method).open(...limits),
    );
    stream.closeOnAbort(signal);
    let part = await stream.next();
    while (!isFailure(part)) {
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

/** The client side of one backup stream. */
class BackupStream<Part extends Preamble> extends NodeStream {
  protected readonly target;
  private readonly decode: (bytes: Buffer) => Part;
  private readonly buffered: (Part | SessionFailure)[] = [];
  private wake: () => void = () => {};
  private signal: AbortSignal | undefined;
  private stopped: QuorateError | undefined;

  constructor(endpoint: Endpoint, { path, requestSerialize, responseDeserialize }: BackupMethod<Part>) {
    super(endpoint);
    this.target = { path, request: requestSerialize({}) };
    this.decode = responseDeserialize;
  }

  /** Closes the stream when this signal is aborted. */
  closeOnAbort(signal: AbortSignal | undefined): void {
    this.signal = signal;
    if (signal?.aborted === true) this.stop();
    else onAbort(signal, this.stop);
  }

  /** Resolves with the next stream event. Rejects if the signal has cancelled the stream. */
  async next(): Promise<Part | SessionFailure> {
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
    const next = this.buffered.shift() as Part | SessionFailure;
    if (this.buffered.length < bufferedPartsMax) this.call?.resume();
    return next;
  }

  close(): void {
    offAbort(this.signal, this.stop);
    this.call?.cancel();
  }

  protected receive(bytes: Buffer): void {
    const part = this.decode(bytes);
    if (this.hasBegun) this.enqueue(part);
    else this.header = decodeHeader(part.header);
  }

  protected onEnded(how: Ended): void {
    this.enqueue(how.kind === "error" ? how : incomplete);
  }

  protected override failureToOpen(how: Ended): CallResult<never> {
    return super.failureToOpen(how.kind === "ok" ? incomplete : how);
  }

  private readonly stop = (): void => {
    this.stopped = createError("CANCELLED", "the backup was cancelled by its AbortSignal", {
      cause: this.signal?.reason,
    });
    this.close();
    this.wake();
  };

  private enqueue(next: Part | SessionFailure): void {
    this.endpoint.lastMessageAt = this.endpoint.platform.now();
    this.buffered.push(next);
    if (this.buffered.length >= bufferedPartsMax) this.call?.pause();
    this.wake();
  }
}
