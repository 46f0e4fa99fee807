import { membersOf } from "@quorate/membership";
import type { Clock, Delays, ReplicaStatus, SlowOperation } from "@quorate/replica";
import type { Logger } from "../base/log.ts";
import { RecentSteps, isStepOfOperation } from "./steps.ts";

/** After a slow operation is logged, further ones are only counted for this long. */
const quietMs = 60_000;

/** A protocol step is recorded if it takes at least the slow-operation threshold divided by this number. */
const stepShare = 10;
/** The maximum number of keys whose protocol steps are recorded. */
const keysMax = 1_000;
const syncsMax = 16;
/** The maximum length of a key in a log line. */
const keyMax = 100;

/** Excludes the node's internal reads, such as readiness probes. */
const clientKeyPattern = /^(kv|machine|time)\//;
const ownName = "this node";

/** A local fsync and its end time. */
interface Sync {
  readonly tookMs: number;
  readonly endedAtMs: number;
}

/** The latency breakdown of one operation, in milliseconds. Negligible parts are omitted. */
export interface SlowFacts {
  readonly key: string;
  readonly tookMs: number;
  /** Time queued behind earlier operations on the key, and between steps. */
  readonly waitingMs: number;
  readonly prepareMs?: number;
  readonly acceptMs?: number;
  readonly readMs?: number;
  readonly forwardMs?: number;
  readonly machineMs?: number;
  readonly transactionMs?: number;
  /** The member whose response completed the longest step. */
  readonly last?: string;
  /** The members that had not responded when the longest protocol step completed. */
  readonly silent?: readonly string[];
  /** The longest local fsync during the operation. */
  readonly syncMs?: number;
}

/**
 * Logs slow operations with a latency breakdown. The first is logged immediately, and those of the next minute as one
 * summary, so that a slow cluster does not flood its log.
 */
export class SlowLog {
  /** The hooks to pass to the replica. */
  readonly delays: Delays;
  readonly #clock: Pick<Clock, "now">;
  readonly #log: Logger;
  readonly #status: () => ReplicaStatus | undefined;
  readonly #steps: RecentSteps;
  readonly #syncs: Sync[] = [];
  readonly #operations: MinuteSummary<SlowFacts>;
  readonly #disk: MinuteSummary<{ readonly tookMs: number }>;

  constructor(options: {
    readonly slowMs: number;
    readonly clock: Pick<Clock, "now">;
    readonly log: Logger;
    readonly status: () => ReplicaStatus | undefined;
  }) {
    const { slowMs, clock, log, status } = options;
    this.#clock = clock;
    this.#log = log;
    this.#status = status;
    this.#steps = new RecentSteps(keysMax, () => clock.now());
    this.delays = {
      operationMs: slowMs,
      onOperation: (operation) => this.#onOperationEnded(operation),
      stepMs: slowMs / stepShare,
      onStep: (step) => this.#steps.add(step),
    };
    const describeCount = (count: number): string =>
      `${count} more took over ${slowMs} ms in the last minute; the slowest:`;
    this.#operations = new MinuteSummary((facts, count) => {
      this.#log.warn(
        facts,
        `slow operation: ${count === 0 ? "" : `${describeCount(count)} `}${describeLatency(facts)}`,
      );
    });
    this.#disk = new MinuteSummary(({ tookMs }, count) => {
      const ms = Math.round(tookMs);
      this.#log.warn({ syncMs: ms }, `slow disk: ${count === 0 ? "an fsync took" : describeCount(count)} ${ms} ms`);
    });
  }

  /** Records a local fsync. */
  recordSync(tookMs: number): void {
    if (tookMs < this.delays.stepMs) return;
    if (this.#syncs.push({ tookMs, endedAtMs: this.#clock.now() }) > syncsMax) this.#syncs.shift();
    if (tookMs >= this.delays.operationMs) this.#disk.add(tookMs, () => ({ tookMs }));
  }

  #onOperationEnded({ key, tookMs }: SlowOperation): void {
    if (clientKeyPattern.test(key)) this.#operations.add(tookMs, () => this.#latencyBreakdownOf(key, tookMs));
  }

  #latencyBreakdownOf(key: string, tookMs: number): SlowFacts {
    const now = this.#clock.now();
    const overlapsOperation = ({ endedAtMs }: Pick<Sync, "endedAtMs">): boolean => endedAtMs > now - tookMs;
    const steps = this.#steps.forKey(key).filter(overlapsOperation);
    const own = steps.filter((step) => isStepOfOperation(step, now - tookMs));
    const parts: Record<string, number> = {};
    for (const step of own) parts[`${step.step}Ms`] = (parts[`${step.step}Ms`] ?? 0) + Math.round(step.tookMs);
    const known = Object.values(parts).reduce((sum, part) => sum + part, 0);
    const longest = steps.toSorted((a, b) => b.tookMs - a.tookMs)[0];
    const syncs = this.#syncs.filter(overlapsOperation).map((sync) => Math.round(sync.tookMs));
    const names = createNameResolver(this.#status());
    const silent = longest?.silent?.map(names) ?? [];
    return {
      key: key.length > keyMax ? `${key.slice(0, keyMax).toWellFormed()}…` : key,
      tookMs: Math.round(tookMs),
      waitingMs: Math.max(0, Math.round(tookMs) - known),
      ...parts,
      ...(longest?.last !== undefined && { last: names(longest.last) }),
      ...(silent.length > 0 && { silent }),
      ...(syncs.length > 0 && { syncMs: Math.max(...syncs) }),
    };
  }
}

