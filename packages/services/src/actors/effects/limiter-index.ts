import type { EffectLimit } from "@quorate/machine";
import { MultiMap } from "@quorate/primitives";
import type { Clock, Current } from "@quorate/replica";
import { workerKeyOf } from "../transitions/tag.ts";
import { type Limiter, freePermits, needsPermit, nextExpiry, parseLimiter } from "./limiter.ts";

interface Entry extends Limiter {
  /** When this node learned the content, on its monotonic clock. */
  readonly seenAtMs: number;
}

/** An exhausted limiter is read again after this long, which finds missed writes and the permits of lost workers. */
const recheckMsMin = 1_000;
/** With many awaited limiters the interval grows, so that a node makes at most 100 such reads per second. */
const recheckMsPerLimiter = 10;

const absent: Entry = { permits: [], starts: [], seenAtMs: Number.POSITIVE_INFINITY };

/** The limiters in the local store. It is only a hint for when to request a permit (R36). */
export class LimiterIndex {
  readonly #clock: Clock;
  readonly #time: () => number;
  readonly #onChange: (register: string) => void;
  readonly #entries = new Map<string, Entry>();
  /** The limiters by the holders of their permits; see {@link heldBy}. */
  readonly #byHolder = new MultiMap<string, string>();
  /** The number of permits that this node's polls are requesting from each limiter. */
  readonly #reserved = new Map<string, number>();
  #createsAtMs: number = Number.NEGATIVE_INFINITY;

  /** `time` returns the cluster time. `onChange` is called when the result of {@link opensAtMs} may have changed. */
  constructor(clock: Clock, time: () => number, onChange: (register: string) => void) {
    this.#clock = clock;
    this.#time = time;
    this.#onChange = onChange;
  }

  get size(): number {
    return this.#entries.size;
  }

  /** What the due effects with this limiter, or without one, wait for: `limit` if other attempts are using it. */
  waitsFor(register: string | undefined): "worker" | "limit" {
    const { permits, starts } = this.get(register ?? "");
    return permits.length + starts.length > 0 ? "limit" : "worker";
  }

  /** Postpones the effects whose limiter does not exist yet, because there is no memory for it. */
  postponeCreation(): void {
    this.#createsAtMs = this.#clock.now() + recheckMsMin;
  }

  get(register: string): Limiter {
    return this.#entries.get(register) ?? absent;
  }

  /** Records a write of the local store, or the result of a read. */
  stored(register: string, current: Current | undefined): void {
    for (const holder of this.#holdersOf(register)) this.#byHolder.delete(holder, register);
    if (current === undefined) this.#entries.delete(register);
    else this.#entries.set(register, { ...parseLimiter(current), seenAtMs: this.#clock.now() });
    for (const holder of this.#holdersOf(register)) this.#byHolder.add(holder, register);
    this.#onChange(register);
  }

  /** The limiters with a permit of this holder: the key of a worker's lease, or the claim of a worker without one. */
  heldBy(holder: string): readonly string[] {
    return [...this.#byHolder.get(holder)];
  }

  /** Makes the limiters with a permit of this worker due for a check, because its lease has ended. */
  workerLost(worker: string): void {
    for (const register of this.heldBy(worker)) {
      this.#entries.set(register, { ...this.get(register), seenAtMs: Number.NEGATIVE_INFINITY });
      this.#onChange(register);
    }
  }

  /** Counts permits that a poll is about to request, or with a negative count, that it has finished requesting. */
  reserve(register: string, count: number): void {
    const total = (this.#reserved.get(register) ?? 0) + count;
    if (total === 0) this.#reserved.delete(register);
    else this.#reserved.set(register, total);
    this.#onChange(register);
  }

  /** When a poll should next request a permit, on the monotonic clock. Effects wait for `awaitedCount` limiters. */
  opensAtMs(register: string, limit: EffectLimit, awaitedCount: number): number {
    const [entry, time] = [this.#entries.get(register) ?? absent, this.#time()];
    const reserved = this.#reserved.get(register) ?? 0;
    if (!needsPermit(limit)) return Number.NEGATIVE_INFINITY;
    if (freePermits(entry, limit, time) > reserved)
      return entry === absent ? this.#createsAtMs : Number.NEGATIVE_INFINITY;
    if (reserved > 0) return Number.POSITIVE_INFINITY;
    const recheckMs = Math.max(recheckMsMin, recheckMsPerLimiter * awaitedCount);
    return Math.min(this.#clock.now() + nextExpiry(entry, time) - time, entry.seenAtMs + recheckMs);
  }

  #holdersOf(register: string): ReadonlySet<string> {
    return new Set(this.get(register).permits.map(({ claim }) => workerKeyOf(claim) ?? claim));
  }
}
