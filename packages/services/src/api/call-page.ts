import type { Wait } from "@quorate/primitives";
import type { Clock } from "@quorate/replica";
import type { Ending, Permit } from "../store/admission/lane.ts";

/**
 * Calls that start together, and share a permit and a timeout. A single call is a page of one. Each call ends by itself
 * and returns its share of the permit, so one that is slow keeps no memory of the others (R89).
 */
export class CallPage<Call> {
  /** The deadline of the first call. No other has an earlier one. */
  readonly deadline: number;
  /** Pending until the last call has ended. */
  wait: Wait | undefined;
  permit: Permit | undefined;
  /** Whether the first call has been admitted. */
  isRunning = false;
  /** Undefined for a call that has ended. It has room for one, because the first push would allocate many. */
  readonly calls: (Call | undefined)[] = [undefined];
  #ended = 0;
  /** The shares of the calls that have finished in this tick. */
  #finished: { requests: number; bytes: number } | undefined;

  constructor(deadline: number) {
    this.deadline = deadline;
  }

  /** Ends the call at a position, whose share of the permit is `bytes`. */
  end(at: number, bytes: number, ending: Ending | undefined, clock: Pick<Clock, "defer">): void {
    this.calls[at] = undefined;
    if (++this.#ended === this.calls.length) {
      this.wait?.cancel();
      return this.permit?.release(ending);
    }
    if (ending !== "finished") return this.permit?.releasePart(1, bytes, ending);
    // The others nearly always follow in the same tick.
    const finished = this.#finished ?? this.#releaseAfterTick(clock);
    finished.requests++;
    finished.bytes += bytes;
  }

  #releaseAfterTick(clock: Pick<Clock, "defer">): { requests: number; bytes: number } {
    const finished = { requests: 0, bytes: 0 };
    clock.defer(() => {
      this.#finished = undefined;
      this.permit?.releasePart(finished.requests, finished.bytes, "finished");
    });
    return (this.#finished = finished);
  }
}
