import { createCpuCgroup } from "@quorate/harness";
import { Network } from "@quorate/harness/network";
import type { StoreNode } from "../clusters/cluster.ts";
import { startStore } from "../clusters/start.ts";
import { driverOptions } from "../generators/driver.ts";
import { startGenerator } from "../generators/generator.ts";
import { type Load, type LoadReport, type Surge, type SurgeReport, VALUE_BYTES } from "../generators/load.ts";
import { buildStockClient, runStockLoad, runStockSurge } from "../generators/stock.ts";
import type { Measurement } from "../samples/sample.ts";
import type { Cell, Run, Suite } from "../suite.ts";
import type { System } from "../systems.ts";

export interface OverloadCell extends Cell {
  readonly client: "go" | "npm";
  /** What limits the nodes, so that a generator on the same machine can exceed their capacity. */
  readonly limit: "cpu" | "link";
  /** The offered load, as a multiple of the capacity. */
  readonly factor: 2 | 5 | 20;
}

const timeoutMs = 2_000;
const leaseTtlMs = 3_000;
/** After the overload, half of the capacity is offered for this long. */
const calmMs = 3_000;
const bandwidth = { bytesPerSecond: 125_000, delayMs: 10 };
/** The quota of each node. It is lower where the generator must offer more. */
const cores = { go: { 2: 0.3, 5: 0.2, 20: 0.1 }, npm: { 2: 0.2, 5: 0.15, 20: 0.1 } };
/** The failures after which a caller knows that its put had no effect. The last is that of `etcd3`. */
const refusal = /\(not-applied\)|too many requests|circuit breaker/;

const cells = (["go", "npm"] as const).flatMap((client) =>
  (["cpu", "link"] as const).flatMap((limit) =>
    ([2, 5, 20] as const).map((factor): OverloadCell => {
      const limited =
        limit === "cpu" ? `with ${cores[client][factor]} cores per node` : "at 1 Mbit/s between the nodes";
      const title = `puts at ${factor} times the capacity, ${limited} (${client === "go" ? "grpc-go" : "npm"})`;
      return { id: `overload/${client}/${limit}/${factor}x`, title, client, limit, factor };
    }),
  ),
);

/** Offers more puts than a cluster can serve, and then fewer. Each measurement has its own cluster. */
export const overloadSuite: Suite<OverloadCell> = {
  cells,
  supports: ["quorate", "etcd", "gateway"],
  timing: () => ({ repetitions: 1, jitWarmUpMs: 0, warmUpMs: 5_000, measureMs: 4_000 }),
  deploy: async ({ system }) => ({ measure: (cell, run) => measureOverload(system, cell, run) }),
};

async function measureOverload(system: System, cell: OverloadCell, run: Run): Promise<Measurement> {
  const { client, limit, factor } = cell;
  using proxies = limit === "link" ? new Network() : undefined;
  await using cluster = await startStore(system, { proxies });
  await using generator = await (client === "go" ? openGo : openNpm)(system, cluster.nodes);
  const valueBytes = limit === "link" ? 1_000 : VALUE_BYTES;
  const pace = { kind: "closed", inFlight: limit === "link" ? 48 : 192 } as const;
  const puts = { operation: "create", pace, keys: { prefix: "new", count: 1 }, valueBytes, seed: run.seed } as const;
  // V8 optimizes the code before the limit applies, also that which refuses calls. Under a quota it would compile for
  // most of the measurement.
  const [warm] = await generator.run({ ...puts, warmUpMs: 0, measureMs: run.warmUpMs });
  const flood = { perSecond: (4 * warm.operations) / warm.seconds, ms: run.warmUpMs };
  if (limit === "cpu") {
    await generator.surge({ phases: [flood], valueBytes, leaseTtlMs, lagMsMax: 250 });
    await generator.run({ ...puts, seed: run.seed + 2, warmUpMs: 0, measureMs: run.warmUpMs / 2 });
  }

  using quotas = new DisposableStack();
  const names = cluster.nodes.map(({ name }) => name);
  proxies?.limit(names, bandwidth);
  for (const { pid } of limit === "cpu" ? cluster.nodes : []) {
    const cgroup = quotas.use(createCpuCgroup(cores[client][factor]));
    if (cgroup === undefined) return { metrics: {}, errors: { "not measured: cannot create a cgroup": 1 } };
    cgroup.add(pid);
  }
  const [closed] = await generator.run({ ...puts, seed: run.seed + 1, warmUpMs: 500, measureMs: 0.6 * run.measureMs });
  const capacity = closed.operations / closed.seconds;
  if (capacity === 0) throw new Error(`no put succeeded before the overload: ${JSON.stringify(closed.errors)}`);
  const phases = [
    { perSecond: factor * capacity, ms: timeoutMs + run.measureMs },
    { perSecond: capacity / 2, ms: calmMs },
  ];
  const report = await generator.surge({ phases, valueBytes, leaseTtlMs, lagMsMax: 250 });
  // A graceful stop would wait for the backlog.
  await Promise.all(cluster.nodes.map((node) => node.kill()));
  return summarizeSurge(report, capacity, { fromMs: timeoutMs, untilMs: timeoutMs + run.measureMs });
}

