import { rm } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { type AutopilotAttempt, type ChangeOptions, type Client, connect } from "@quorate/client";
import { type Cluster, type Exit, formatExit } from "@quorate/harness";
import { withTimeout } from "@quorate/harness/wait";
import { messageOf } from "@quorate/primitives";
import { awaitReplacement } from "./automatic-replacement.ts";
import { type Statistics, createStatistics, type Phase } from "./statistics.ts";
import {
  type Check,
  buildCheck,
  checkAgreement,
  checkIncrements,
  checkLaunches,
  checkLoad,
  checkMembers,
  checkOrders,
  checkReplacement,
} from "./checks.ts";
import { type LoadClients, createLoadClients, type LoadResult } from "./load-clients.ts";
import { readCounters, readLaunches } from "./final-state.ts";
import { launchId } from "./load.ts";
import icbm from "./machines/icbm.ts";
import { type ExitMonitor, createExitMonitor } from "./exit-monitor.ts";

/** The statistics and check results of a run. */
export interface RunResult {
  readonly phases: readonly Phase[];
  readonly checks: readonly Check[];
  readonly load: LoadResult;
}

/** The cluster, clock and output of a scenario. */
export interface ScenarioContext {
  readonly cluster: Cluster;
  /** Milliseconds since the start. */
  readonly now: () => number;
  /** Prints a progress message. */
  readonly log: (line: string) => void;
  /** Called at the end of each phase. */
  readonly onPhase: (phase: Phase) => void;
  /** Aborted to cancel the run. */
  readonly stop: AbortSignal;
}

/** What the checks need to know about the membership changes. */
interface Changes {
  /** How the removed node n1 exited. */
  readonly removed: Exit;
  readonly autopilotHistory: readonly AutopilotAttempt[];
}

export const COUNTERS: readonly string[] = ["north", "east", "south", "west"];

const STEADY_MS = 9_000;
/** The IDs of two missile launch orders whose time limit ends after the node of one signer has been killed. */
const ORDERS = { signed: "order-signed", unsigned: "order-unsigned" } as const;
const ORDER_MS = 12_000;
/** The minimum length of a phase, so that every client can make progress in it. */
const PHASE_MS = 6_000;
const CHANGE_MS = 60_000;
/** The timeout for finding a node that accepts a membership change. */
const FIND_MS = 10_000;
const REMOVED_EXIT_MS = 20_000;
/** The longest acceptable stall. A client of a dead node stalls for its operation timeout and a little more. */
const PAUSE_MAX_MS = 10_000;

/** Runs the demo on the members n1, n2 and n3: load, a kill, four membership changes, an automatic replacement, and the checks. */
export async function runScenario(context: ScenarioContext): Promise<RunResult> {
  const { cluster, now } = context;
  const statistics = createStatistics();
  const loadClients = createLoadClients(cluster, statistics, now, COUNTERS);
  const exitMonitor = createExitMonitor();
  for (const node of cluster.runningNodes()) exitMonitor.add(node);
  let load: LoadResult | undefined;
  try {
    const changes = await Promise.race([
      runPhases(context, statistics, loadClients, exitMonitor),
      loadClients.unexpectedError,
      exitMonitor.unexpectedExit,
    ]);
    load = await loadClients.finish();
    return { phases: statistics.phases(), load, checks: await runChecks(context, statistics, load, changes) };
  } finally {
    if (load === undefined) loadClients.abandon();
    exitMonitor.end();
  }
}

async function runPhases(
  context: ScenarioContext,
  statistics: Statistics,
  loadClients: LoadClients,
  exitMonitor: ExitMonitor,
): Promise<Changes> {
  const { cluster } = context;
  const phase = createPhaseRunner(context, statistics);
  const startStandby = async (name: string): Promise<string> => {
    const node = await cluster.start(name, ["--wait-to-join"]);
    exitMonitor.add(node);
    return node.info.grpcUrl;
  };
  await phase("three members, steady load", STEADY_MS, async () => {
    loadClients.addGeneral("Lee", "n1");
    loadClients.addGeneral("Ross", "n2");
    for (const { name } of cluster.runningNodes()) loadClients.addIncrements(name);
    await createLaunchOrders(cluster);
  });
  await phase("kill -9 n2, the node that Ross uses", PHASE_MS, async () => {
    exitMonitor.allowExit("n2");
    await cluster.node("n2").kill();
  });
  await phase("add n4 and n5", PHASE_MS, async () => {
    for (const name of ["n4", "n5"]) {
      const members = cluster.endpoints();
      const url = await startStandby(name);
      await changeMembership(context, `add ${name}`, members, (client, options) =>
        client.addMember(name, url, options),
      );
      loadClients.addIncrements(name);
    }
  });
  await phase("remove the failed node n2", PHASE_MS, async () => {
    await changeMembership(context, "remove n2", cluster.endpoints(), (client, options) =>
      client.removeMember("n2", options),
    );
    await rm(cluster.node("n2").directory, { recursive: true });
  });
  const removed = await phase("replace n1, the node that Lee uses, with n6", PHASE_MS, async () => {
    const members = cluster.endpoints();
    const url = await startStandby("n6");
    exitMonitor.allowExit("n1");
    await changeMembership(context, "replace n1 with n6", members, (client, options) =>
      client.replaceMember("n1", "n6", url, options),
    );
    loadClients.addIncrements("n6");
    const exit = await withTimeout("the removed node n1 to exit", REMOVED_EXIT_MS, cluster.node("n1").exited);
    await rm(cluster.node("n1").directory, { recursive: true });
    return exit;
  });
  const autopilotHistory = await phase("kill -9 n3; autopilot replaces it with the standby n7", PHASE_MS, async () => {
    exitMonitor.add(await cluster.start("n7", ["--join", cluster.endpoints().join(","), "--role", "standby"]));
    loadClients.addIncrements("n7");
    exitMonitor.allowExit("n3");
    return await awaitReplacement(cluster, { ...context, voter: "n3" });
  });
  await phase("four members (n4 to n7), steady load", STEADY_MS, async () => undefined);
  return { removed, autopilotHistory };
}

