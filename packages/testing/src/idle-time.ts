import { leasePrefix } from "@quorate/services/internal";
import type { TestNode } from "./node.ts";
import { dueTimes } from "./pending-work.ts";
import type { Timeline } from "./timeline.ts";

/** How often the cluster is checked for idleness, and so the least time that it runs between two skips. */
const checkMs = 1_000;
/** The cluster is idle after this long without activity. */
const quietMs = 2_000;
/**
 * The idle threshold while work is overdue. It is longer, because such work may be waiting for a takeover or a
 * reconnect.
 */
const overdueQuietMs = 10_000;

export interface IdleHost {
  readonly time: Timeline;
  /** The maximum latency of a message. */
  readonly latencyMs: number;
  readonly nodes: readonly TestNode[];
  /** Whether time runs at full speed, and no client call or handler is in progress. */
  readonly maySkip: () => boolean;
  /** The IDs of the leases that clients renew; undefined if a client with a lease cannot renew it. */
  readonly renewedLeases: () => readonly string[] | undefined;
}

/**
 * Skips the periods in which nodes and clients would only exchange health checks, heartbeats and lease renewals. A skip
 * ends when the next alarm, effect, TTL or sleep is due, so these still happen on time and in order.
 */
export class IdleTime {
  readonly #host: IdleHost;
  #activeAtMs = 0;

  constructor(host: IdleHost) {
    this.#host = host;
    host.time.after(checkMs, () => this.#skipIfIdle());
  }

  /** The time since the last activity. */
  get quietMs(): number {
    return this.#host.time.elapsedMs - this.#activeAtMs;
  }

  /** How long the cluster will remain idle; 0 if it is not idle. A shorter sleep would cut the next skip short. */
  get remainingMs(): number {
    if (this.quietMs < quietMs || !this.#host.maySkip()) return 0;
    // Work that has just become due is about to run.
    const ms = this.#skippableMs(this.#renewedRegisters(), (overdueMs) => Math.min(overdueMs, this.quietMs));
    return Number.isFinite(ms) ? Math.floor(ms) : 0;
  }

  /** Records a write, a client call or a fault. */
  recordActivity(): void {
    this.#activeAtMs = this.#host.time.elapsedMs;
  }

  /**
   * Skips ahead if the cluster is idle. `events` is the event count at the previous check; any event since may be a
   * request in flight, which a skip would time out.
   */
  #skipIfIdle(events = 0): void {
    const { time, maySkip, latencyMs } = this.#host;
    const scheduleCheck = (delayMs: number): void => {
      const seen = time.events;
      time.after(delayMs, () => this.#skipIfIdle(seen));
    };
    if (this.quietMs < quietMs || !maySkip()) return scheduleCheck(checkMs);
    if (time.events !== events + 1) return scheduleCheck(0);
    if ((time.nextAtMs ?? Number.POSITIVE_INFINITY) <= time.nowMs + latencyMs) return scheduleCheck(latencyMs + 1);
    this.#skipIdlePeriod();
    scheduleCheck(checkMs);
  }

  #renewedRegisters(): readonly string[] | undefined {
    return this.#host.renewedLeases()?.map((id) => leasePrefix + id);
  }

  #skippableMs(renewedRegisters: readonly string[] | undefined, retryMs: (overdueMs: number) => number): number {
    if (renewedRegisters === undefined) return 0;
    let skipMs = this.#host.time.untilUnownedMs;
    for (const leftMs of this.#timesUntilDue(new Set(renewedRegisters))) {
      // Work that cannot proceed, such as an effect without a worker, is retried at doubling intervals.
      if (leftMs <= 0 && this.quietMs < overdueQuietMs) return 0;
      skipMs = Math.min(skipMs, leftMs > 0 ? leftMs : retryMs(-leftMs));
    }
    return skipMs;
  }

  #skipIdlePeriod(): void {
    const { time, nodes } = this.#host;
    const renewedRegisters = this.#renewedRegisters();
    const skipMs = this.#skippableMs(renewedRegisters, () => this.quietMs);
    if (renewedRegisters === undefined || skipMs < checkMs || !Number.isFinite(skipMs)) return;
    time.skip(Math.floor(skipMs) - 1);
    for (const { services, leases } of nodes.flatMap(({ running }) => running ?? [])) {
      // Restart the TTL of each renewed lease, as the skipped renewals would have done.
      for (const register of renewedRegisters) {
        services.leaseExpiry.stored(register, undefined);
        services.leaseExpiry.stored(register, leases.get(register));
      }
    }
  }

  *#timesUntilDue(renewedRegisters: ReadonlySet<string>): Generator<number> {
    const { time, nodes } = this.#host;
    for (const node of nodes) {
      if (node.running === undefined) continue;
      for (const atMs of dueTimes(node, time.wallMs)) yield atMs - time.wallMs;
      yield* node.running.services.ttlExpiry.nextLeftMs();
      for (const [register, { atMs, ttlMs }] of node.running.services.leaseExpiry.ages.entries()) {
        if (!renewedRegisters.has(register)) yield atMs + ttlMs - time.elapsedMs;
      }
    }
  }
}
