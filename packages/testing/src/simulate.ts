import { QuorateError } from "@quorate/client";
import { messageOf, checkOptions, editDistance } from "@quorate/primitives";
import { brandError } from "@quorate/replica/internal";
import { type TestCluster, startCluster } from "./cluster.ts";
import { type Fault, FaultInjector, type InjectedFault, allFaults, defaultFaults } from "./faults.ts";
import { type ClusterOptions, checkOption, clusterOptionNames, resolveClusterOptions, isSeed } from "./options.ts";
import { World } from "./world.ts";

/** The cluster of one seed. */
export interface SimulatedCluster extends TestCluster {
  readonly seed: number;
  /** Returns a number in [0, 1) that the seed determines. Use it instead of `Math.random`. */
  random(this: void): number;
}

/** The options of {@link simulate}. */
export interface SimulateOptions<Result> extends ClusterOptions {
  /** A count, to run the seeds from 1 to that number, or a list of seeds. Default: 100. The variable `QUORATE_SEED` overrides it. */
  readonly seeds?: number | readonly number[] | undefined;
  /** The faults to inject. Default: all but `lost-response`. */
  readonly faults?: readonly Fault[] | undefined;
  /** Starts workers and makes calls on a new cluster, while faults are injected. It must create its own mutable state. */
  readonly scenario: (cluster: SimulatedCluster) => Result | Promise<Result>;
  /** Runs when the faults have ended and the cluster has settled, with the scenario's result. It throws or returns false to fail. */
  readonly invariant: (cluster: SimulatedCluster, result: Result) => unknown;
}

/** What a successful {@link simulate} has exercised. */
export interface SimulationSummary {
  /** The number of seeds that ran. */
  readonly seeds: number;
  /** How often each fault was injected. */
  readonly faults: Readonly<Partial<Record<Fault, number>>>;
}

/** The failure of one seed. The message lists the faults and tells how to replay the seed; `cause` is the original error. */
export class SimulationError extends Error {
  static {
    brandError(this, "@quorate/testing.SimulationError");
  }

  readonly seed: number;
  readonly faults: readonly InjectedFault[];

  constructor(seed: number, phase: string, faults: readonly InjectedFault[], cause: unknown) {
    super(formatFailureReport(seed, phase, faults, cause), { cause });
    this.name = "SimulationError";
    this.seed = seed;
    this.faults = faults;
  }
}

const faultsShownMax = 20;
/** A scenario that waits for something that never happens fails after 10 virtual years. */
const phaseMsMax = 3_650 * 86_400_000;

/**
 * Runs a scenario once for each seed, each time on a new cluster with different faults and timing, and then checks the
 * invariant. Rejects with a {@link SimulationError} for the first seed that fails. A seed always produces the same run,
 * provided that the scenario and its handlers are deterministic.
 */
export async function simulate<Result>(options: SimulateOptions<Result>): Promise<SimulationSummary> {
  checkOptions(options, { ...clusterOptionNames, seeds: true, faults: true, scenario: true, invariant: true });
  const shared = resolveClusterOptions(options);
  const { faults = defaultFaults, scenario, invariant } = options;
  checkOption(typeof scenario === "function", "scenario must be a function", scenario);
  checkOption(typeof invariant === "function", "invariant must be a function", invariant);
  const areKnown = Array.isArray(faults) && faults.every((fault: Fault) => allFaults.includes(fault));
  checkOption(areKnown, `faults must be an array of ${allFaults.join(", ")}`, faults);
  const summary = { seeds: 0, faults: {} as Partial<Record<Fault, number>> };
  for (const seed of seedsOf(options.seeds)) {
    const world = new World({ ...shared, seed, latencyMs: 2, isDeterministic: true });
    for (const { kind } of await runSeed(world, seed, faults, options))
      summary.faults[kind] = (summary.faults[kind] ?? 0) + 1;
    summary.seeds++;
  }
  return summary;
}

function* seedsOf(seeds: number | readonly number[] = 100): Generator<number> {
  const isValid = Array.isArray(seeds) ? seeds.length > 0 && seeds.every(isSeed) : isSeed(seeds) && seeds > 0;
  checkOption(isValid, "seeds must be a positive count or a non-empty array of non-negative integers", seeds);
  for (const name of Object.keys(process.env)) {
    if (name !== "QUORATE_SEED" && editDistance(name.toUpperCase(), "QUORATE_SEED") <= 1)
      throw new TypeError(`unknown environment variable ${name}; did you mean QUORATE_SEED?`);
  }
  const replayed = process.env["QUORATE_SEED"] ?? "";
  checkOption(/^\d{0,15}$/.test(replayed), "QUORATE_SEED must be a non-negative integer", replayed);
  if (replayed !== "") yield Number(replayed);
  else if (typeof seeds !== "number") yield* seeds;
  else for (let seed = 1; seed <= seeds; seed++) yield seed;
}

async function runSeed<Result>(
  world: World,
  seed: number,
  faults: readonly Fault[],
  { scenario, invariant }: SimulateOptions<Result>,
): Promise<readonly InjectedFault[]> {
  const stream = world.stream.fork("scenario");
  const random = (): number => stream.uint32() / 2 ** 32;
  const cluster = Object.assign(await startCluster(world), { seed, random });
  const injector = new FaultInjector(world, faults);
  let phase = "in the scenario";
  try {
    const result = await runPhase(world, () => scenario(cluster));
    phase = "after the scenario";
    // The effects that the scenario started last must also be exposed to faults.
    await cluster.settle();
    await injector.stop();
    await cluster.settle();
    phase = "in the invariant";
    const holds = await runPhase(world, () => invariant(cluster, result));
    if (holds === false) throw new Error("the invariant returned false");
    await world.close();
    return injector.injected;
  } catch (error) {
    const cause = await world.close().then(
      () => error,
      (failure: unknown) => failure,
    );
    throw new SimulationError(seed, phase, injector.injected, cause);
  }
}

/** Runs user code, for whose real I/O the virtual time waits. */
async function runPhase<Result>(world: World, task: () => Result): Promise<Awaited<Result>> {
  const ended = new AbortController();
  const late = world.sleep(phaseMsMax).then(() => {
    throw new Error("it did not finish within 10 years of virtual time");
  });
  try {
    return await Promise.race([world.driver.realIo.track(task, ended.signal), late]);
  } finally {
    ended.abort();
  }
}

function formatFailureReport(seed: number, phase: string, faults: readonly InjectedFault[], cause: unknown): string {
  const omitted = Math.max(0, faults.length - faultsShownMax);
  const isUnknown = cause instanceof QuorateError && cause.outcome === "unknown";
  return [
    `seed ${seed} failed ${phase}: ${messageOf(cause)}`,
    ...(isUnknown
      ? ["The outcome of a call was unknown. Pass an idempotencyKey, so that the client can retry it."]
      : []),
    faults.length === 0 ? "No fault was injected." : "Injected faults:",
    ...(omitted === 0 ? [] : [`  (${omitted} earlier faults)`]),
    ...faults.slice(omitted).map(({ atMs, description }) => `  ${(atMs / 1_000).toFixed(3)}s: ${description}`),
    `To replay it, run the test with QUORATE_SEED=${seed}, or pass seeds: [${seed}].`,
  ].join("\n");
}
