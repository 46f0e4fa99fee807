import { isAbort } from "@quorate/membership";
import type { Outcome } from "@quorate/replica";
import { Administrator } from "./administrator.ts";
import { Archivist } from "./archivist.ts";
import { Bank } from "./bank.ts";
import { born } from "./bootstrap.ts";
import { type ActorOptions, Cluster } from "./cluster.ts";
import { Drill } from "./drill.ts";
import { Isolation } from "./isolation.ts";
import { LargeTransactions } from "./large-transactions.ts";
import { judge, judgeBank } from "./watching/judge.ts";
import { finish } from "./liveness.ts";
import { runPhase } from "./phase.ts";
import { checkedPlan } from "./plan-with.ts";
import { type Plan, type WholePlan, planOf, withExtremes, withWitness } from "./plan.ts";
import { streamOf } from "./random.ts";
import type { Situation } from "./watching/sometimes.ts";
import { Spectator } from "./spectator.ts";
import { Storm } from "./storm.ts";
import { Trace, type TraceEvent } from "./trace.ts";
import { type Settle, VirtualTime, settlePromises } from "./world/virtual-time.ts";
import { type Violation, Watch } from "./watching/watch.ts";
import { Workload } from "./workload.ts";

/** The result of simulating one seed. Plain, serializable data. */
export interface SeedResult {
  readonly seed: number;
  readonly plan: Plan;
  /** The first invariant violation, or undefined if the run passed. */
  readonly violation: Violation | undefined;
  /** Hash of the trace. The same seed and plan always produce the same hash. */
  readonly hash: string;
  readonly virtualMs: number;
  readonly events: number;
  readonly operations: Readonly<Record<Outcome, number>>;
  readonly faults: Readonly<Record<string, number>>;
  readonly reconfigurations: { readonly completed: number; readonly aborted: number };
  readonly situations: readonly Situation[];
  /** The most recent trace events. Empty unless `RunOptions.traceEvents` is set. */
  readonly trace: readonly TraceEvent[];
  /** An HTML timeline of a non-linearizable history. Present only if `RunOptions.traceEvents` is set. */
  readonly timeline: string | undefined;
}

export interface RunOptions {
  /** A plan to run instead of the one generated from the seed. */
  readonly plan?: Plan;
  /** The minimum number of recent trace events to keep in the result. Default: 0. */
  readonly traceEvents?: number;
  readonly settle?: Settle;
}

/** Time limits for pending work to finish after fault injection stops, and for the cluster to bootstrap. */
const calmMsMax = 30_000;
export const birthMsMax = 30_000;

/**
 * Generates the plan for a seed. Seeds that end in 4 or 9 use a witness. Throws a TypeError unless the seed is an integer
 * in [0, 2^53).
 */
export function planOfSeed(seed: number): WholePlan {
  const plan = votersOnlyPlanOf(seed);
  const stream = streamOf(seed);
  return withExtremes(seed % 5 === 4 ? withWitness(plan, stream.fork("witness")) : plan, stream.fork("extremes"));
}

/** Generates the plan for a seed, without a witness and without the extremes of {@link withExtremes}. */
export function votersOnlyPlanOf(seed: number): WholePlan {
  if (!Number.isSafeInteger(seed) || seed < 0) {
    throw new TypeError(`seed must be an integer from 0 to ${Number.MAX_SAFE_INTEGER}, got ${String(seed)}`);
  }
  return planOf(seed, streamOf(seed).fork("plan"));
}

/**
 * Simulates one seed, from cluster bootstrap until all pending work has finished, and checks the invariants. Violations
 * are returned in the result, not thrown. Rejects with a TypeError if the seed is invalid, or if the plan is
 * incomplete, out of range or belongs to another seed.
 */
export async function runSeed(seed: number, options: RunOptions = {}): Promise<SeedResult> {
  const drawn = planOfSeed(seed);
  return new Run(options.plan === undefined ? drawn : checkedPlan(drawn, options.plan), options).play();
}

class Run {
  readonly #plan: WholePlan;
  readonly #time: VirtualTime;
  readonly #trace: Trace;
  readonly #watch: Watch;
  readonly #cluster: Cluster;
  readonly #workload: Workload;
  readonly #bank: Bank;
  readonly #archivist: Archivist;
  readonly #administrators: readonly Administrator[];
  readonly #spectators: readonly Spectator[];
  readonly #storm: Storm;
  readonly #isolation: Isolation;
  readonly #large: LargeTransactions;
  readonly #drill: Drill;
  readonly #birth: ActorOptions;
  readonly #isShown: boolean;
  #timeline: string | undefined;

