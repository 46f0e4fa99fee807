import type { Clock } from "@quorate/replica";
import { ServiceError } from "./error.ts";

/** Values up to this size are not counted, because the accounting would cost more than it saves. */
export const smallBytes: number = 16 * 1024;

const chargeMsMax = 1_000;

/** The fraction by which priority requests may exceed the budget. */
export const reserveShare: number = 1 / 8;

interface Waiter {
  readonly bytes: number;
  readonly admit: () => void;
}

interface Limits {
  readonly bytesMax: number;
  readonly waitingMax: number;
  /** The total size of the waiting requests, if they are in memory already. Default: unlimited. */
  readonly waitingBytesMax?: number | undefined;
  /** What the budget is for, in errors. Default: "large values". */
  readonly subject?: string | undefined;
}

/** Bounds the bytes that requests hold in memory. Requests over the limit wait in FIFO order. */
export class ByteBudget {
  #bytesMax: number;
  readonly #waitingMax: number;
  readonly #waitingBytesMax: number;
  readonly #subject: string;
  readonly #clock: Clock;
  readonly #waiting = new Set<Waiter>();
  #bytes = 0;
  #waitingBytes = 0;
  #isScheduled = false;

  constructor(clock: Clock, limits: Limits) {
    this.#clock = clock;
    this.#subject = limits.subject ?? "large values";
    this.#bytesMax = limits.bytesMax;
    this.#waitingMax = limits.waitingMax;
    this.#waitingBytesMax = limits.waitingBytesMax ?? Number.POSITIVE_INFINITY;
  }

  get usage(): { readonly bytes: number; readonly bytesMax: number } {
    return { bytes: this.#bytes, bytesMax: this.#bytesMax };
  }

  get hasWaiters(): boolean {
    return this.#waiting.size > 0;
  }

  /**
   * Reserves bytes, which must be returned with {@link give}. Returns undefined if they are available now. Otherwise
   * waits, and rejects with OVERLOADED at the deadline. A request larger than the whole budget runs alone. A priority
   * request waits only if the reserve is exhausted too. One with an infinite deadline is never rejected.
   */
  take(bytes: number, deadline: number, hasPriority = false): Promise<void> | undefined {
    if (this.tryTake(bytes, hasPriority)) return undefined;
    if (deadline === Number.POSITIVE_INFINITY) return new Promise((admit) => void this.#waiting.add({ bytes, admit }));
    if (this.#waiting.size >= this.#waitingMax || this.#waitingBytes >= this.#waitingBytesMax)
      return Promise.reject(this.#overloadedError());
    this.#waitingBytes += bytes;
    return new Promise((resolve, reject) => {
      const waiter = {
        bytes,
        admit: () => {
          this.#waitingBytes -= bytes;
          cancel();
          resolve();
        },
      };
      const cancel = this.#clock.after(Math.max(0, deadline - this.#clock.now()), () => {
        this.#waiting.delete(waiter);
        this.#waitingBytes -= bytes;
        reject(this.#overloadedError());
        // Later waiters may need fewer bytes.
        this.#scheduleAdmission();
      });
      this.#waiting.add(waiter);
    });
  }

  /** Like {@link take}, but returns false instead of waiting. */
  tryTake(bytes: number, hasPriority = false): boolean {
    const fitsReserve = hasPriority && this.#bytes + bytes <= (1 + reserveShare) * this.#bytesMax;
    const isAvailable = fitsReserve || (this.#waiting.size === 0 && this.#fits(bytes));
    if (isAvailable) this.#bytes += bytes;
    return isAvailable;
  }

  /**
   * Accounts for bytes that are already in memory, until the returned function is called. They count for at most
   * `chargeMsMax`, so that a client that does not read its response cannot block others.
   */
  lend(bytes: number): () => void {
    this.#bytes += bytes;
    let isCharged = true;
    const release = (): void => {
      cancel();
      if (isCharged) this.give(bytes);
      isCharged = false;
    };
    const cancel = this.#clock.after(chargeMsMax, release);
    return release;
  }

  give(bytes: number): void {
    this.#bytes -= bytes;
    this.#scheduleAdmission();
  }

  /** Changes the limit. The bytes already taken may exceed it. */
  resize(bytesMax: number): void {
    this.#bytesMax = bytesMax;
    this.#scheduleAdmission();
  }

  #fits(bytes: number): boolean {
    return this.#bytes <= 0 || this.#bytes + bytes <= this.#bytesMax;
  }

  /**
   * Admits waiting requests on the next tick, because bytes that one stage of a request releases are often counted
   * again by the next.
   */
  #scheduleAdmission(): void {
    if (this.#isScheduled || this.#waiting.size === 0) return;
    this.#isScheduled = true;
    this.#clock.defer(() => {
      this.#isScheduled = false;
      for (const waiter of this.#waiting) {
        if (!this.#fits(waiter.bytes)) return;
        this.#waiting.delete(waiter);
        this.#bytes += waiter.bytes;
        waiter.admit();
      }
    });
  }

  #overloadedError(): ServiceError {
    const detail = `the node's memory budget for ${this.#subject} is exhausted; retry, or send fewer concurrently`;
    return new ServiceError("OVERLOADED", detail, { limit: String(this.#bytesMax) });
  }
}
