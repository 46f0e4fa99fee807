import { OperationError } from "@quorate/replica";
import { Simulation, type TraceEvent, type Violation } from "@quorate/simulator/services";
import { ClientNetwork, drainMicrotasks } from "@quorate/testing/internal";
import { AutopilotScenario } from "./autopilot.ts";
import { ClientProcess, type Context } from "./context.ts";
import { latencyOf, randomReplicaConditions, slowdownFactor } from "./dimensions.ts";
import { isModelRescueSeed, runModelRescue } from "./etcd-rescue.ts";
import { ClientFaults } from "./faults.ts";
import { VirtualGlobals, runInProcess } from "./globals.ts";
import { History } from "./history.ts";
import { absent } from "./model.ts";
import { Nodes, urlOf } from "./nodes.ts";
import { hasOnlyOperator, runOperatorSeed } from "./operator.ts";
import { type Plan, generatePlan } from "./plan.ts";
import { isReplacementSeed, replacementPlan, runReplacement } from "./replacement.ts";
import { rescueScenarioOf } from "./rescue-scenarios.ts";
import {
  type RescuePhase,
  type RescueScenario,
  type Rescued,
  rescueMinority,
  rescuePlanOf,
  restoreRescued,
} from "./rescue.ts";
import { restoreRegisters } from "./restore.ts";
import { ActorWorkload, type ShopBackup, hasShopWorkload } from "./workloads/actors.ts";
import { BulkWorkload, hasBulkWorkload } from "./workloads/bulk.ts";
import { checkContention } from "./workloads/contention.ts";
import { DeadlineWorkload, hasDeadlineWorkload } from "./workloads/deadlines.ts";
import { RepairWorkload, hasRepairWorkload } from "./workloads/repairs.ts";
import { ResultWorkload, hasResultWorkload } from "./workloads/results.ts";
import { DeploymentWorkload } from "./workloads/deployment.ts";
import { EffectLimitWorkload, hasEffectLimitWorkload } from "./workloads/effect-limits.ts";
import { EtcdWorkload, hasEtcdWorkload, hasOnlyEtcdWorkload } from "./workloads/etcd.ts";
import { EtcdAccessWorkload } from "./workloads/etcd-access.ts";
import { type EtcdBackup, EtcdRestoreWorkload } from "./workloads/etcd-restore.ts";
import { FollowedBankWorkload } from "./workloads/followed-bank.ts";
import { LargeLeaseWorkload } from "./workloads/large-lease.ts";
import { LargeTransactionWorkload } from "./workloads/large-transactions.ts";
import { LockQueueWorkload } from "./workloads/lock-queue.ts";
import { LockWorkload } from "./workloads/locks.ts";
import { LogWorkload } from "./workloads/log.ts";
import { RecurringAlarmWorkload, hasRecurringAlarmWorkload } from "./workloads/recurring-alarms.ts";
import { StoreWorkload } from "./workloads/store.ts";
import { WatchWorkload } from "./workloads/watch.ts";
import type { Workload } from "./workloads/workload.ts";

/** The result of one seed. Plain data. */
export interface RunResult {
  readonly seed: number;
  readonly violation: Violation | undefined;
  /** A hash of all events, equal for two runs of a seed. */
  readonly hash: string;
  readonly virtualMs: number;
  /** How often each operation, outcome, error and fault occurred. */
  readonly counts: Readonly<Record<string, number>>;
  /** The most recent events, if `traceEvents` was given. */
  readonly trace: readonly TraceEvent[];
}

/** The API that the workloads of a run use. */
type Api = "native" | "etcd" | "etcd-access" | "etcd-model" | "replacement";

/** The first half of a rescue scenario or, with `rescued`, the second. */
interface RescueRun {
  readonly scenario: RescueScenario;
  readonly rescued?: Rescued | undefined;
}

type Backup = ShopBackup | EtcdBackup;

