import type { BackupPartReceived, SessionFailure, SessionHeader } from "@quorate/protos/contract";
import { services } from "@quorate/protos/calls";
import { offAbort, onAbort } from "../abort.ts";
import { type Call, failure } from "../connection/call.ts";
import type { Endpoint } from "../connection/endpoint.ts";
import type { Answer } from "../connection/method.ts";
import { headerOf } from "../connection/unary-call.ts";
import { QuorateError } from "../error.ts";
import { integer } from "../input/integer.ts";
import { invalid, requireOptions } from "../input/validate.ts";
import { type ExpectedEntry, type Written, requireExpected } from "../kv.ts";
import type { CallOptions, Runner } from "../operations/runner.ts";
import { status } from "../status.ts";
import { now } from "../wait.ts";

/** One register of a cluster as a backup keeps it. */
export interface BackupEntry {
  /** With the room that it is in: `kv/KEY`, `machine/NAME/ID`, and those that the nodes keep for themselves. */
  readonly key: string;
  readonly value: Uint8Array;
  readonly version: number;
  readonly tag?: string | undefined;
}

/** All that a cluster holds, as of one instant. */
export interface Backup {
  readonly clusterId: string;
  /** All that was acknowledged by then is in. */
  readonly takenAt: Date;
  readonly epoch: number;
  /** The members that it is read from. */
  readonly members: readonly string[];
  /** How many registers there are, about. */
  readonly registers: number;
  /** In the order of their keys, each once. It is whole if this ends without an error. Leave it, and the cluster lets go of it. */
  readonly entries: AsyncIterableIterator<readonly BackupEntry[]>;
}

/** Gives an instance of a machine the state of a backup, with its alarms, whatever its transitions allow. */
export async function putState(
  runner: Runner,
  { key, value, tag }: Pick<BackupEntry, "key" | "value" | "tag">,
  { expected, ...options }: CallOptions & { readonly expected?: ExpectedEntry | undefined } = {},
): Promise<Written> {
  requireOptions(options, "expected");
  if (expected !== undefined) requireExpected(expected);
  const [room, machine = "", ...id] = key.split("/");
  if (room !== "machine") throw invalid(`${key} is not the state of a machine`);
  const wanted = expected?.revision === undefined ? { absent: {} } : { revision: expected.revision };
  const state = Buffer.from(value.buffer, value.byteOffset, value.byteLength);
  const request = { machine, id: id.join("/"), state, ...(tag === undefined ? {} : { tag }) };
  const method = services.Maintenance.PutState;
  const { revision, version } = await runner.unary(
    { name: "putState", kind: "write", method, request: expected === undefined ? request : { ...request, ...wanted } },
    options,
  );
  return { revision, version: integer(version) };
}

const { path, requestSerialize, responseDeserialize } = services.Maintenance.Backup;

/** Parts that wait for whoever reads them; the node sends no more meanwhile. */
const waitingMax = 4;
/** A cut takes seconds where a member is down; whoever says nothing for so long is gone. */
const silenceMs = 90_000;

/** Asks for a backup. `timeoutMs` is how long it may take to find a node for it; `signal` ends it until all of it was read. */
export async function backup(runner: Runner, options: CallOptions = {}): Promise<Backup> {
  requireOptions(options);
  let opened: Stream | undefined;
  const open: typeof Stream.open = async (...where) => {
    const answer = await Stream.open(...where);
    if (answer.kind === "answered") opened = answer.response;
    return answer;
  };
  const stream = await runner.open("backup", options, open).catch((error: unknown) => {
    // The stream of a different cluster was open when its header was rejected.
    opened?.leave();
    throw error;
  });
  stream.heed(options.signal);
  const fail = ({ message, ...rest }: SessionFailure): QuorateError =>
    runner.judge(stream.endpoint, { ...rest, message }).error;
  const begin = async (): Promise<NonNullable<BackupPartReceived["begin"]>> => {
    for (;;) {
      const part = await stream.next();
      if ("kind" in part) {
        stream.leave();
        throw fail(part);
      }
      if (part.begin !== null) return part.begin;
    }
  };
  const { takenAtMs, epoch, members, registers } = await begin();
  const entries = entriesOf(stream, fail);
  const end = entries.return.bind(entries);
  // A generator that was asked for nothing yet, or that waits, does not hear of its end.
  entries.return = async (value) => {
    stream.leave();
    return await end(value);
  };
  return {
    clusterId: stream.header?.clusterId ?? "",
    takenAt: new Date(integer(takenAtMs)),
    epoch: integer(epoch),
    members,
    registers: integer(registers),
    entries,
  };
}