/** Returns a function that runs one phase for at least `lengthMs`, and reports its statistics. */
function createPhaseRunner({ now, stop, log, onPhase }: ScenarioContext, statistics: Statistics) {
  return async <Result>(name: string, lengthMs: number, act: () => Promise<Result>): Promise<Result> => {
    stop.throwIfAborted();
    const endsAtMs = now() + lengthMs;
    statistics.beginPhase(name, now());
    log(`${name} …`);
    const result = await act();
    await sleep(Math.max(0, endsAtMs - now()), undefined, { signal: stop });
    statistics.endPhase(now());
    const done = statistics.phases().at(-1);
    if (done !== undefined) onPhase(done);
    return result;
  };
}

/** Creates two missile launch orders with a time limit. The signer "Lee" signs both, and "Ross" signs only one. */
async function createLaunchOrders(cluster: Cluster): Promise<void> {
  const client = connect({ endpoints: cluster.endpoints(), tls: cluster.tls });
  try {
    for (const id of Object.values(ORDERS)) {
      await client.machine(icbm, id).execute("order", { general: "Lee", withinMs: ORDER_MS });
    }
    await client.machine(icbm, ORDERS.signed).execute("sign", { general: "Ross" });
  } finally {
    client.close();
  }
}

async function changeMembership(
  { cluster, now, log }: ScenarioContext,
  name: string,
  endpoints: readonly string[],
  act: (client: Client, options: ChangeOptions) => Promise<unknown>,
): Promise<void> {
  const client = connect({ endpoints, timeoutMs: FIND_MS, tls: cluster.tls });
  const startedAtMs = now();
  const steps: string[] = [];
  const onProgress: ChangeOptions["onProgress"] = ({ phase }) => {
    if (steps.at(-1) !== phase) steps.push(phase);
  };
  try {
    // A backstop in case the client does not honor its own timeout.
    await withTimeout("the membership change", CHANGE_MS + 5_000, act(client, { onProgress, timeoutMs: CHANGE_MS }));
    log(
      `  ${name}: ${steps.join(", ").toLowerCase().replaceAll("_", "-")} in ${((now() - startedAtMs) / 1_000).toFixed(1)} s`,
    );
  } catch (error) {
    throw new Error(`${name}: ${messageOf(error)}`, { cause: error });
  } finally {
    client.close();
  }
}

async function runChecks(
  context: ScenarioContext,
  statistics: Statistics,
  load: LoadResult,
  { removed, autopilotHistory }: Changes,
): Promise<readonly Check[]> {
  const { cluster } = context;
  const nodes = cluster.runningNodes();
  context.log(`reading the final state through ${nodes.map(({ name }) => name).join(", ")} …`);
  const clients = nodes.map(({ name }) => connect({ endpoints: cluster.endpoints(name), tls: cluster.tls }));
  try {
    const seen = Object.values(load.launchedByGeneral);
    // The missile launch after the last one that a client observed may have happened just as the load ended.
    const count = Math.max(0, ...seen.map((ids) => ids.length)) + 1;
    const ids = Array.from({ length: count }, (_, index) => launchId(index + 1));
    const launches = await withTimeout("the launches to be read", CHANGE_MS, readLaunches(clients, ids));
    const countersByNode = await withTimeout(
      "the counters to be read",
      CHANGE_MS,
      readCounters(nodes, COUNTERS, cluster.tls),
    );
    const counters = Object.values(countersByNode)[0] ?? {};
    const [client] = clients;
    if (client === undefined) throw new Error("no node survived");
    const [signed, unsigned] = await Promise.all([
      client.machine(icbm, ORDERS.signed).get(),
      client.machine(icbm, ORDERS.unsigned).get(),
    ]);
    const { members, joint } = await client.members();
    const names = members.map(({ name }) => name);
    const firstClients = ["Lee", "Ross", "via-n1", "via-n2", "via-n3"];
    return [
      ...checkIncrements(load.sent, counters),
      ...checkLaunches(launches, load.launchedByGeneral),
      checkOrders(signed.state, unsigned.state),
      checkAgreement(countersByNode),
      checkReplacement(autopilotHistory, "n3", "n7"),
      checkMembers(["n4", "n5", "n6", "n7"], names, joint),
      buildCheck(
        "the removed node shut down with exit code 0",
        removed.code === 0 ? [] : [`it exited with ${formatExit(removed)}`],
        "n1",
      ),
      ...checkLoad(statistics.phases(), firstClients, PAUSE_MAX_MS),
    ];
  } finally {
    for (const client of clients) client.close();
  }
}
