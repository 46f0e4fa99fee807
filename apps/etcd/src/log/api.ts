import type { Client } from "@quorate/client";

/**
 * A deterministic state machine. The log orders its commands, and checkpoints store its records: the changes that the
 * commands made. Byte arguments are views of larger buffers, so the machine must copy what it keeps.
 */
export interface StateMachine<Result> {
  /**
   * Applies a command of the entry at `position`, and passes each change to `emit`. It must not throw, whatever the
   * bytes are. The result is used only if `isLocal`, which must not affect the state or the records.
   */
  apply(command: Uint8Array, position: number, isLocal: boolean, emit: (record: Uint8Array) => void): Result;
  /**
   * Applies a record instead of its command. Records arrive in their original order. A new machine gets those that
   * sweeps have kept, and a lagging machine gets all that it has missed.
   */
  restore(record: Uint8Array): void;
  /**
   * Starts a pass over the records emitted so far, oldest first, and returns the test for whether one is still needed.
   * Commands are applied during the pass, and it can stop anywhere. At every point, the remaining records must restore
   * the current state. A deletion may therefore be dropped only if it was obsolete when the pass started.
   */
  startSweep(): (record: Uint8Array) => boolean;
  /** Returns a small copy of a record without its payload, for which a sweep's test gives the same answer. */
  outline?(record: Uint8Array): Uint8Array;
  /** An estimate of the total size of the records that a sweep would keep. */
  readonly liveBytes: number;
}

/** Passes a request to {@link ReplicatedLog.serve} of the gateway at `url`. It must not retry. */
export type PeerTransport = (url: string, request: Uint8Array, signal: AbortSignal) => Promise<Uint8Array>;

/** The client methods that the log requires. */
export type Registers = Pick<Client, "get" | "put" | "compareAndSet" | "delete" | "list" | "listKeys">;

/** The sizes of a log. Tests reduce them. All gateways of a namespace must agree on `ringSize`. */
export interface LogSizes {
  /** The number of registers that hold recent entries. A checkpoint is due after a quarter of them. */
  readonly ringSize: number;
  /** The most data in one register. */
  readonly chunkBytes: number;
  /** The target size of a checkpoint segment. */
  readonly segmentBytes: number;
}

export interface LogOptions<Machine> {
  readonly client: Registers;
  /** The prefix of the log's keys, which ends with a slash. */
  readonly prefix: string;
  /** The URL at which the other gateways reach this one. */
  readonly url: string;
  readonly transport: PeerTransport;
  readonly createMachine: () => Machine;
  /** Called after the machine has changed or been replaced. Not called before the log is open. */
  readonly onChange: () => void;
  /** Whether entries of other gateways are needed at once, as for a watch. Otherwise they are fetched periodically. */
  readonly hasWatchers: () => boolean;
  /** Whether this gateway may replace a writer only because that one is far from a majority. Default: true. */
  readonly mayLead?: (() => boolean) | undefined;
  /** Whether the client's node stores the entries, so that the writer need not return large ones. Default: false. */
  readonly hasVoter?: (() => boolean) | undefined;
  /** Selects the small commands that go before all others, and do not wait for a checkpoint. It must not throw. */
  readonly isUrgent?: ((command: Uint8Array) => boolean) | undefined;
  /** Reports a failure of background work, which is retried. */
  readonly onError: (task: "follow" | "forward" | "checkpoint", error: unknown) => void;
  /** The timeout of `submit` and `sync`. */
  readonly timeoutMs: number;
  /** Limits the large, the small and the forwarded commands that wait for an entry, each separately. Defaults to 256 MiB. */
  readonly queuedBytes?: number | undefined;
  /** Cancels opening. */
  readonly signal?: AbortSignal | undefined;
  readonly sizes?: LogSizes | undefined;
}

export interface LogStatus {
  /** The position of the last applied entry. */
  readonly position: number;
  /** The last position that is known to be in a checkpoint. */
  readonly checkpointPosition: number;
  /** The URL of the gateway that wrote the last entry, if it is known and has not stopped responding. */
  readonly writerUrl: string | undefined;
  readonly isWriter: boolean;
  /** The `performance.now()` at which a register or entry was last read or written. This happens several times a second. */
  readonly contactAt: number;
  readonly queuedCommands: number;
  /** The calls of `submit` that have been rejected. */
  readonly failedCommands: number;
  /** How often the writer has changed since the log was opened. */
  readonly writerChanges: number;
}

/**
 * A failed operation of the log. `storage` has the client's error as its cause. `format` means that the stored data is
 * corrupt, is from a newer release, or could not be applied.
 */
export class LogError extends Error {
  readonly reason: "timeout" | "overloaded" | "closed" | "storage" | "format";
  readonly outcome: "not-applied" | "unknown";

  constructor(reason: LogError["reason"], outcome: LogError["outcome"], message: string, cause?: unknown) {
    super(message, { cause });
    this.reason = reason;
    this.outcome = outcome;
  }
}