  constructor(plan: WholePlan, { traceEvents = 0, settle = settlePromises }: RunOptions) {
    this.#plan = plan;
    this.#isShown = traceEvents > 0;
    const stream = streamOf(plan.seed).fork(`run ${plan.variant}`);
    const time = new VirtualTime(settle);
    const now = () => time.nowMs;
    const trace = new Trace(now, traceEvents);
    const watch = new Watch(trace, now, plan.retainedLinks);
    const shared = { plan, time, trace, watch };
    const cluster = new Cluster({ ...shared, stream: stream.fork("cluster"), carry: undefined });
    this.#time = time;
    this.#trace = trace;
    this.#watch = watch;
    this.#cluster = cluster;
    this.#workload = new Workload({ ...shared, cluster, stream: stream.fork("clients") });
    this.#bank = new Bank({ ...shared, cluster, stream: stream.fork("bank") });
    const clients = { workload: this.#workload, bank: this.#bank };
    this.#archivist = new Archivist({ ...shared, ...clients, cluster, stream: stream.fork("archivist") });
    this.#administrators = Array.from({ length: plan.administrators }, (_, index) => {
      const name = `administrator ${index}`;
      return new Administrator({ ...shared, cluster, name, stream: stream.fork(name) });
    });
    this.#spectators = Array.from({ length: plan.watches }, (_, index) => {
      const name = `spectator ${index}`;
      return new Spectator({ ...shared, cluster, name, workload: this.#workload, stream: stream.fork(name) });
    });
    const asked = () => this.#administrators.flatMap((each) => each.asked);
    this.#birth = { ...shared, cluster, stream: stream.fork("birth") };
    this.#storm = new Storm({ ...shared, cluster, asked, stream: stream.fork("storm") });
    this.#isolation = new Isolation({ ...shared, cluster, stream: stream.fork("isolation") });
    this.#large = new LargeTransactions({ ...shared, cluster, stream: stream.fork("large transactions") });
    this.#drill = new Drill({ ...shared, cluster, workload: this.#workload, stream: stream.fork("drill") });
  }

  async play(): Promise<SeedResult> {
    const phases = { time: this.#time, watch: this.#watch };
    const { calmAtMs, drills, timeScale } = this.#plan;
    const isBorn = await runPhase(phases, "birth", birthMsMax * timeScale, () => born(this.#birth));
    if (isBorn) {
      const limitMs = calmMsMax * timeScale;
      const isDone =
        (await runPhase(phases, "safety", calmAtMs + 2 * limitMs, () => this.#safety())) &&
        (drills === 0 || (await runPhase(phases, "drill", (drills + 2) * limitMs, () => this.#drills())));
      if (isDone) this.#check();
    }
    return this.#result();
  }

  /**
   * Runs all actors under fault injection, then stops the faults. Pending work must then finish within a time limit.
   */
  async #safety(): Promise<void> {
    const { watch, time } = { watch: this.#watch, time: this.#time };
    this.#storm.start();
    this.#isolation.start();
    for (const spectator of this.#spectators) void spectator.run();
    let isOver = false;
    const pending = [
      this.#workload.run(),
      this.#bank.run(),
      this.#large.run(),
      this.#archivist.run(() => isOver),
      ...this.#administrators.map((each) => each.run(() => isOver)),
    ];
    const done = Promise.all(pending);
    const stormEnd = new Promise<void>((resolve) => {
      time.after(this.#plan.calmAtMs, resolve);
    });
    await Promise.race([done, stormEnd]);
    isOver = true;
    this.#storm.stop();
    if (this.#plan.isolation) await this.#isolation.stop();
    this.#trace.note("calm", "storm", 0, () => "fault injection stopped");
    const limitMs = calmMsMax * this.#plan.timeScale;
    const late = time.after(limitMs, () => {
      const waiting = `${this.#workload.waiting + this.#bank.waiting} operations are pending, ${this.#workload.left} have not started`;
      watch.accuse("everything pending ends", "liveness", `${limitMs} ms after the last fault: ${waiting}`);
    });
    await done;
    await this.#finish();
    late();
  }

  async #drills(): Promise<void> {
    if (await this.#drill.run()) await this.#finish();
  }

  #finish(): Promise<void> {
    const actors = { workload: this.#workload, bank: this.#bank, large: this.#large, spectators: this.#spectators };
    return finish({ plan: this.#plan, cluster: this.#cluster, ...actors, time: this.#time, watch: this.#watch });
  }

  #check(): void {
    const ofKeys = judge(this.#workload.history);
    const judgement = ofKeys ?? judgeBank(this.#bank.size, this.#bank.history);
    if (judgement === undefined) {
      const torn = this.#archivist.check();
      if (torn !== undefined) this.#watch.accuse("a cut has every cause of its effects", "R25", torn);
      return;
    }
    if (this.#isShown) this.#timeline = judgement.timeline?.();
    if (ofKeys !== undefined) {
      this.#watch.accuse("every history is linearizable", "R8, R15, R16, R17", judgement.detail);
    } else this.#watch.accuse("transactions are strictly serializable", "R23", judgement.detail);
  }

  #result(): SeedResult {
    const { links } = this.#watch.witness;
    const left = [...links.values()].flatMap(({ configuration }) => {
      const before = links.get(configuration.epoch - 1)?.configuration;
      return configuration.kind === "stable" && before?.kind === "joint" ? [isAbort(before, configuration)] : [];
    });
    const aborted = left.filter((isAborted) => isAborted).length;
    return {
      seed: this.#plan.seed,
      plan: this.#plan,
      violation: this.#watch.violation,
      hash: this.#trace.hash,
      virtualMs: this.#time.nowMs,
      events: this.#time.events,
      operations: this.#workload.counts,
      faults: Object.fromEntries(this.#watch.faults),
      reconfigurations: { completed: left.length - aborted, aborted },
      situations: [...this.#watch.situations],
      trace: this.#trace.events,
      timeline: this.#timeline,
    };
  }
}
