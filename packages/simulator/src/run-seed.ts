import { isAbort } from "@quorate/membership";
import { checkOptions } from "@quorate/primitives";
import type { Outcome } from "@quorate/replica";
import { swapAddresses } from "./address-swaps.ts";
import { Administrator } from "./administrator.ts";
import { BackupChecker } from "./backup-checker.ts";
import { Bank, type ClientOptions, accounts } from "./bank.ts";
import { bootstrapCluster, bootstrapMsMax } from "./bootstrap.ts";
import { actorOptionsFor, createRun } from "./cluster.ts";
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
  readonly #options: ClientOptions;
  readonly #backupChecker: BackupChecker;
  readonly #administrators: readonly Administrator[];
  readonly #watchCheckers: readonly WatchChecker[];
  readonly #faultInjector: FaultInjector;
  readonly #isolation: Isolation;
  readonly #large: LargeTransactions;
  readonly #keepsTrace: boolean;
  #timeline: string | undefined;

  constructor(plan: Plan, { traceEvents = 0, settle }: RunOptions) {
    this.#keepsTrace = traceEvents > 0;
    const run = createRun(plan, streamOf(plan.seed).fork(`run ${plan.variant}`), { settle, traceEvents });
    const workload = new Workload(actorOptionsFor(run, "clients"));
    this.#options = { ...run, workload, bank: new Bank(actorOptionsFor(run, "bank")) };
    this.#backupChecker = new BackupChecker(this.#optionsFor("archivist"));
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
  }

  async execute(): Promise<SeedResult> {
    const { calmAtMs, drills, contention, addressMistakes, secondCluster, timeScale } = this.#options.plan;
    const limitMs = recoveryMsMax * timeScale;
    const run = (name: string, msMax: number, script: (options: ClientOptions) => Promise<void>) =>
      runPhase(this.#options, name, msMax, () => script(this.#optionsFor(name)));
    // A phase that resolves with false has not touched the cluster.
    const runAndCheck = (name: string, msMax: number, script: (options: ClientOptions) => Promise<unknown>) =>
      run(name, msMax, async (options) => {
        if ((await script(options)) !== false) await this.#checkLiveness();
      });
    const isDone =
      (await run("birth", bootstrapMsMax * timeScale, (options) => this.#runBootstrap(options))) &&
      (await run("safety", calmAtMs + 2 * limitMs, () => this.#runFaultPhase())) &&
      (drills === 0 || (await runAndCheck("drill", (drills + 2) * limitMs, (own) => new FailoverDrill(own).run()))) &&
      (!contention || (await runAndCheck("contention", 2 * limitMs, (own) => new Contention(own).run()))) &&
      (!this.#hasTransfer || (await runAndCheck("transfer", 2 * limitMs, (own) => new TransferDrill(own).run()))) &&
      (!addressMistakes || (await runAndCheck("addresses", 3 * limitMs, swapAddresses))) &&
      (!secondCluster || (await run("second cluster", limitMs, foundSecondCluster)));
    if (isDone) this.#checkHistories();
    return this.#buildResult();
  }

  #optionsFor(name: string): ClientOptions {
    return { ...this.#options, ...actorOptionsFor(this.#options, name) };
  }

  async #runBootstrap(options: ClientOptions): Promise<void> {
    const { plan, cluster } = options;
    const old = this.#optionsFor("old cluster");
    const hasList = plan.birth === "form-with";
    // Otherwise the raise competes with the commit of the initial member list.
    cluster.isRaiseHeld = startsOutdated(plan) && (!hasList || old.stream.chance(0.6));
    const bootstrap = plan.addressMistakes && hasList ? bootstrapWithMistakes : bootstrapCluster;
    await bootstrap(options);
    if (cluster.isRaiseHeld) await restartAsOldCluster(old);
  }

  /**
   * Runs all actors under fault injection, then stops the faults. Pending work must then finish within a time limit.
   */
  async #runFaultPhase(): Promise<void> {
    const { plan, time, trace, watch, workload, bank } = this.#options;
    this.#faultInjector.start();
    this.#isolation.start();
    for (const checker of this.#watchCheckers) void checker.run();
    let isOver = false;
    const pending = [
      workload.run(),
      bank.run(),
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
      const waiting = `${workload.inFlight + bank.inFlight} operations are pending, ${workload.remaining} have not started`;
      watch.reportViolation("everything pending ends", "liveness", `${limitMs} ms after the last fault: ${waiting}`);
    });
    await done;
    await this.#checkLiveness();
    cancelTimeout();
  }

  /** The limits of a transfer assume the timeouts of a server, and no member that is lost. */
  get #hasTransfer(): boolean {
    const { transfer, bytesPerMs, roundMs, changes, witness } = this.#options.plan;
    return transfer !== "none" && bytesPerMs > 0 && roundMs >= 1_000 && changes === 0 && !witness;
  }

  #checkLiveness(): Promise<void> {
    return checkLiveness({ ...this.#options, large: this.#large, watchCheckers: this.#watchCheckers });
  }

  #checkHistories(): void {
    const { watch, workload, bank } = this.#options;
    const ofKeys = checkKeyHistory(workload.history);
    const failure = ofKeys ?? checkAgainstModel(bankModel(accounts.length), bank.history);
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
    const { plan, time, trace, watch, workload } = this.#options;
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
      operations: workload.counts,
      faults: Object.fromEntries(watch.faults),
      reconfigurations: { completed: abortFlags.length - aborted, aborted },
      situations: [...watch.situations],
      trace: trace.events,
      timeline: this.#timeline,
    };
  }
}
