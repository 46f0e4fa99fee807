import { backoffMs, withJitter, sleep } from "@quorate/primitives";
import type { BackupSnapshot } from "../api/backup-snapshot.ts";
import { type Reason, notAppliedError } from "../api/error.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";

/** A snapshot attempt failed for a transient reason, without affecting client data. */
export class SnapshotAttemptError extends Error {
  readonly reason: Reason;

  constructor(reason: Reason, message: string) {
    super(message);
    this.reason = reason;
  }
}

/** A confirmed snapshot, which any number of backups may read. */
export interface ConfirmedSnapshot {
  /** Opens a reader, which calls `onClosed` once. */
  readonly open: (onClosed: () => void) => BackupSnapshot;
  /** Notifies the members to close their store snapshots. */
  readonly release: () => void;
}

export interface SnapshotQueueOptions extends Pick<Dependencies, "clock" | "random" | "roundMs"> {
  /**
   * Makes one attempt to take a snapshot, which ends in bounded time. Rejects with {@link SnapshotAttemptError} if
   * another attempt may succeed.
   */
  readonly attempt: () => Promise<ConfirmedSnapshot>;
}

interface Request {
  readonly isWanted: () => boolean;
  readonly resolve: (snapshot: BackupSnapshot) => void;
  readonly reject: (error: unknown) => void;
}

/** The maximum number of requests that may wait for a snapshot on one node. */
export const waitingMax = 256;

/** The first and the longest backoff, in round timeouts. */
const backoffMin = 1 / 32;
const backoffMax = 4;

/**
 * Queues this node's requests for a backup snapshot (R25). One attempt runs at a time, and the requests that were
 * waiting when it began share its snapshot. Snapshots of different nodes compete for the next epoch, so failed attempts
 * are retried with randomized backoff.
 */
export class SnapshotQueue {
  readonly #options: SnapshotQueueOptions;
  readonly #waiting = new Set<Request>();
  #isRunning = false;
  /** Why the last attempt failed, which is reported to requests that time out. */
  #failure: SnapshotAttemptError | undefined;

  constructor(options: SnapshotQueueOptions) {
    this.#options = options;
  }

  get waiting(): number {
    return this.#waiting.size;
  }

  /** Queues a request, and resolves with a snapshot taken after this call. See `Replica.cut`. */
  async takeSnapshot(deadline: number, isWanted: () => boolean): Promise<BackupSnapshot> {
    const { clock } = this.#options;
    this.#dropCancelled();
    if (this.#waiting.size >= waitingMax) {
      throw notAppliedError("OVERLOADED", `${waitingMax} backups are already waiting on this node; try again later`);
    }
    const { promise, resolve, reject } = Promise.withResolvers<BackupSnapshot>();
    const request = { isWanted, resolve, reject };
    this.#waiting.add(request);
    const rejectOnTimeout = (): void => {
      const { reason = "NO_QUORUM", message = "the members did not answer in time" } = this.#failure ?? {};
      this.#reject(request, notAppliedError(reason, `the backup could not start: ${message}; try again`));
    };
    const cancelTimer = Number.isFinite(deadline) ? clock.after(deadline - clock.now(), rejectOnTimeout) : undefined;
    if (!this.#isRunning) void this.#processQueue();
    return await promise.finally(cancelTimer);
  }

  async #processQueue(): Promise<void> {
    this.#isRunning = true;
    for (let failures = 0; this.#waiting.size > 0; this.#dropCancelled()) {
      // A later request must wait for the next attempt, because this snapshot may lack a write that was acknowledged
      // before that request.
      const requests = [...this.#waiting];
      try {
        this.#shareSnapshot(await this.#options.attempt(), requests);
        failures = 0;
        this.#failure = undefined;
      } catch (error) {
        if (error instanceof SnapshotAttemptError) {
          this.#failure = error;
          await this.#backOff(failures++);
        } else for (const request of requests) this.#reject(request, error);
      }
    }
    this.#failure = undefined;
    this.#isRunning = false;
  }

  #shareSnapshot({ open, release }: ConfirmedSnapshot, requests: readonly Request[]): void {
    const readers = requests.filter((request) => this.#waiting.delete(request));
    let unclosed = readers.length;
    if (unclosed === 0) release();
    const onClosed = (): void => {
      if (--unclosed === 0) release();
    };
    for (const { resolve } of readers) resolve(open(onClosed));
  }

  /** Sleeps in short steps, so that no timer outlives the last request by much. */
  async #backOff(failures: number): Promise<void> {
    const { clock, random, roundMs } = this.#options;
    const windowMs = roundMs * backoffMs(backoffMin, failures, backoffMax);
    let remainingMs = withJitter(windowMs, 0.5, random.uint32() / 2 ** 32);
    for (this.#dropCancelled(); remainingMs > 0 && this.#waiting.size > 0; this.#dropCancelled()) {
      const stepMs = Math.min(remainingMs, roundMs / 4);
      remainingMs -= stepMs;
      await sleep(clock, stepMs);
    }
  }

  #dropCancelled(): void {
    for (const request of this.#waiting) {
      if (!request.isWanted())
        this.#reject(request, notAppliedError("NOT_READY", "the backup was cancelled or the node stopped"));
    }
  }

  #reject(request: Request, error: unknown): void {
    if (this.#waiting.delete(request)) request.reject(error);
  }
}