/** Long enough for a lease of the etcd API to be renewed and to expire. */
const etcdWorkloadMs = 6_000;
/** The workloads and the faults stop after this long, even if operations are left. */
const workloadMsMax = 2_500;
/** With autopilot, the workloads and the faults last long enough for a few replacements. */
const autopilotMs = 4_000;
/** Lock users and log producers keep going for at least this long. */
const workloadMsMin = 1_500;
/** How long the cluster may take to reach each expected state once the faults have stopped. */
const recoveryMsMax = 30_000;
/** The highest node number that membership changes can create. */
const nodesMax = 11;

/** Runs one seed: the real client, services and replicas in virtual time. Runs in one thread must not overlap. */
export async function runSeed(seed: number, traceEvents = 0): Promise<RunResult> {
  const scenario = rescueScenarioOf(seed);
  if (scenario !== undefined) return await runAndRescue(seed, traceEvents, scenario);
  if (hasOnlyOperator(seed)) return { seed, ...(await runOperatorSeed(seed, traceEvents)) };
  if (isModelRescueSeed(seed)) return await executeRun(new SeedRun(seed, traceEvents), "etcd-model");
  if (isReplacementSeed(seed))
    return await executeRun(new SeedRun(seed, traceEvents, undefined, replacementPlan()), "replacement");
  if (hasOnlyEtcdWorkload(seed)) return await runGateways(seed, traceEvents);
  const result = await runAndRestore(seed, traceEvents, "native");
  if (result.violation !== undefined || !hasEtcdWorkload(seed)) return result;
  return combine(result, await runGateways(seed, traceEvents), "cluster of the etcd gateways");
}

async function runGateways(seed: number, traceEvents: number): Promise<RunResult> {
  const result = await runAndRestore(seed, traceEvents, "etcd");
  if (result.violation !== undefined) return result;
  return combine(result, await runAndRestore(seed, traceEvents, "etcd-access"), "cluster with etcd's users and locks");
}

/** Runs the workloads of an API. If they take a backup, continues from it on a new cluster. */
async function runAndRestore(seed: number, traceEvents: number, api: Api): Promise<RunResult> {
  const run = new SeedRun(seed, traceEvents);
  const result = await executeRun(run, api);
  if (result.violation !== undefined || run.backup === undefined) return result;
  const restored = await executeRun(new SeedRun(seed, traceEvents, run.backup), api);
  return combine({ ...result, counts: { ...result.counts, "backup restored": 1 } }, restored, "restored cluster");
}

/** Runs a scenario until a disaster, and continues it on a cluster that is restored from the surviving stores. */
async function runAndRescue(seed: number, traceEvents: number, scenario: RescueScenario): Promise<RunResult> {
  const plan = rescuePlanOf(seed);
  const run = new SeedRun(seed, traceEvents, undefined, plan);
  const result = await executeRun(run, { scenario });
  if (result.violation !== undefined) return result;
  const cluster = { ...plan.cluster, nodes: 3, witness: false, changes: 0 };
  const next = new SeedRun(seed + 2 ** 31, traceEvents, undefined, { ...plan, cluster });
  return combine(result, { ...(await executeRun(next, { scenario, rescued: run.rescued })), seed }, "rescued cluster");
}

/** Adds the run on a further cluster to one that found no violation. */
function combine(first: RunResult, second: RunResult, cluster: string): RunResult {
  const { seed, violation } = second;
  const counts = { ...first.counts };
  for (const [name, count] of Object.entries(second.counts)) counts[name] = (counts[name] ?? 0) + count;
  return {
    seed,
    violation: violation && { ...violation, detail: `in the ${cluster}: ${violation.detail}` },
    hash: second.hash,
    virtualMs: first.virtualMs + second.virtualMs,
    counts,
    trace: violation === undefined ? first.trace : second.trace,
  };
}

