import { setTimeout as sleep } from "node:timers/promises";
import { hangMs, withTimeout } from "@quorate/harness/wait";
import { messageOf } from "@quorate/primitives";
import { Administrator } from "./faults/administrator.ts";
import { AutopilotOperator } from "./faults/autopilot.ts";
import { injectNetworkFaults, isNetworkFault } from "./faults/network.ts";
import { injectProcessFaults } from "./faults/processes.ts";
import { FaultLog } from "./faults/fault-log.ts";
import { Fleet } from "./fleet/fleet.ts";
import type { Slot } from "./fleet/slot.ts";
import { readStoredKeys } from "./fleet/stored-keys.ts";
import { readFinalState } from "./load/final-reads.ts";
import { Bank } from "./load/bank.ts";
import { BurstLoad } from "./load/bursts.ts";
import type { Finding } from "./load/history.ts";
import { ListLoad } from "./load/lists.ts";
import { Load, type Stall } from "./load/load.ts";
import { OverwriteLoad } from "./load/overwrites.ts";
import { ServiceLoad, reminderFile } from "./load/services.ts";
import { SlowBackups } from "./load/slow-backups.ts";
import { createSeededRandom } from "./random.ts";

/** The options of a chaos run. */
export interface ChaosOptions {
  readonly seed: number;
  readonly durationMs: number;
  /** Runs two voters and a witness, with locks, TTLs, alarms, watches, snapshots and backups in addition. */
  readonly witness?: boolean;
  /** Runs three voters and two standbys with the same services, and leaves all membership changes to autopilot. */
  readonly autopilot?: boolean;
  /** Called with each event as it happens. */
  readonly echo: (line: string) => void;
}

/** The statistics and findings of a run. */
export interface ChaosReport {
  readonly seed: number;
  readonly seconds: number;
  /** The number of injected faults by kind. */
  readonly faults: ReadonlyMap<string, number>;
  readonly kills: number;
  readonly changesCompleted: number;
  /** The number of client operations by operation, outcome and reason. */
  readonly operations: ReadonlyMap<string, number>;
  readonly keysChecked: number;
  /** The number of LevelDB compactions on all nodes. */
  readonly compactions: number;
  readonly stalls: readonly Stall[];
  /** Descriptions of all violations; empty if the run passed. */
  readonly violations: readonly string[];
  /** The evidence directory; undefined if the run passed. */
  readonly evidence: string | undefined;
}

/** The logs, histories and node data that are saved from a failed run for diagnosis. */
export interface Evidence {
  readonly options: ChaosOptions;
  readonly load: Load;
  readonly fleet: Fleet;
  readonly tally: FaultLog;
  readonly findings: readonly Finding[];
  readonly violations: readonly string[];
}

const SLOTS = 7;
const WORKERS = 12;
const BANK_WORKERS = 4;
const RESTART_POLL_MS = 250;
const CHECK_MS = 1_000;
const OVERTIME_MS = 60_000;
/** About 13 MB: more than a node caches, and more than fits in the buffers between a snapshot and a slow reader. */
const overwriteSize = { keys: 1_500, valueBytesMax: 64_000, writers: 4, bytesPerSecond: 5e5 };