/** Maps store ids to member names, where they are known. */
export function createNameResolver(
  status: ReplicaStatus | undefined,
  own: string = ownName,
): (store: string) => string {
  const { configuration, store: self } = status ?? {};
  const members = configuration === undefined ? [] : membersOf(configuration);
  return (store) => (store === self ? own : (members.find((member) => member.store === store)?.node ?? store));
}

/** Reports the first event immediately, then the count and the slowest of the events in each following minute. */
class MinuteSummary<Entry> {
  readonly #report: (entry: Entry, count: number) => void;
  #isQuiet = false;
  #count = 0;
  #slowest: Entry | undefined;
  #slowestMs = 0;

  constructor(report: (entry: Entry, count: number) => void) {
    this.#report = report;
  }

  /**
   * Calls `buildEntry` only for an event that may be reported, so that logging adds little load when everything is
   * slow.
   */
  add(tookMs: number, buildEntry: () => Entry): void {
    if (!this.#isQuiet) {
      this.#report(buildEntry(), 0);
      return this.#startQuietPeriod();
    }
    this.#count++;
    if (tookMs <= this.#slowestMs) return;
    this.#slowestMs = tookMs;
    this.#slowest = buildEntry();
  }

  #startQuietPeriod(): void {
    this.#isQuiet = true;
    // The timer must not keep the process alive.
    setTimeout(() => this.#reportSummary(), quietMs).unref();
  }

  #reportSummary(): void {
    this.#isQuiet = false;
    const [slowest, count] = [this.#slowest, this.#count];
    this.#slowest = undefined;
    this.#slowestMs = 0;
    this.#count = 0;
    if (slowest === undefined) return;
    this.#report(slowest, count);
    this.#startQuietPeriod();
  }
}

const parts = [
  ["waitingMs", "queued"],
  ["prepareMs", "in prepare"],
  ["acceptMs", "in accept"],
  ["readMs", "reading"],
  ["forwardMs", "forwarded to another node"],
  ["machineMs", "in machine code"],
  ["transactionMs", "blocked by a transaction"],
] as const satisfies readonly (readonly [keyof SlowFacts, string])[];

function describeLatency(facts: SlowFacts): string {
  const spent = parts
    .map(([part, label]) => ({ ms: facts[part] ?? 0, words: label }))
    .filter(({ ms }) => ms > 0)
    .toSorted((a, b) => b.ms - a.ms)
    .map(({ ms, words: label }) => `${ms} ms ${label}`);
  const { key, tookMs, last, silent, syncMs } = facts;
  const isAlone = last === ownName && silent !== undefined;
  const who = last === undefined || isAlone ? "" : `; ${last} responded last`;
  const missing = silent === undefined ? "" : `; no response yet from ${silent.join(", ")}`;
  const disk = syncMs === undefined ? "" : `; a local fsync took ${syncMs} ms`;
  return `${JSON.stringify(key)} took ${tookMs} ms: ${spent.join(", ")}${who}${missing}${disk}`;
}
