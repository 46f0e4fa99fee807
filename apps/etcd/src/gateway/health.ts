import { messageOf, withTimeout } from "@quorate/primitives";
import { timers } from "../log/timing.ts";
import { etcdError, isEtcdError } from "../wire/errors.ts";
import { type AlarmMember, AlarmType } from "../wire/messages.ts";
import type { GatewayOptions, HealthCheck } from "./api.ts";
import { QuotaAlarm } from "./quota-alarm.ts";
import type { Replica } from "./replica.ts";

/** The interval of {@link Health.monitor}. */
export const checkIntervalMs = 500;
/** The cluster is unreachable after this many checks without contact. A pause of this process counts as only one. */
const missedChecksMax = 10;
/** Calls that need no quorum stop waiting for one after this many, well within etcdctl's default timeout of 5 s. */
const stalledChecksMin = 3;
/** How long a status waits for the cluster. */
export const statusTimeoutMs = 500;

/** A gateway's health. The probes, the alarm list, the status and the log all report this state. */
export class Health {
  readonly quota: QuotaAlarm;
  readonly #replica: Replica;
  readonly #onAlarm: GatewayOptions["onAlarm"];
  readonly #leaderListeners = new Set<() => void>();
  readonly #stallListeners = new Set<() => void>();
  #contactAt = 0;
  #missedChecks = 0;
  /** The cause of an alarm that was seen since the last `monitor`. */
  #recentCause: string | undefined;
  #reportedCause: string | undefined;

  constructor(replica: Replica, options: GatewayOptions) {
    this.quota = new QuotaAlarm(replica, options);
    this.#replica = replica;
    this.#onAlarm = options.onAlarm;
  }

  get hasLeader(): boolean {
    return this.#missedChecks < missedChecksMax || this.#replica.status.contactAt > this.#contactAt;
  }

  /** Whether reads have stopped completing. Unlike the loss of the leader, this can also be a failover. */
  get isStalled(): boolean {
    return this.#missedChecks >= stalledChecksMin && this.#replica.status.contactAt <= this.#contactAt;
  }

  /** The last known alarms. */
  get alarms(): readonly AlarmMember[] {
    return [...this.#replica.store.alarms, ...this.spaceAlarms];
  }

  /** The alarm that a full namespace or full disks raise, as opposed to those that clients activate. */
  get spaceAlarms(): readonly AlarmMember[] {
    return this.#findAlarmCause() === undefined ? [] : [{ memberId: this.#replica.memberId, alarm: AlarmType.nospace }];
  }

  onLeaderLost(listener: () => void): () => void {
    this.#leaderListeners.add(listener);
    return () => this.#leaderListeners.delete(listener);
  }

  /** Like {@link QuotaAlarm.observe}. The next `monitor` reports the alarm even if it has cleared by then. */
  observe(): boolean {
    if (!this.quota.observe()) return false;
    this.#recentCause = this.#findAlarmCause();
    return true;
  }

  /** Reports changes to the listeners. Call it periodically. */
  monitor(): void {
    const { contactAt } = this.#replica.status;
    this.#missedChecks = contactAt > this.#contactAt ? 0 : this.#missedChecks + 1;
    this.#contactAt = contactAt;
    if (this.#missedChecks === missedChecksMax) for (const listener of this.#leaderListeners) listener();
    if (this.isStalled) for (const listener of this.#stallListeners) listener();
    const cause = this.#findAlarmCause() ?? this.#recentCause;
    this.#recentCause = undefined;
    if (cause !== this.#reportedCause) this.#onAlarm?.(cause);
    this.#reportedCause = cause;
  }

  /** Catches up with the log, for a call that etcd also answers without a quorum (E12). Resolves with whether it has. */
  async syncIfAvailable(): Promise<boolean> {
    const { promise, resolve, reject } = Promise.withResolvers<boolean>();
    const giveUp = (): void => resolve(false);
    this.#stallListeners.add(giveUp);
    // The read starts even during a stall, because the quorum may just have returned.
    this.#replica.sync().then(
      () => resolve(true),
      (error: unknown) => (isEtcdError(error, "timeout") ? giveUp() : reject(error)),
    );
    const isCurrent = await promise.finally(() => this.#stallListeners.delete(giveUp));
    this.#replica.requireComplete();
    return isCurrent;
  }

  /** Brings the alarms up to date. Rejects if the gateway cannot serve a linearizable read. */
  async refresh(): Promise<void> {
    await this.#replica.sync();
    // The periodic refresh of the alarm reports its failures.
    await this.quota.refresh().catch(() => undefined);
    this.#recentCause ??= this.#findAlarmCause();
  }

  /** Resolves with the `reason` of etcd's `/health`, or with undefined if the check passes. */
  async check({ serializable, needsSpace = false, allowsCorrupt = false }: HealthCheck): Promise<string | undefined> {
    const readError = serializable ? undefined : await this.#findReadError();
    const failing = this.alarms.find(({ alarm }) => (alarm === AlarmType.nospace ? needsSpace : !allowsCorrupt));
    if (failing !== undefined) return `ALARM ${nameOf(failing)}`;
    if (readError === undefined) return undefined;
    return this.hasLeader ? `RANGE ERROR:${readError}` : "RAFT NO LEADER";
  }

  /** Resolves with the `errors` of etcd's status, which does not wait for a quorum. */
  async listErrors(): Promise<readonly string[]> {
    const readError = await withTimeout(timers, statusTimeoutMs, this.#findReadError(), () => undefined);
    const alarms = this.alarms.map(
      (each) => `${each.memberId ? `memberID:${each.memberId} ` : ""}alarm:${nameOf(each)} `,
    );
    return readError === undefined ? alarms : [readError, ...alarms];
  }

  async #findReadError(): Promise<string | undefined> {
    return this.hasLeader ? await this.refresh().then(() => undefined, messageOf) : etcdError("noLeader").message;
  }

  #findAlarmCause(): string | undefined {
    if (this.#replica.areDisksFull) return "the disks of the quorate nodes are full; free space on them";
    if (!this.quota.isActive) return undefined;
    return `the namespace has reached its quota of ${this.#replica.quotaBytes} bytes; delete keys and compact, or raise --quota-backend-bytes, whose default depends on the free memory`;
  }
}

function nameOf({ alarm }: AlarmMember): string {
  return alarm === AlarmType.nospace ? "NOSPACE" : "CORRUPT";
}
