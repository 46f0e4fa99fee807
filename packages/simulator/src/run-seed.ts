import { isAbort } from "@quorate/membership";
import { checkOptions } from "@quorate/primitives";
import type { Outcome } from "@quorate/replica";
import { swapAddresses } from "./address-swaps.ts";
import { Administrator } from "./administrator.ts";
import { BackupChecker } from "./backup-checker.ts";
import { Bank } from "./bank.ts";
import { bootstrapCluster, bootstrapMsMax } from "./bootstrap.ts";
import { type ActorOptions, actorOptionsFor, createRun } from "./cluster.ts";
import { Contention } from "./contention.ts";
import { FailoverDrill } from "./failover-drill.ts";
import { Isolation } from "./isolation.ts";
import { LargeTransactions } from "./large-transactions.ts";
import { checkKeyHistory, checkAgainstModel } from "./watching/history-check.ts";
import { checkLiveness } from "./liveness.ts";
import { bootstrapWithMistakes } from "./mistyped-bootstrap.ts";
import { restartAsOldCluster, startsOutdated } from "./old-cluster.ts";
import { runPhase } from "./phase.ts";
import { validatePlan } from "./plan-with.ts";
import {
  type Plan,
  distantNodesOf,
  generatePlan,
  addContentionConditions,
  addExtremeConditions,
  addRaiseConditions,
  addTransactionConditions,
  addTransferConditions,
  withWitness,
} from "./plan.ts";
import { streamOf } from "./random.ts";
import { foundSecondCluster } from "./second-cluster.ts";
import type { Situation } from "./watching/situations.ts";
import { WatchChecker } from "./watch-checker.ts";
import { FaultInjector } from "./fault-injector.ts";
import type { TraceEvent } from "./trace.ts";
import { TransferDrill } from "./transfer-drill.ts";
import type { Settle } from "./world/virtual-time.ts";
import type { Violation } from "./watching/invariant-monitor.ts";
import { Workload } from "./workload.ts";
import { bankModel } from "./watching/bank-model.ts";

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

/** The time limit for pending work to finish after fault injection stops. */
const recoveryMsMax = 30_000;

/**
 * Generates the plan for a seed. Seeds that end in 4 or 9 use a witness. Throws a TypeError unless the seed is an integer
 * in [0, 2^53).
 */
export function planOfSeed(seed: number): Plan {
  const stream = streamOf(seed);
  // 14,000 bytes hold one watch of a few keys, and 28,000 bytes hold two.
  const watchBytes = stream.fork("tight watch memory").pick([0, 0, 0, 0, 14_000, 28_000]);
  const near = { ...votersOnlyPlanOf(seed), watchBytes, addressMistakes: stream.fork("addresses").chance(0.2) };
  const distant = distantNodesOf(seed);
  // Only transactions leave the records that a conditional accept must check (M16).
  const plan =
    distant && stream.fork("distant transfers").chance(0.5)
      ? { ...near, ...distant, transfers: 60 }
      : { ...near, ...distant };
  const layout = seed % 5 === 4 ? withWitness(plan, stream.fork("witness")) : plan;
  const extreme = addExtremeConditions(layout, stream.fork("extremes"));
  const mixed = addTransactionConditions(extreme, stream.fork("transactions"));
  // The odd distant seeds are spent on conditional accepts.
  const current =
    distant && seed % 2 === 1 ? { ...mixed, upgrades: 0, locks: 0 } : addRaiseConditions(mixed, stream.fork("raise"));
  const contended = addContentionConditions(current, stream.fork("contention"));
  const secondCluster = stream.fork("second cluster").chance(0.1);
  return addTransferConditions({ ...contended, secondCluster }, stream.fork("transfer"));
}

/**
 * Generates the plan for a seed without a witness, long isolations, a slow network, power cuts, faults of single
 * messages, transactions at the size limit or a contention phase.
 */
export function votersOnlyPlanOf(seed: number): Plan {
  if (!Number.isSafeInteger(seed) || seed < 0) {
    throw new TypeError(`seed must be an integer from 0 to ${Number.MAX_SAFE_INTEGER}, got ${String(seed)}`);
  }
  return generatePlan(seed, streamOf(seed).fork("plan"));
}

/**
 * Simulates one seed, from cluster bootstrap until all pending work has finished, and checks the invariants. Violations
 * are returned in the result, not thrown. Rejects with a TypeError if the seed is invalid, or if the plan is
 * incomplete, out of range or belongs to another seed.
 */