async function executeRun(run: SeedRun, api: Api | RescueRun): Promise<RunResult> {
  const onRejection = (error: unknown): void => run.fail(error);
  // From here on the run continues in microtasks, as `drainMicrotasks` requires.
  await new Promise(setImmediate);
  process.on("unhandledRejection", onRejection);
  await run.execute(api);
  // Node.js reports unhandled rejections only before the next turn of the event loop.
  await new Promise(setImmediate);
  process.off("unhandledRejection", onRejection);
  return run.result();
}

/** Runs a seed twice, and reports a difference between the runs as a violation. */
export async function runTwice(seed: number, traceEvents = 0): Promise<RunResult> {
  const [first, second] = [await runSeed(seed, traceEvents), await runSeed(seed)];
  if (first.violation !== undefined || first.hash === second.hash) return first;
  const detail = `the trace hashes are ${first.hash} and ${second.hash}`;
  return {
    ...first,
    violation: { invariant: "a seed is reproducible", rule: "simulator", detail, atMs: first.virtualMs },
  };
}

/** A failover that was proposed during the faults can complete after them, on the node that a check is using. */
function describeSuspension(error: unknown): string {
  if (error instanceof OperationError && error.metadata["role"] === "suspended") return error.message;
  throw error;
}

class SeedRun {
  /** What was rescued, if the run ended in a disaster. */
  rescued: Rescued | undefined;
  readonly #seed: number;
  readonly #plan: Plan;
  readonly #simulation: Simulation;
  readonly #nodes: Nodes;
  readonly #network: ClientNetwork;
  readonly #context: Context;
  readonly #autopilot: AutopilotScenario | undefined;
  readonly #counts: Record<string, number> = {};
  readonly #shop: ActorWorkload | undefined;
  /** The backup that this run starts from. No services run until it is loaded. */
  #restoring: Backup | undefined;
  #etcd: EtcdWorkload | undefined;
  #isOver = false;