async function* entriesOf(
  stream: Stream,
  fail: (error: SessionFailure) => QuorateError,
): AsyncGenerator<readonly BackupEntry[], void, void> {
  try {
    for (;;) {
      const part = await stream.next();
      if ("kind" in part) throw fail(part);
      if (part.last) return;
      yield part.entries.map(({ key, value, version, tag }) => {
        const entry = { key, value, version: integer(version) };
        return tag === undefined ? entry : { ...entry, tag };
      });
    }
  } finally {
    stream.leave();
  }
}

type Next = BackupPartReceived | SessionFailure;

/** The client's end of one `Maintenance.Backup`. */
class Stream {
  readonly endpoint: Endpoint;
  /** Of the first part. */
  header: SessionHeader | null = null;
  private call: Call | undefined;
  private readonly waiting: Next[] = [];
  private wake: () => void = () => {};
  private signal: AbortSignal | undefined;
  private stopped: QuorateError | undefined;

  private constructor(endpoint: Endpoint) {
    this.endpoint = endpoint;
  }

  /** Answered with the stream as soon as the node has said a first word on it. */
  static open(this: void, endpoint: Endpoint, limitMs: number, signal: AbortSignal): Promise<Answer<Stream>> {
    return new Promise((resolve) => {
      const stream = new Stream(endpoint);
      let isOpen = false;
      const settle = (answer: Answer<Stream>): void => {
        clearTimeout(timer);
        offAbort(signal, stop);
        isOpen = answer.kind === "answered";
        if (!isOpen) stream.leave();
        resolve(answer);
      };
      const stop = (): void => settle({ kind: "stopped", sent: true });
      const timer = setTimeout(() => settle({ kind: "late" }), Math.max(0, limitMs));
      onAbort(signal, stop);
      stream.call = endpoint.begin(path, {
        message: (bytes) => {
          const part = responseDeserialize(bytes);
          if (isOpen) return stream.take(part);
          stream.header = headerOf(part.header);
          settle({ kind: "answered", response: stream });
        },
        ended: (how) => {
          const error =
            how.kind === "error" ? how : failure(status.UNAVAILABLE, "the backup ended before its last part");
          if (isOpen) stream.take(error);
          else settle(how.kind === "unsent" ? how : { kind: "refused", error });
        },
      });
      if (stream.call === undefined) return settle({ kind: "unsent" });
      stream.call.write(requestSerialize({}));
      stream.call.end();
    });
  }

  /** Ends by this signal from now on. */
  heed(signal: AbortSignal | undefined): void {
    this.signal = signal;
    if (signal?.aborted === true) this.stop();
    else if (signal !== undefined) onAbort(signal, this.stop);
  }

  /** Rejects once the signal has ended it. */
  async next(): Promise<Next> {
    if (this.waiting.length === 0 && this.stopped === undefined) {
      await new Promise<void>((resolve) => {
        const timer = setTimeout(() => {
          this.waiting.push(failure(status.UNAVAILABLE, `the node said nothing for ${silenceMs / 1_000} s`));
          this.leave();
          resolve();
        }, silenceMs);
        this.wake = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
    if (this.stopped !== undefined) throw this.stopped;
    const next = this.waiting.shift() as Next;
    if (this.waiting.length < waitingMax) this.call?.resume();
    return next;
  }

  leave(): void {
    if (this.signal !== undefined) offAbort(this.signal, this.stop);
    this.call?.cancel();
  }

  private readonly stop = (): void => {
    this.stopped = new QuorateError("the backup was ended by its signal", {
      reason: "CANCELLED",
      outcome: "not-applied",
      retryable: false,
      code: status.CANCELLED,
      cause: this.signal?.reason,
    });
    this.leave();
    this.wake();
  };

  private take(next: Next): void {
    this.endpoint.heardAt = now();
    this.waiting.push(next);
    if (this.waiting.length >= waitingMax) this.call?.pause();
    this.wake();
  }
}
