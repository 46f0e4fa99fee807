import type { AcceptNotification } from "../api/frame.ts";

type Batches = Pick<AcceptNotification, "after" | "upTo" | "number">;

/** A notification that is missing for this long is considered lost rather than reordered. */
const reorderWindowMs = 200;

/** The maximum number of notifications buffered after a gap. Beyond it, the missing ones are considered lost. */
const bufferedMax = 64;

/** Detects gaps in the sequence of durable batches that one store's notifications cover (R22). */
export class GapDetector {
  readonly #nextRun: () => number;
  #upTo: number | undefined;
  #number = 0;
  #run: number;
  /** The notifications received after a gap. */
  #buffered: Batches[] = [];
  #gapSinceMs = 0;

  /** `nextRun` returns a unique id for each gap-free run of notifications. */
  constructor(nextRun: () => number) {
    this.#nextRun = nextRun;
    this.#run = nextRun();
  }

  /** The number of the latest subscription request acknowledged without a gap, or 0 if there is none. */
  get number(): number {
    return this.#number;
  }

  /** The id of the current gap-free run. It changes whenever a notification is lost. */
  get run(): number {
    return this.#run;
  }

  /** The last batch that has been reported, unless the notification of an earlier one is missing. */
  get completeUpTo(): number | undefined {
    return this.#buffered.length === 0 ? this.#upTo : undefined;
  }

  /** Processes a notification. Returns true if `number` or `run` changed. */
  receive(notification: Batches, nowMs: number): boolean {
    const [number, run] = [this.#number, this.#run];
    // Newer batches under an outdated subscription may omit keys of the current range.
    if (notification.number < number && notification.upTo > (this.#upTo ?? 0)) this.restart();
    if (this.#upTo === undefined || notification.after <= this.#upTo) {
      this.#extend(notification);
      this.#applyContiguous();
    } else {
      if (this.#buffered.length === 0) this.#gapSinceMs = nowMs;
      this.#buffered.push(notification);
      if (this.#buffered.length > bufferedMax) this.#skipGap();
    }
    return this.#number !== number || this.#run !== run;
  }

  /** Skips a gap that has been open for too long. Returns true if there was one. */
  expireGap(nowMs: number): boolean {
    if (this.#buffered.length === 0 || nowMs - this.#gapSinceMs < reorderWindowMs) return false;
    this.#skipGap();
    return true;
  }

  /** Starts a new gap-free run of notifications. Returns false if the current run is empty. */
  restart(): boolean {
    if (this.#upTo === undefined) return false;
    this.#upTo = undefined;
    this.#number = 0;
    this.#run = this.#nextRun();
    this.#buffered = [];
    return true;
  }

  #extend({ upTo, number }: Batches): void {
    this.#upTo = Math.max(this.#upTo ?? 0, upTo);
    this.#number = Math.max(this.#number, number);
  }

  /** Applies the buffered notifications that are now contiguous. */
  #applyContiguous(): void {
    for (let next = this.#takeContiguous(); next !== undefined; next = this.#takeContiguous()) this.#extend(next);
  }

  #takeContiguous(): Batches | undefined {
    const index = this.#buffered.findIndex(({ after }) => after <= (this.#upTo ?? 0));
    return index < 0 ? undefined : this.#buffered.splice(index, 1)[0];
  }

  /** Gives up on the missing notifications, and starts a new gap-free run after the last gap. */
  #skipGap(): void {
    const last = this.#buffered.reduce((a, b) => (a.upTo > b.upTo ? a : b));
    this.restart();
    this.#extend(last);
  }
}