  constructor(seed: number, traceEvents: number, restored?: Backup, plan: Plan = generatePlan(seed)) {
    const simulation = new Simulation(restored === undefined ? seed : (seed + 2 ** 31) % 2 ** 32, {
      plan: { ...randomReplicaConditions(seed), ...plan.cluster },
      guestOf: (name, clock) =>
        this.#restoring === undefined
          ? this.#nodes.start(name, clock, this.#network, (replica) => this.#autopilot?.wrapReplica(replica) ?? replica)
          : { opened: () => {}, ...this.#nodes.limits() },
      addressOf: urlOf,
      latencyOf: (from, to) => latencyOf(plan, from, to),
      settle: drainMicrotasks,
      traceEvents,
    });
    this.#seed = seed;
    this.#plan = plan;
    this.#simulation = simulation;
    const count = (event: string): void => void (this.#counts[event] = (this.#counts[event] ?? 0) + 1);
    this.#nodes = new Nodes(simulation, plan, count);
    this.#network = new ClientNetwork(simulation, plan, (url) => this.#nodes.serverAt(url), runInProcess);
    const report: Context["report"] = (...violation) => simulation.watch.reportViolation(...violation);
    this.#context = { plan, simulation, history: new History(simulation), isOver: () => this.#isOver, count, report };
    this.#autopilot = plan.layout?.event && new AutopilotScenario(this.#context, plan.layout);
    this.#restoring = restored;
    const shopBackup = restored !== undefined && "placed" in restored ? restored : undefined;
    this.#shop = hasShopWorkload(seed)
      ? new ActorWorkload(this.#context, (name) => this.#createClientProcess(name), shopBackup)
      : undefined;
  }

  /** The backup to restore, if the run took one. */
  get backup(): Backup | undefined {
    return this.#etcd?.backup ?? this.#shop?.backup;
  }

  async execute(api: Api | RescueRun): Promise<void> {
    const simulation = this.#simulation;
    const globals = new VirtualGlobals(simulation.time, simulation.stream.fork("globals"));
    try {
      if (typeof api === "object") return await this.#runRescue(api, globals);
      if (api === "etcd-model") return await this.#runModelRescue();
      const isFormed = await simulation.bootstrap();
      const limitMs = 10 * recoveryMsMax * slowdownFactor(this.#plan);
      const scenario = (): Promise<void> => {
        if (api === "replacement") return this.#runReplacement();
        return api === "native" ? this.#runScenario(globals) : this.#runEtcdScenario(globals, api);
      };
      if (!isFormed || !(await simulation.run("workload", limitMs, scenario)) || api !== "native") return;
      this.#context.count(this.#context.history.check() ? "history decided" : "history undecided");
    } catch (error) {
      this.fail(error);
    } finally {
      globals.restore();
    }
  }

  fail(error: unknown): void {
    this.#context.report("no exception is uncaught", "liveness", String((error as Error).stack ?? error));
  }

  result(): RunResult {
    const { watch, trace, time } = this.#simulation;
    const counts = { ...this.#counts };
    for (const [outcome, count] of Object.entries(this.#context.history.counts())) counts[`outcome ${outcome}`] = count;
    for (const [fault, count] of watch.faults) counts[`fault ${fault}`] = count;
    const { violation } = watch;
    return { seed: this.#seed, violation, hash: trace.hash, virtualMs: time.nowMs, counts, trace: trace.events };
  }

  async #runScenario(globals: VirtualGlobals): Promise<void> {
    const [plan, simulation, context] = [this.#plan, this.#simulation, this.#context];
    const { time, stream } = simulation;
    if (this.#restoring !== undefined) await this.#restore(this.#restoring);
    for (let added = 0; added < (plan.layout?.standbys ?? 0); added++) simulation.cluster.add();
    const processes = Array.from({ length: plan.clients }, (_, index) => this.#createClientProcess(`c${index + 1}`));
    const spawn = (count: number, first: number, work: (process: ClientProcess) => Promise<void>): Promise<void>[] =>
      Array.from({ length: count }, (_, index) => {
        const process = processes.at((first + index) % processes.length)!;
        return process.spawn(() => work(process));
      });
    const [store, locks, log] = [new StoreWorkload(context), new LockWorkload(context), new LogWorkload(context)];
    const queue = new LockQueueWorkload(context);
    const watcher = new WatchWorkload(context);
    const bank = new FollowedBankWorkload(context);
    const workloads = this.#optionalWorkloads();
    const faults = new ClientFaults(context, this.#network, processes);

    simulation.startFaults();
    faults.resetDeadConnections();
    const watching = spawn(plan.watchers, stream.below(plan.clients), (process) => watcher.runClient(process));
    watching.push(...spawn(Math.min(1, bank.tellers), 1, (process) => bank.followAccounts(process)));
    const storing = Promise.all(spawn(plan.clients * plan.workers, 0, (process) => store.runClient(process)));
    const others = Promise.all([
      ...spawn(plan.lockers, 0, (process) => locks.runClient(process)),
      ...spawn(queue.waiters, 0, (process) => queue.runClient(process)),
      ...spawn(plan.producers, 1, (process) => log.produce(process)),
      ...spawn(Math.min(1, plan.producers), 0, (process) => log.consume(process)),
      ...spawn(bank.tellers, 0, (process) => bank.runTransfers(process)),
      ...spawn(Math.min(1, bank.tellers), 0, (process) => bank.auditSnapshots(process)),
      ...workloads.map((workload) => workload.run(processes)),
      simulation.changeMembers(),
      faults.inject(),
      this.#runAutopilot(),
    ]);
    await this.#waitForFaultPhaseEnd(
      storing,
      plan.lockers + plan.producers + bank.tellers > 0 ||
        (plan.sizes ?? plan.deployment) !== undefined ||
        hasBulkWorkload(this.#seed),
    );
    this.#isOver = true;
    simulation.stopFaults();
    simulation.trace.note("calm", "faults", 0, () => "the faults stop");
    await Promise.all([storing, others]);
    // Wait for delayed requests to arrive before the final reads, so that an incorrect `not-applied` is detected.
    await time.sleep(faults.endsAtMs - time.nowMs);
    store.allowExpiry();
    await this.#waitForStableMembership();

    const auditor = this.#createClientProcess("auditor");
    await auditor.spawn(async () => {
      await this.#drainWorkloads(workloads, auditor);
      await store.readAll(auditor);
      await store.checkIdempotencyKeys(auditor);
      if (plan.producers > 0) await log.check(auditor);
      if (plan.lockers > 0) await locks.checkAcquirable(auditor);
      if (queue.waiters > 0) await this.#checkLocksDeleted(() => queue.checkReclaimed(auditor));
      await this.#eventually("every key with a TTL or lease expires", () => store.findUnexpiredValue(auditor));
      if (bank.tellers > 0)
        await this.#eventually("follow shows the last state", () => bank.describeDifference(auditor));
      if (plan.watchers === 0) return;
      await this.#eventually("a watch delivers the last value of every key", async () => {
        const values = await store.readAll(auditor);
        const key = plan.keys.find((each) => values.get(each) !== (watcher.values.get(each) ?? absent));
        return key && `${key} is ${values.get(key)}, but the watch shows ${watcher.values.get(key)}`;
      });
    });
    watcher.stop();
    bank.stop();
    await Promise.all(watching);
    await this.#checkResources([...processes, auditor, ...(await this.#checkContention())], globals);
  }

  #runReplacement(): Promise<void> {
    new ClientFaults(this.#context, this.#network, []).resetDeadConnections();
    return runReplacement(this.#context, (name) => this.#createClientProcess(name));
  }

  async #runModelRescue(): Promise<void> {
    await this.#simulation.run("workload", 10 * recoveryMsMax, async () => {
      const workload = await runModelRescue(this.#context);
      await this.#eventually(workload.invariant, () => workload.findUnfinishedWork());
      await workload.stop();
    });
  }

  #restore({ entries }: Backup): Promise<void> {
    return restoreRegisters(this.#simulation, entries, () => (this.#restoring = undefined));
  }

  async #runEtcdScenario(globals: VirtualGlobals, api: Api): Promise<void> {
    const [plan, simulation, backup] = [this.#plan, this.#simulation, this.#restoring];
    if (backup !== undefined) await this.#restore(backup);
    for (let added = 0; added < (plan.layout?.standbys ?? 0); added++) simulation.cluster.add();
    const createProcess = (name: string): ClientProcess => this.#createClientProcess(name);
    const workload =
      backup !== undefined && "history" in backup
        ? new EtcdRestoreWorkload(this.#context, createProcess, backup)
        : api === "etcd-access"
          ? new EtcdAccessWorkload(this.#context, createProcess)
          : (this.#etcd = new EtcdWorkload(this.#context, createProcess));
    // A gateway never closes its client. The workload adds faults of its own, so these are less frequent.
    const kinds = plan.faults.map((kind) => (kind === "closeClient" ? "reset" : kind));
    const context = { ...this.#context, plan: { ...plan, faults: kinds, faultMs: 3 * plan.faultMs } };
    const faults = new ClientFaults(context, this.#network, workload.processes);
    simulation.startFaults();
    faults.resetDeadConnections();
    const running = Promise.all([workload.run(), simulation.changeMembers(), faults.inject(), this.#runAutopilot()]);
    await simulation.time.sleep((backup === undefined ? etcdWorkloadMs : workloadMsMin) * slowdownFactor(plan));
    this.#isOver = true;
    simulation.stopFaults();
    await running;
    await simulation.time.sleep(faults.endsAtMs - simulation.time.nowMs);
    await this.#waitForStableMembership();
    const auditor = this.#createClientProcess("auditor");
    await auditor.spawn(() => this.#drainWorkloads([workload], auditor));
    await this.#checkResources([...workload.processes, auditor], globals);
  }

  async #runRescue({ scenario, rescued }: RescueRun, globals: VirtualGlobals): Promise<void> {
    const [simulation, context] = [this.#simulation, this.#context];
    const createProcess = (name: string): ClientProcess => this.#createClientProcess(name);
    if (rescued === undefined && !(await simulation.bootstrap())) return;
    await simulation.run("workload", 10 * recoveryMsMax, async () => {
      if (rescued === undefined) {
        void this.#runUnderFaults(scenario.before(context, createProcess));
        this.rescued = await rescueMinority(context, scenario.phaseMs, scenario.mixesAges === true);
        return;
      }
      const workload = scenario.after(context, createProcess, await restoreRescued(context, rescued));
      const running = this.#runUnderFaults(workload);
      await simulation.time.sleep(scenario.phaseMs);
      this.#isOver = true;
      simulation.stopFaults();
      await running;
      await simulation.stableMembers();
      const auditor = createProcess("auditor");
      await auditor.spawn(() => this.#drainWorkloads([workload], auditor));
      // Waiting for unused locks and limiters to expire takes longer than the rest of a run.
      if (this.#seed % 10 === 0) await this.#checkResources([...workload.processes, auditor], globals);
    });
  }

  /** Resolves when the workload and the last client fault have ended. */
  async #runUnderFaults(workload: Pick<RescuePhase, "run" | "processes">): Promise<void> {
    const simulation = this.#simulation;
    const faults = new ClientFaults(this.#context, this.#network, workload.processes);
    simulation.startFaults();
    faults.resetDeadConnections();
    await Promise.all([workload.run(workload.processes), simulation.changeMembers(), faults.inject()]);
    await simulation.time.sleep(faults.endsAtMs - simulation.time.nowMs);
  }

  #optionalWorkloads(): readonly Workload[] {
    const [context, { sizes, deployment }] = [this.#context, this.#plan];
    return [
      this.#shop,
      hasRecurringAlarmWorkload(this.#seed) ? new RecurringAlarmWorkload(context) : undefined,
      hasEffectLimitWorkload(this.#seed)
        ? new EffectLimitWorkload(context, (name) => this.#createClientProcess(name))
        : undefined,
      deployment && new DeploymentWorkload(context, deployment, this.#nodes, (name) => this.#createClientProcess(name)),
      hasResultWorkload(this.#seed) ? new ResultWorkload(context, this.#createClientProcess("waiter")) : undefined,
      hasRepairWorkload(this.#seed)
        ? new RepairWorkload(context, this.#createClientProcess("journal worker"))
        : undefined,
      // The effects may not fit into smaller values.
      hasDeadlineWorkload(this.#seed) && sizes === undefined
        ? new DeadlineWorkload(context, this.#createClientProcess("auction worker"))
        : undefined,
      hasBulkWorkload(this.#seed) ? new BulkWorkload(context) : undefined,
      sizes && new LargeTransactionWorkload(context, sizes),
      sizes && new LargeLeaseWorkload(context, sizes, this.#createClientProcess("holder")),
    ].filter((workload) => workload !== undefined);
  }

  /** Resolves when the workloads and the faults should stop. Open-ended workloads have no number of operations. */
  async #waitForFaultPhaseEnd(storing: Promise<unknown>, isOpenEnded: boolean): Promise<void> {
    const { time } = this.#simulation;
    const [startedAtMs, slowdown] = [time.nowMs, slowdownFactor(this.#plan)];
    const minimum = time.sleep(isOpenEnded ? workloadMsMin * slowdown : 0);
    await Promise.race([Promise.all([storing, minimum]), time.sleep(workloadMsMax * slowdown)]);
    if (this.#autopilot !== undefined) await time.sleep(startedAtMs + autopilotMs * slowdown - time.nowMs);
  }

  async #drainWorkloads(workloads: readonly Workload[], auditor: ClientProcess): Promise<void> {
    for (const workload of workloads) {
      await this.#eventually(workload.invariant, () => workload.findUnfinishedWork(auditor));
      await workload.stop();
    }
  }

  /** Runs contended transactions if the nodes are far apart. Resolves with the processes that it has created. */
  async #checkContention(): Promise<readonly ClientProcess[]> {
    const { distance } = this.#plan;
    if (distance === undefined) return [];
    const voters = await this.#simulation.stableMembers();
    const processes = voters.map(
      ({ name }) => new ClientProcess(`caller at ${name}`, this.#network, [urlOf(name)], false),
    );
    await checkContention(this.#context, distance, processes);
    return processes;
  }

  async #runAutopilot(): Promise<void> {
    const autopilot = this.#autopilot;
    if (autopilot === undefined) return;
    await this.#asOperator((operator) => autopilot.run(operator, (name) => this.#nodes.servicesOf(name)));
  }

  /** Waits until the membership is final. */
  async #waitForStableMembership(): Promise<void> {
    const [simulation, autopilot] = [this.#simulation, this.#autopilot];
    if (autopilot !== undefined) {
      await this.#asOperator((operator) =>
        this.#eventually("autopilot comes to rest", () => autopilot.findPendingRepair(operator)),
      );
    }
    const { length } = await simulation.stableMembers();
    if (this.#plan.layout === undefined)
      this.#context.count(`members ${length === simulation.cluster.nodes.length ? "kept" : "changed"}`);
    else this.#context.count(this.#plan.layout.witness ? "layout witness" : "layout standbys");
  }

  async #asOperator(task: (operator: ClientProcess) => Promise<void>): Promise<void> {
    const operator = this.#createClientProcess("operator");
    await operator.spawn(() => task(operator).finally(() => operator.client.close()));
  }

  /** Waits until all free locks have been deleted, and then acquires one again. */
  async #checkLocksDeleted(acquire: () => Promise<void>): Promise<void> {
    await this.#eventually("free locks are deleted", async () =>
      this.#nodes.findLeftoverLock((await this.#simulation.stableMembers()).at(0)!.name),
    );
    await acquire();
  }

  /** Closes the clients, and checks that neither they nor the nodes leak resources. */
  async #checkResources(processes: readonly ClientProcess[], globals: VirtualGlobals): Promise<void> {
    for (const process of processes) process.spawn(() => process.client.close());
    await this.#eventually("no resource is left behind", async () => {
      const [timer] = processes.flatMap((each) =>
        globals.pendingTimersOf(each).map((text) => `${each.name} has a timer: ${text}`),
      );
      const connection = [...this.#network.connections].find(({ client }) => client instanceof ClientProcess);
      const member = (await this.#simulation.stableMembers()).at(0)!;
      return timer ?? (connection && `${connection.client.name} has a connection`) ?? this.#nodes.findLeak(member.name);
    });
    await this.#simulation.checkCleanup();
  }

  /** Polls until `problem` finds none, and reports a violation if that takes too long. */
  async #eventually(invariant: string, problem: () => Promise<string | undefined>): Promise<void> {
    const { time, watch } = this.#simulation;
    for (const untilMs = time.nowMs + recoveryMsMax * slowdownFactor(this.#plan); ; await time.sleep(200)) {
      const found = await problem().catch(describeSuspension);
      if (found === undefined) return;
      if (time.nowMs > untilMs) return watch.reportViolation(invariant, "liveness", found);
    }
  }

  #createClientProcess(name: string): ClientProcess {
    const { cluster, stream, plan } = this.#simulation;
    const present = stream.shuffled(cluster.nodes.map((node) => node.name));
    // A client must still find the cluster when every node that it knew has been replaced.
    const future = Array.from({ length: plan.changes > 0 ? nodesMax : 0 }, (_, index) => `n${index + 1}`);
    const discovery = this.#plan.layout === undefined || stream.chance(0.3);
    const endpoints = [...new Set([...present, ...future])].map(urlOf);
    return new ClientProcess(name, this.#network, endpoints, discovery, slowdownFactor(this.#plan));
  }
}