/** Runs a cluster under load and faults. On failure, `saveEvidence` saves the evidence and returns its location. */
export async function runChaos(
  options: ChaosOptions,
  saveEvidence: (evidence: Evidence) => Promise<string>,
): Promise<ChaosReport> {
  const startedAt = performance.now();
  const random = createSeededRandom(options.seed);
  const tally = new FaultLog(options.echo);
  const { witness = false, autopilot = false } = options;
  const recordEvent = (what: string): void => tally.record(what);
  const machines = witness || autopilot ? [reminderFile] : [];
  const fleet = await Fleet.create({ slots: SLOTS, random: random.fork(), note: recordEvent, machines });
  try {
    const stop = new AbortController();
    const administration = { fleet, random: random.fork(), tally, stop: stop.signal, witness };
    const administrator = autopilot ? new AutopilotOperator(administration) : new Administrator(administration);
    await administrator.bootstrap(witness ? 3 : 3 + 2 * random.below(2));
    const endpoints = (): readonly string[] => {
      const nodes = autopilot
        ? fleet.slots.filter(({ enlisted }) => enlisted)
        : administrator.members.map((name) => fleet.slot(name));
      return nodes.map(({ url }) => url);
    };
    const overwrites = await OverwriteLoad.start({ ...overwriteSize, random: random.fork(), endpoints });
    const lists = new ListLoad({ random: random.fork(), endpoints, keys: 2_500, writers: 4, pauseMs: 500 });
    await lists.filled;
    const backups = new SlowBackups({ random: random.fork(), endpoints }, overwrites.log);
    const load = new Load({ random: random.fork(), workers: WORKERS, endpoints });
    const bank = new Bank({ random: random.fork(), workers: BANK_WORKERS, endpoints });
    const bursts = new BurstLoad({ random: random.fork(), endpoints });
    const services = witness || autopilot ? new ServiceLoad({ random: random.fork(), endpoints }) : undefined;
    const failures = new Failures();
    const members = (): readonly string[] => administrator.members;
    const faults = { fleet, tally, members, stop: stop.signal };
    const work = [
      injectProcessFaults({ ...faults, random: random.fork() }),
      injectNetworkFaults({ ...faults, random: random.fork() }),
      administrator.run(),
    ];
    const run = { fleet, load, bank, lists, bursts, services, overwrites, backups, administrator, failures, tally };
    await monitorRun(options.durationMs, work, run);
    stop.abort();
    await recoverAndVerify(work, run);
    failures.findings.push(...(await load.checkAll()));
    const violations = [
      ...failures.describeViolations(fleet, load),
      ...bank.problems,
      ...lists.problems,
      ...bursts.problems,
      ...backups.problems,
      ...(services?.problems ?? []),
      ...tally.injectorBugs,
    ];
    const { findings } = failures;
    const workloads = [load.keys, load.counters, bank, lists, bursts, services, overwrites, backups];
    const evidence =
      violations.length === 0 ? undefined : await saveEvidence({ options, load, fleet, tally, findings, violations });
    return {
      seed: options.seed,
      seconds: (performance.now() - startedAt) / 1_000,
      faults: tally.counts(),
      kills: tally.total("kills", "pauses"),
      changesCompleted: tally.total("changes completed"),
      operations: new Map(workloads.flatMap((part) => [...(part?.outcomes ?? [])])),
      keysChecked: load.keys.size + load.counters.size + overwriteSize.keys,
      compactions: fleet.compactions.size,
      stalls: load.stalls,
      violations,
      evidence,
    };
  } finally {
    await fleet.close();
  }
}

/** Collects the violations of a run. */
class Failures {
  readonly findings: Finding[] = [];
  readonly others: string[] = [];

  get hasAny(): boolean {
    return this.findings.length + this.others.length > 0;
  }

  *describeViolations(fleet: Fleet, load: Load): Iterable<string> {
    for (const { key, verdict } of this.findings) yield `the history of ${key}: ${verdict.kind}`;
    for (const { node, end } of fleet.unexpectedExits) yield `${node} ended by itself with ${end}`;
    yield* load.revisions.problems;
    yield* this.others;
  }
}

interface Run {
  readonly administrator: Pick<Administrator, "waitUntilHealthy">;
  readonly services: ServiceLoad | undefined;
  readonly fleet: Fleet;
  readonly load: Load;
  readonly bank: Bank;
  readonly lists: ListLoad;
  readonly bursts: BurstLoad;
  readonly overwrites: OverwriteLoad;
  readonly backups: SlowBackups;
  readonly failures: Failures;
  readonly tally: FaultLog;
}

