import { BoundedMap } from "@quorate/primitives";
import { type OperationError, notAppliedError } from "../api/error.ts";
import type { Clock } from "../api/ports.ts";

/** The memory of a watched range, and what evicting it would cost. */
export interface RangeUsage {
  readonly bytes: number;
  /**
   * A `starting` range has delivered nothing yet, and an `idle` one has no watchers. A `bloated` one consists mostly of
   * deleted keys, so it is smaller once its watches have resumed.
   */
  readonly state: "starting" | "serving" | "bloated" | "idle";
}

export interface WatchBudgetOptions {
  readonly clock: Pick<Clock, "now">;
  readonly bytesMax: () => number;
  /** The memory that belongs to no single range. */
  readonly sharedBytes: () => number;
  /** Fails the watches of a range and drops it. */
  readonly evict: (name: string, error: OperationError) => void;
}

/** New watches may fill this share of the budget. The rest lets the established ones grow. */
const admissionShare = 0.9;

/** Clients retry rejected watches. For this long, a range is scanned again only if it would get `retryFactor` times the memory. */
const rejectionMs = 30_000;
const retryFactor = 1.25;
const rejectionsMax = 1_000;

/** Keeps the watched ranges of a node within a memory limit, by rejecting new watches and evicting ranges (R22). */
export class WatchBudget {
  readonly #options: WatchBudgetOptions;
  readonly #ranges = new Map<string, RangeUsage>();
  /** The idle and bloated ranges, oldest first. */
  readonly #reclaimable = new Set<string>();
  readonly #rejections = new BoundedMap<string, { readonly bytes: number; readonly untilMs: number }>(rejectionsMax);
  #rangeBytes = 0;
  #rejectingUntilMs = Number.NEGATIVE_INFINITY;
  #reclaimableBytes = 0;

  constructor(options: WatchBudgetOptions) {
    this.#options = options;
  }

  /** The memory that cannot be reclaimed, the limit for new watches, and whether one was rejected recently. */
  get usage(): { readonly bytes: number; readonly bytesMax: number; readonly isRejecting: boolean } {
    const isRejecting = this.#options.clock.now() < this.#rejectingUntilMs;
    return { bytes: this.#bytes - this.#reclaimableBytes, bytesMax: this.#admissionBytesMax, isRejecting };
  }

  /** Makes room for a new watch of a range, or throws OVERLOADED. */
  admit(name: string, bytes: number): void {
    const rejection = this.#rejections.get(name);
    const expected = rejection !== undefined && this.#options.clock.now() < rejection.untilMs ? rejection.bytes : 0;
    const othersMax = this.#admissionBytesMax - Math.max(bytes, retryFactor * expected);
    if (this.#bytes - this.#reclaimableBytes > othersMax) throw this.#recordRejection();
    this.#rejections.delete(name);
    this.#reclaimDownTo(othersMax);
  }

  /** Records the usage of a range. If it has grown beyond the limit, this or another range is evicted. */
  update(name: string, usage: RangeUsage): void {
    const before = this.#ranges.get(name);
    if (before?.bytes === usage.bytes && before.state === usage.state) return;
    this.#subtract(name);
    this.#ranges.set(name, usage);
    this.#rangeBytes += usage.bytes;
    if (usage.state === "idle" || usage.state === "bloated") {
      this.#reclaimable.add(name);
      this.#reclaimableBytes += usage.bytes;
    }
    if (usage.bytes <= (before?.bytes ?? 0)) return;
    if (usage.state !== "starting") this.enforce();
    else if (!this.#reclaimDownTo(this.#admissionBytesMax)) this.#reject(name, usage);
  }

  remove(name: string): void {
    this.#subtract(name);
    this.#ranges.delete(name);
  }

  /** Evicts ranges until the rest fit: reclaimable ones first, and then the largest. */
  enforce(): void {
    const bytesMax = this.#options.bytesMax();
    if (this.#reclaimDownTo(bytesMax)) return;
    for (const [name, usage] of [...this.#ranges].toSorted(([, a], [, b]) => b.bytes - a.bytes)) {
      if (this.#bytes <= bytesMax) return;
      this.#reject(name, usage);
    }
  }

  get #bytes(): number {
    return this.#rangeBytes + this.#options.sharedBytes();
  }

  get #admissionBytesMax(): number {
    return Math.floor(admissionShare * this.#options.bytesMax());
  }

  #subtract(name: string): void {
    const bytes = this.#ranges.get(name)?.bytes ?? 0;
    this.#rangeBytes -= bytes;
    if (this.#reclaimable.delete(name)) this.#reclaimableBytes -= bytes;
  }

  /** Evicts reclaimable ranges while the usage exceeds `bytesMax`. Returns whether it fits. */
  #reclaimDownTo(bytesMax: number): boolean {
    for (const name of this.#reclaimable) {
      if (this.#bytes <= bytesMax) break;
      this.remove(name);
      this.#options.evict(name, notAppliedError("OVERLOADED", "the watch was ended to free memory; resume it"));
    }
    return this.#bytes <= bytesMax;
  }

  #reject(name: string, { bytes }: RangeUsage): void {
    this.#rejections.set(name, { bytes, untilMs: this.#options.clock.now() + rejectionMs });
    this.remove(name);
    this.#options.evict(name, this.#recordRejection());
  }

  #recordRejection(): OperationError {
    this.#rejectingUntilMs = this.#options.clock.now() + rejectionMs;
    const limit = String(this.#admissionBytesMax);
    const problem = `the watch does not fit into the ${limit} bytes of memory that this node has for all watches`;
    const advice = "watch a narrower prefix, close other watches, or give the node more memory";
    return notAppliedError("OVERLOADED", `${problem}; ${advice}`, { limit });
  }
}