/** Judges a surge whose overload ends at `untilMs`. Rates count from `fromMs`, by which the queues have filled. */
export function summarizeSurge(
  { calls, lostLeases }: SurgeReport,
  capacity: number,
  { fromMs, untilMs }: Readonly<Record<"fromMs" | "untilMs", number>>,
): Measurement {
  const overCapacity = (times: readonly number[]): number =>
    (1_000 * times.filter((ms) => ms >= fromMs && ms < untilMs).length) / (untilMs - fromMs) / capacity;
  const { during = [], after = [] } = Object.groupBy(calls, ([sentMs]) => (sentMs < untilMs ? "during" : "after"));
  const errors: Record<string, number> = {};
  for (const [, , failure] of calls) if (failure !== "") errors[failure] = (errors[failure] ?? 0) + 1;
  const lastFailedMs = after.reduce((last, [ms, , failure]) => (failure === "" ? last : Math.max(last, ms)), untilMs);
  const recoveredMs = after.reduce(
    (first, [sentMs, endedMs]) => (sentMs > lastFailedMs ? Math.min(first, endedMs) : first),
    untilMs + calmMs,
  );
  const metrics = {
    capacity,
    offered: overCapacity(calls.map(([sentMs]) => sentMs)),
    goodput: overCapacity(calls.filter(([, , failure]) => failure === "").map(([, endedMs]) => endedMs)),
    unknownPercent: (100 * during.filter(([, , label]) => label !== "" && !refusal.test(label)).length) / during.length,
    lostLeases,
    recoveryMs: recoveredMs - untilMs,
  };
  return { metrics, errors };
}

interface SurgeGenerator extends AsyncDisposable {
  run(load: Load & { readonly pace: { kind: "closed" } }): Promise<readonly [LoadReport, ...LoadReport[]]>;
  surge(surge: Surge): Promise<SurgeReport>;
}

async function openGo(system: System, nodes: readonly StoreNode[]): Promise<SurgeGenerator> {
  const program = await buildStockClient();
  return {
    run: (load) => runStockLoad(program, system, nodes, load),
    surge: (surge) => runStockSurge(program, system, nodes, { ...surge, timeoutMs }),
    [Symbol.asyncDispose]: async () => undefined,
  };
}

/** Without discovery, because the advertised URLs are those of the relays. */
function openNpm(system: System, nodes: readonly StoreNode[]): Promise<SurgeGenerator> {
  const rotations = nodes.map((_, index) => [...nodes.slice(index), ...nodes.slice(0, index)]);
  return startGenerator(
    rotations.map((own) => ({ ...driverOptions(system, "npm", own), discovery: false, timeoutMs })),
  );
}