/** Keeps nodes running and checks completed histories, until the time is up or a violation is found. */
async function monitorRun(
  durationMs: number,
  work: readonly Promise<unknown>[],
  { fleet, load, bank, bursts, backups, failures, tally }: Run,
): Promise<void> {
  const until = performance.now() + durationMs;
  let checkAt = performance.now() + CHECK_MS;
  const broken = Promise.all(work);
  broken.catch(() => undefined);
  // A run must include an applied write and read, an overload, a process fault and a network fault. A short run is
  // extended until it does, by at most `OVERTIME_MS`.
  const isIncomplete = (): boolean =>
    !load.keys.outcomes.has("put applied") ||
    !load.keys.outcomes.has("get applied") ||
    !bursts.hasOverloaded ||
    tally.total("kills", "pauses") === 0 ||
    ![...tally.counts().keys()].some(isNetworkFault);
  while (performance.now() < until + (isIncomplete() ? OVERTIME_MS : 0)) {
    await Promise.race([sleep(RESTART_POLL_MS), broken]);
    await fleet.restartExitedNodes();
    if (performance.now() >= checkAt) {
      checkAt = performance.now() + CHECK_MS;
      failures.findings.push(...load.checkRetiredKeys());
    }
    if (failures.hasAny || fleet.unexpectedExits.length > 0 || load.revisions.problems.length > 0) return;
    if (bank.problems.length + bursts.problems.length + backups.problems.length > 0) return;
  }
}

/** Stops the faults and the load, waits for the cluster to recover, and verifies the acknowledged writes. */
async function recoverAndVerify(work: readonly Promise<unknown>[], run: Run): Promise<void> {
  const { fleet, load, bank, lists, bursts, services, overwrites, backups, failures, tally } = run;
  tally.record("the faults end");
  fleet.network.heal();
  for (const slot of fleet.slots) {
    slot.restartAt = 0;
    slot.resume();
  }
  const keeping = setInterval(() => void fleet.restartExitedNodes(), RESTART_POLL_MS);
  try {
    try {
      await withTimeout("the last change", hangMs, Promise.all(work));
    } finally {
      const stopped = [load, bank, lists, bursts, services, overwrites, backups].map(
        async (part) => await part?.stop(),
      );
      await withTimeout("the last operations", hangMs, Promise.all(stopped));
    }
    if (fleet.unexpectedExits.length > 0) return;
    const members = await waitForMembers(run);
    await bursts.overloadHealthyCluster();
    await auditCluster(run, members);
    // The caches can hide a wrong value on disk, and a majority can hide that of one store.
    tally.record("every node is killed");
    await fleet.whileAllStopped(() => checkStores(run, members));
    await auditCluster(run, await waitForMembers(run));
    failures.others.push(...(await overwrites.audit()));
  } catch (error) {
    failures.others.push(messageOf(error));
  } finally {
    clearInterval(keeping);
  }
}

async function waitForMembers({ fleet, administrator, tally }: Run): Promise<readonly Slot[]> {
  const view = await administrator.waitUntilHealthy(hangMs);
  tally.record(`all is well at epoch ${view.epoch}: ${view.members.map(({ name }) => name).join()}`);
  return view.members.map(({ name }) => fleet.slot(name));
}

async function auditCluster({ load, bank, bursts, services, failures }: Run, members: readonly Slot[]): Promise<void> {
  failures.others.push(...(await readFinalState(load, members)));
  for (const { url } of members) await bank.audit(url);
  await bursts.audit();
  await services?.audit();
}

/** Checks that each stopped store returns the same value of a key in a get as in a listing. */
async function checkStores({ load, overwrites, failures }: Run, members: readonly Slot[]): Promise<void> {
  for (const { name, disk } of members) {
    const { problems } = await readStoredKeys(disk.directory, [...overwrites.log.keys(), ...load.keys.keys()]);
    failures.others.push(...problems.map((problem) => `on ${name}, ${problem}`));
  }
}
