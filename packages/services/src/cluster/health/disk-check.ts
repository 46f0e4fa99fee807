import { waitAmong } from "@quorate/primitives";
import { type Replica, defaultReplicaLimits } from "@quorate/replica";
import type { BaseContext } from "../../store/base/context.ts";

/** Shorter than a client's default timeout, which leaves it time to use another node. */
const stalledMs = 3_000;
/** A background check adds no write to a disk that has completed one within this time. */
const idleMs = 2_000;

/** A disk that cannot complete a durable write in time, and the duration of its slowest recent sync. */
export interface DiskFault {
  readonly kind: "slow" | "stalled";
  readonly ms: number;
}

/**
 * Judges the local disk. A Paxos phase waits for two syncs, the one in progress and its own, so the disk is slow if two
 * in a row exceed the timeout of a phase.
 */
export class DiskCheck {
  readonly #clock: BaseContext["clock"];
  readonly #phaseMs: number;
  /** Not a shared promise, which would retain every caller for as long as the disk hangs. */
  readonly #waiters = new Set<() => void>();
  #startedAt: number | undefined;
  #previousMs = 0;
  #lastMs = 0;

  constructor({ clock, requestTimeoutMs }: Pick<BaseContext, "clock" | "requestTimeoutMs">) {
    this.#clock = clock;
    this.#phaseMs = Math.min(defaultReplicaLimits.roundMs, requestTimeoutMs / 4);
  }

  /** The fault as of the latest check, including one in progress. */
  get fault(): DiskFault | undefined {
    const pendingMs = this.#pendingMs;
    if (pendingMs >= stalledMs) return { kind: "stalled", ms: pendingMs };
    const otherMs = Math.max(this.#previousMs, pendingMs);
    return this.#lastMs + otherMs < this.#phaseMs ? undefined : { kind: "slow", ms: Math.max(this.#lastMs, otherMs) };
  }

  /** Updates `fault`, with a write only if the disk is idle. */
  async update(replica: Replica): Promise<void> {
    await this.#probe(replica, idleMs, this.#phaseMs);
  }

  /** Updates `fault` with a new write, and with a second one if a recent sync was slow. */
  async verify(replica: Replica): Promise<void> {
    await this.#probe(replica, 0, this.#phaseMs);
    if (2 * Math.max(this.#previousMs, this.#lastMs) < this.#phaseMs) return;
    await this.#probe(replica, 0, this.#phaseMs - this.#lastMs);
  }

  /** Resolves when a new write is durable, or the disk counts as stalled. */
  async waitForWrite(replica: Replica): Promise<void> {
    await this.#probe(replica, 0, stalledMs);
  }

  /** Starts a probe unless one is in progress. Resolves when it has ended, or has lasted for `limitMs`. */
  async #probe(replica: Replica, ageMsMax: number, limitMs: number): Promise<void> {
    if (this.#startedAt === undefined) {
      this.#startedAt = this.#clock.now();
      void replica.internal.probeDisk(ageMsMax).then((durations) => this.#finish(durations));
    }
    // A timer can fire slightly early, and the disk would then pass.
    for (const startedAt = this.#startedAt; this.#startedAt === startedAt && this.#pendingMs < limitMs;) {
      await waitAmong<void>(this.#clock, Math.ceil(limitMs - this.#pendingMs), this.#waiters);
    }
  }

  get #pendingMs(): number {
    return this.#startedAt === undefined ? 0 : Math.round(this.#clock.now() - this.#startedAt);
  }

  #finish(durations: readonly [number, number]): void {
    [this.#previousMs, this.#lastMs] = durations;
    this.#startedAt = undefined;
    for (const wake of this.#waiters) wake();
  }
}
