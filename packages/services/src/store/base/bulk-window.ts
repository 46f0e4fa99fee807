import type { Clock } from "@quorate/replica";
import { ByteBudget, smallBytes } from "./byte-budget.ts";
import { deadlineExceededError } from "./context.ts";
import { ServiceError } from "./error.ts";

const mebibyte = 1024 * 1024;
/** A window starts at 1/`initialDivisor` of its maximum, and never shrinks below 1/`minimumDivisor`. */
const initialDivisor = 8;
const minimumDivisor = 32;
/** The queueing delay that bulk work may cause before its window shrinks. */
const delayMsMax = 100;
/** An idle window starts over after this time, because the next load may be of another kind. */
const idleMs = 1_000;
const waitingMax = 10_000;
/** The replica's limit on pending operations suffices for writes up to this size. */
const tinyBytes = 1024;

/**
 * A congestion window in front of the replica. Peer streams, the acceptor and the event loop serve work in order of
 * arrival, so bulk work must queue here, where it delays no lease renewal or health check. As in TCP, the window grows
 * while that adds no delay, so that a distant quorum does not limit throughput.
 */
export class BulkWindow {
  readonly #clock: Clock;
  readonly #bytesMax: number;
  readonly #budget: ByteBudget;
  #bytes: number;
  #running = 0;
  #finishedAt = 0;
  /** The estimated duration of a task without queueing. */
  #fastestMs = Number.POSITIVE_INFINITY;

  constructor(clock: Clock, bytesMax: number, waitingBytesMax?: number) {
    this.#clock = clock;
    this.#bytesMax = bytesMax;
    this.#bytes = bytesMax / initialDivisor;
    this.#budget = new ByteBudget(clock, { bytesMax: this.#bytes, waitingMax, waitingBytesMax });
  }

  /**
   * Runs a task when the window has room for it. Rejects with OVERLOADED after half of the time until the deadline,
   * because a task that starts later would add load and then time out with an unknown outcome.
   */
  run<Result>(bytes: number, deadline: number, task: () => Promise<Result>): Promise<Result> {
    const now = this.#clock.now();
    if (this.#running === 0 && now - this.#finishedAt > idleMs) {
      this.#fastestMs = Number.POSITIVE_INFINITY;
      this.#resize(this.#bytesMax / initialDivisor);
    }
    const admission = this.#budget.take(bytes, (now + deadline) / 2);
    if (admission === undefined) return this.#start(bytes, task, false);
    return admission.then(() => this.#start(bytes, task, true), throwOverloaded);
  }

  #start<Result>(bytes: number, task: () => Promise<Result>, hasWaited: boolean): Promise<Result> {
    const startedAt = this.#clock.now();
    // The smallest window causes no queueing, so its tasks show whether the quorum has become slower.
    const isSmallest = this.#bytes <= this.#bytesMax / minimumDivisor;
    const finish = (hasSucceeded: boolean): void => {
      this.#running--;
      this.#finishedAt = this.#clock.now();
      const tookMs = this.#finishedAt - startedAt;
      // A failure may not have reached the other members.
      if (hasSucceeded) this.#fastestMs = isSmallest ? tookMs : Math.min(this.#fastestMs, tookMs);
      if (tookMs > this.#fastestMs + delayMsMax) this.#resize(this.#bytes - bytes);
      else if (hasSucceeded && hasWaited) this.#resize(this.#bytes + bytes);
      this.#budget.give(bytes);
    };
    this.#running++;
    try {
      const result = task();
      result.then(
        () => finish(true),
        () => finish(false),
      );
      return result;
    } catch (error) {
      finish(false);
      throw error;
    }
  }

  #resize(bytes: number): void {
    this.#bytes = Math.max(this.#bytesMax / minimumDivisor, Math.min(this.#bytesMax, bytes));
    this.#budget.resize(this.#bytes);
  }
}

interface BulkCall {
  readonly deadline: number;
  isClosed(): boolean;
}

/** The windows of a node. Each kind of bulk work has its own, so that it does not queue behind another kind. */
export class BulkWindows {
  /** Each page counts with its maximum size, which most pages do not reach. */
  readonly pages: BulkWindow;
  /** The memory of running requests apart from large values. Any requests can be bulk work by their number. */
  readonly requests: ByteBudget;
  /** The same for requests that name a state machine, which may be slow (R30). */
  readonly machineRequests: ByteBudget;
  readonly #smallWrites: BulkWindow;
  readonly #largeWrites: BulkWindow;
  /** Writes that run state machine code, which may be slow and must not delay other keys (R30). */
  readonly #transitions: BulkWindow;

  /** `queuedBytesMax` limits the queues of writes, of which no other budget counts the small ones. */
  constructor(clock: Clock, queuedBytesMax: number = Number.POSITIVE_INFINITY) {
    // A write in progress has several copies of its value.
    const smallBytesMax = Math.max(2 * mebibyte, Math.min(8 * mebibyte, queuedBytesMax / 4));
    const requestLimits = {
      bytesMax: queuedBytesMax,
      waitingMax,
      waitingBytesMax: queuedBytesMax,
      subject: "running requests",
    };
    this.requests = new ByteBudget(clock, requestLimits);
    this.machineRequests = new ByteBudget(clock, requestLimits);
    this.pages = new BulkWindow(clock, 32 * mebibyte);
    // Together these fit into the default send queue of a peer, which drops frames when it is full.
    this.#smallWrites = new BulkWindow(clock, smallBytesMax, queuedBytesMax);
    this.#largeWrites = new BulkWindow(clock, 16 * mebibyte);
    this.#transitions = new BulkWindow(clock, 4 * mebibyte, queuedBytesMax);
  }

  /** Runs a write of this size; see {@link BulkWindow.run}. The task must not call this method again. */
  write<Result>(bytes: number, call: BulkCall, task: () => Promise<Result>, runsCode = false): Promise<Result> {
    if (bytes <= tinyBytes) return task();
    const window = runsCode ? this.#transitions : bytes <= smallBytes ? this.#smallWrites : this.#largeWrites;
    return window.run(bytes, call.deadline, () => (call.isClosed() ? Promise.reject(deadlineExceededError()) : task()));
  }
}

function throwOverloaded(): never {
  throw new ServiceError("OVERLOADED", "too many large writes or lists are queued; retry, or send fewer concurrently");
}
