import type { Lease } from "../store/records.ts";
import type { Countdown } from "./countdown-exchange.ts";
import type { Replica } from "./replica.ts";

/** The interval of {@link LeaseExpiry.check}. */
export const expiryIntervalMs = 250;
/** A longer time between two successful checks is an outage, which counts as only one interval toward a TTL. */
const outageMsMin = 1_500;
/** How long holders and their gateways get to reconnect after an outage. */
const graceMs = 3_000;
/** The other gateways wait this long for the writer to expire a lease. */
const standbyMs = 500;
const expiriesPerCheck = 1_000;
/** The fraction of a TTL for which this gateway relies on a renewal, because other gateways' clocks may run faster. */
const safeTtlFraction = 7 / 8;

/** Counts down the leases, each from when this gateway first saw its last renewal, and proposes their expiry (E5). */
export class LeaseExpiry {
  readonly #replica: Replica;
  readonly #countdowns = new Map<bigint, { readonly renewedAt: number; readonly endsAt: number }>();
  /** When this gateway received the last grant or renewal of each lease that it has acknowledged. */
  readonly #acknowledgedAt = new Map<bigint, number>();
  /** The clock of the countdowns, which stops during outages. */
  #availableMs = 0;
  #checkedAt = performance.now();
  #graceEndsAt = 0;
  #hasWriteFailed = false;
  readonly #askPeers: () => readonly Promise<readonly Countdown[]>[];
  #aligned: Promise<unknown> | undefined;
  #alignedAt = 0;

  constructor(replica: Replica, askPeers: () => readonly Promise<readonly Countdown[]>[]) {
    this.#replica = replica;
    this.#askPeers = askPeers;
  }

  get countdowns(): readonly Countdown[] {
    return [...this.#countdowns].map(([id, { renewedAt, endsAt }]) => ({
      id,
      renewedAt,
      remainingMs: Math.ceil(endsAt - this.#availableMs),
    }));
  }

  /** After a start or an outage, adopts the countdowns of gateways that have kept counting. Call it after a read. */
  async align(): Promise<void> {
    const now = performance.now();
    if (this.#aligned === undefined || now - Math.max(this.#checkedAt, this.#alignedAt) >= outageMsMin) {
      this.#alignedAt = now;
      this.#aligned = Promise.all(this.#askPeers().map(async (response) => this.#adopt(await response)));
    }
    await this.#aligned;
  }

  #adopt(countdowns: readonly Countdown[]): void {
    // The next check also counts the time before this response, which must not shorten the lease.
    const uncountedMs = performance.now() - this.#checkedAt;
    const nowMs =
      this.#availableMs + (uncountedMs < outageMsMin ? Math.max(uncountedMs, expiryIntervalMs) : expiryIntervalMs);
    for (const { id, renewedAt, remainingMs } of countdowns) {
      const own = this.#countdowns.get(id);
      const isKnown = own?.renewedAt === renewedAt && own.endsAt <= nowMs + remainingMs;
      if (isKnown || this.#replica.store.leases.get(id)?.renewedAt !== renewedAt) continue;
      this.#countdowns.set(id, { renewedAt, endsAt: nowMs + remainingMs });
    }
  }

  /** The remaining time as of the last check. */
  remainingMs({ id, ttl, renewedAt }: Lease): number {
    const countdown = this.#countdowns.get(id);
    return countdown?.renewedAt === renewedAt ? countdown.endsAt - this.#availableMs : ttl * 1_000;
  }

  /** Notes whether a write fails. A cluster with full disks still serves reads, but logs no renewal. */
  observe<Result>(write: Promise<Result>): Promise<Result> {
    write.catch(() => (this.#hasWriteFailed = true));
    return write;
  }

  noteAcknowledged(id: bigint, receivedAt: number): void {
    this.#acknowledgedAt.set(id, Math.max(receivedAt, this.#acknowledgedAt.get(id) ?? receivedAt));
  }

  /** Whether no gateway can have found the lease due yet. */
  isSurelyLive({ id, ttl }: Lease): boolean {
    const sinceMs = performance.now() - (this.#acknowledgedAt.get(id) ?? Number.NEGATIVE_INFINITY);
    return sinceMs < safeTtlFraction * ttl * 1_000;
  }

  async check(): Promise<void> {
    const replica = this.#replica;
    if (replica.store.isFrozen) return;
    await this.#confirmAvailability();
    void this.align();
    this.#advance();
    // The grace period only adds a delay. If it suspended expiry, frequent outages would keep every lease alive.
    const isInGrace = this.#checkedAt < this.#graceEndsAt;
    const delayMs = (replica.status.isWriter ? 0 : standbyMs) + (isInGrace ? graceMs : 0);
    const due: Lease[] = [];
    for (const [id, { endsAt }] of this.#countdowns) {
      const lease = endsAt + delayMs <= this.#availableMs ? replica.store.leases.get(id) : undefined;
      if (lease !== undefined) due.push(lease);
    }
    // The permit may have been replaced during an outage, and the wait for a new one counts from when it is first seen.
    const mayBeNew = !replica.expiryPermit.isKnown || (isInGrace && this.#countdowns.size > 0);
    if (due.length > 0 || mayBeNew) await this.observe(this.#expire(due));
  }

  /** The permit is read after the leases were found due, so it shows every renewal that bypassed the log in time. */
  async #expire(due: readonly Lease[]): Promise<void> {
    const [replica, askedAtMs] = [this.#replica, performance.now()];
    await replica.expiryPermit.refresh(() => replica.sync().then(() => replica.store.leases.values()));
    const allowed = due.filter((lease) => replica.expiryPermit.allows(lease, askedAtMs)).slice(0, expiriesPerCheck);
    await Promise.all(allowed.map(({ id, renewedAt }) => replica.write({ leaseExpire: { id, renewedAt } })));
  }

  async #confirmAvailability(): Promise<void> {
    const replica = this.#replica;
    if (this.#hasWriteFailed || replica.areDisksFull) {
      // No lease has this id.
      await replica.write({ leaseRenew: { id: 0n } });
      this.#hasWriteFailed = false;
    } else if (performance.now() - replica.status.contactAt > expiryIntervalMs) await replica.confirmContact();
  }

  #advance(): void {
    const now = performance.now();
    const wasAvailable = now - this.#checkedAt < outageMsMin;
    this.#availableMs += wasAvailable ? now - this.#checkedAt : expiryIntervalMs;
    if (!wasAvailable) this.#graceEndsAt = now + graceMs;
    this.#checkedAt = now;
    const [countdowns, { leases }] = [this.#countdowns, this.#replica.store];
    for (const { id, ttl, renewedAt } of leases.values()) {
      if (countdowns.get(id)?.renewedAt === renewedAt) continue;
      countdowns.set(id, { renewedAt, endsAt: this.#availableMs + ttl * 1_000 });
    }
    if (countdowns.size > leases.size) for (const id of countdowns.keys()) if (!leases.has(id)) countdowns.delete(id);
    const acknowledged = this.#acknowledgedAt;
    for (const id of acknowledged.keys()) if (!leases.has(id)) acknowledged.delete(id);
  }
}