export async function runSeed(seed: number, options: RunOptions = {}): Promise<SeedResult> {
  checkOptions(options, { plan: true, traceEvents: true, settle: true });
  const generated = planOfSeed(seed);
  return new SeedRun(options.plan === undefined ? generated : validatePlan(generated, options.plan), options).execute();
}

class SeedRun {
  readonly #options: ActorOptions;
  readonly #workload: Workload;
  readonly #bank: Bank;
  readonly #backupChecker: BackupChecker;
  readonly #administrators: readonly Administrator[];
  readonly #watchCheckers: readonly WatchChecker[];
  readonly #faultInjector: FaultInjector;
  readonly #isolation: Isolation;
  readonly #large: LargeTransactions;
  readonly #drill: FailoverDrill;
  readonly #keepsTrace: boolean;
  #timeline: string | undefined;

  constructor(plan: Plan, { traceEvents = 0, settle }: RunOptions) {
    this.#keepsTrace = traceEvents > 0;
    const run = createRun(plan, streamOf(plan.seed).fork(`run ${plan.variant}`), { settle, traceEvents });
    this.#options = run;
    const workload = new Workload(actorOptionsFor(run, "clients"));
    this.#workload = workload;
    this.#bank = new Bank(actorOptionsFor(run, "bank"));
    this.#backupChecker = new BackupChecker({ ...actorOptionsFor(run, "archivist"), workload, bank: this.#bank });
    this.#administrators = Array.from(
      { length: plan.administrators },
      (_, index) => new Administrator(actorOptionsFor(run, `administrator ${index}`)),
    );
    // A run with several watches of all keys also has a watch of one key, which starts differently (R22).
    const watchedKeys = Array.from<string | undefined>({ length: plan.watches });
    if (plan.watches > 1) watchedKeys.push(workload.keys[0]);
    this.#watchCheckers = watchedKeys.map(
      (key, index) => new WatchChecker({ ...actorOptionsFor(run, `spectator ${index}`), workload, key }),
    );
    const asked = () => this.#administrators.flatMap((each) => each.requestedTargets);
    this.#faultInjector = new FaultInjector({ ...actorOptionsFor(run, "storm"), asked });
    this.#isolation = new Isolation(actorOptionsFor(run, "isolation"));
    this.#large = new LargeTransactions(actorOptionsFor(run, "large transactions"));
    this.#drill = new FailoverDrill({ ...actorOptionsFor(run, "drill"), workload });
  }

  async execute(): Promise<SeedResult> {
    const options = this.#options;
    const { calmAtMs, drills, contention, timeScale } = options.plan;
    const limitMs = recoveryMsMax * timeScale;
    const { addressMistakes, secondCluster } = options.plan;
    const isDone =
      (await runPhase(options, "birth", bootstrapMsMax * timeScale, () => this.#runBootstrap())) &&
      (await runPhase(options, "safety", calmAtMs + 2 * limitMs, () => this.#runFaultPhase())) &&
      (drills === 0 || (await runPhase(options, "drill", (drills + 2) * limitMs, () => this.#runDrills()))) &&
      (!contention || (await runPhase(options, "contention", 2 * limitMs, () => this.#runContention()))) &&
      (!this.#hasTransfer || (await runPhase(options, "transfer", 2 * limitMs, () => this.#runTransfer()))) &&
      (!addressMistakes || (await runPhase(options, "addresses", 3 * limitMs, () => this.#runAddressSwaps()))) &&
      (!secondCluster ||
        (await runPhase(options, "second cluster", limitMs, () =>
          foundSecondCluster(actorOptionsFor(options, "second cluster")),
        )));
    if (isDone) this.#checkHistories();
    return this.#buildResult();
  }

  async #runBootstrap(): Promise<void> {
    const { plan, cluster } = this.#options;
    const old = { ...actorOptionsFor(this.#options, "old cluster"), workload: this.#workload, bank: this.#bank };
    const hasList = plan.birth === "form-with";
    // Otherwise the raise competes with the commit of the initial member list.
    cluster.isRaiseHeld = startsOutdated(plan) && (!hasList || old.stream.chance(0.6));
    const bootstrap = plan.addressMistakes && hasList ? bootstrapWithMistakes : bootstrapCluster;
    await bootstrap(actorOptionsFor(this.#options, "birth"));
    if (cluster.isRaiseHeld) await restartAsOldCluster(old);
  }

  /**
   * Runs all actors under fault injection, then stops the faults. Pending work must then finish within a time limit.
   */
  async #runFaultPhase(): Promise<void> {
    const { plan, time, trace, watch } = this.#options;
    this.#faultInjector.start();
    this.#isolation.start();
    for (const checker of this.#watchCheckers) void checker.run();
    let isOver = false;
    const pending = [
      this.#workload.run(),
      this.#bank.run(),
      this.#large.run(),
      this.#backupChecker.run(() => isOver),
      ...this.#administrators.map((each) => each.run(() => isOver)),
    ];
    const done = Promise.all(pending);
    await Promise.race([done, time.sleep(plan.calmAtMs)]);
    isOver = true;
    this.#faultInjector.stop();
    if (plan.isolation) await this.#isolation.stop();
    trace.note("calm", "storm", 0, () => "fault injection stopped");
    const limitMs = recoveryMsMax * plan.timeScale;
    const cancelTimeout = time.after(limitMs, () => {
      const waiting = `${this.#workload.inFlight + this.#bank.inFlight} operations are pending, ${this.#workload.remaining} have not started`;
      watch.reportViolation("everything pending ends", "liveness", `${limitMs} ms after the last fault: ${waiting}`);
    });
    await done;
    await this.#checkLiveness();
    cancelTimeout();
  }

  async #runDrills(): Promise<void> {
    if (await this.#drill.run()) await this.#checkLiveness();
  }

  async #runContention(): Promise<void> {
    const contention = new Contention({ ...actorOptionsFor(this.#options, "contention"), bank: this.#bank });
    if (await contention.run()) await this.#checkLiveness();
  }

  /** The limits of a transfer assume the timeouts of a server, and no member that is lost. */
  get #hasTransfer(): boolean {
    const { transfer, bytesPerMs, roundMs, changes, witness } = this.#options.plan;
    return transfer !== "none" && bytesPerMs > 0 && roundMs >= 1_000 && changes === 0 && !witness;
  }

  async #runTransfer(): Promise<void> {
    await new TransferDrill(actorOptionsFor(this.#options, "transfer")).run();
    await this.#checkLiveness();
  }

  async #runAddressSwaps(): Promise<void> {
    await swapAddresses(actorOptionsFor(this.#options, "addresses"));
    await this.#checkLiveness();
  }

  #checkLiveness(): Promise<void> {
    const clients = { workload: this.#workload, bank: this.#bank, large: this.#large };
    return checkLiveness({ ...this.#options, ...clients, watchCheckers: this.#watchCheckers });
  }

  #checkHistories(): void {
    const { watch } = this.#options;
    const ofKeys = checkKeyHistory(this.#workload.history);
    const failure = ofKeys ?? checkAgainstModel(bankModel(this.#bank.size), this.#bank.history);
    if (failure === undefined) {
      const backupProblem = this.#backupChecker.check();
      if (backupProblem !== undefined)
        watch.reportViolation("a cut has every cause of its effects", "R25", backupProblem);
      return;
    }
    if (this.#keepsTrace) this.#timeline = failure.timeline?.();
    if (ofKeys !== undefined)
      watch.reportViolation("every history is linearizable", "R8, R15, R16, R17", failure.detail);
    else watch.reportViolation("transactions are strictly serializable", "R23", failure.detail);
  }

  #buildResult(): SeedResult {
    const { plan, time, trace, watch } = this.#options;
    const { links } = watch.witness;
    const abortFlags = [...links.values()].flatMap(({ configuration }) => {
      const before = links.get(configuration.epoch - 1)?.configuration;
      return configuration.kind === "stable" && before?.kind === "joint" ? [isAbort(before, configuration)] : [];
    });
    const aborted = abortFlags.filter((isAborted) => isAborted).length;
    return {
      seed: plan.seed,
      plan,
      violation: watch.violation,
      hash: trace.hash,
      virtualMs: time.nowMs,
      events: time.events,
      operations: this.#workload.counts,
      faults: Object.fromEntries(watch.faults),
      reconfigurations: { completed: abortFlags.length - aborted, aborted },
      situations: [...watch.situations],
      trace: trace.events,
      timeline: this.#timeline,
    };
  }
}
