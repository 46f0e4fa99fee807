import { hangMs } from "@quorate/harness/wait";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { actorSuite } from "./actors/suite.ts";
import { createDriver } from "./generators/create-driver.ts";
import { type ClientKind, type Driver, driverOptions } from "./generators/driver.ts";
import { formatKey } from "./generators/loops.ts";
import { buildStockClient, exampleRequirement, goRequirement, runStockLoad } from "./generators/stock.ts";
import { withTimestamp } from "./generators/timestamps.ts";
import { totalBalance } from "./generators/transfer.ts";
import { startWatchers } from "./generators/watchers.ts";
import { growthSuite } from "./growth/suite.ts";
import { readMachineFacts } from "./report/machine-facts.ts";
import { backupSuite, bulkSuite } from "./scenarios/bulk.ts";
import { contentionSuites } from "./scenarios/contention.ts";
import { failoverSuite } from "./scenarios/failover.ts";
import { historySuite, retryingSuite } from "./scenarios/instances.ts";
import { overloadSuite } from "./scenarios/overload.ts";
import { nearestRoundTripMs, regions, regionsSuite } from "./scenarios/regions.ts";
import { startSuite } from "./scenarios/start.ts";
import { transferSuite } from "./scenarios/transfer.ts";
import type { Cell, Deployment } from "./suite.ts";
import { resolveSystem } from "./systems.ts";
import { applicationSuites } from "./workloads/applications.ts";
import { deployStore } from "./workloads/deployment.ts";
import { operationSuites } from "./workloads/operations.ts";
import { exampleSuite, stockLargeSuite, stockSuite } from "./workloads/stock.ts";
import type { Workload } from "./workloads/workload.ts";

const tools = readMachineFacts();
const log = (): void => undefined;
const run = { warmUpMs: 100, measureMs: 1_000, seed: 1 };
const shrink = (cell: Workload): Workload => ({ ...cell, keys: Math.min(cell.keys, 50), callers: 3, timeFactor: 1 });

function contextFor(name: string) {
  const onClose = (step: () => unknown) => onTestFinished(async () => void (await step()));
  return { system: resolveSystem(name, log), variant: undefined, log, onClose };
}

async function expectMeasured<Kind extends Cell>(deployment: Deployment<Kind>, cells: readonly Kind[]): Promise<void> {
  for (const cell of cells) {
    const { metrics, errors } = await deployment.measure(cell, run);
    expect(errors, cell.id).toEqual({});
    const writes = /get|list/.test(cell.id) ? [] : ["rounds", "syncs"];
    for (const name of ["perSecond", "p50Ms", "nodeMicros", "residentMiB", ...writes])
      expect(metrics[name], `${cell.id} ${name}`).toBeGreaterThan(0);
  }
}

it("every actor workload runs on this checkout with correct results", async () => {
  const cells = actorSuite.cells.map((cell) => ({ ...cell, callers: 4 }));
  await expectMeasured(await actorSuite.deploy(contextFor("current")), cells);
});

it.for([
  ["perSecond", historySuite(4), "history"],
  ["listMs", retryingSuite(200), undefined],
] as const)("the history and listing workloads measure %s", async ([metric, suite, variant]) => {
  const deployment: Deployment = await suite.deploy({ ...contextFor("current"), variant });
  for (const cell of suite.cells) {
    const { metrics, errors } = await deployment.measure(cell, run);
    expect(errors).toEqual({});
    expect(metrics[metric]).toBeGreaterThan(0);
  }
});

it("a node is started twice on a copy of a store", async () => {
  const deployment = await startSuite(200, "current").deploy(contextFor("current"));
  const { metrics } = await deployment.measure({ id: "storage/start", title: "" }, run);
  for (const name of ["firstStartMs", "secondStartMs"]) expect(metrics[name], name).toBeGreaterThan(0);
});

it("every growth step runs with correct results", async () => {
  const suite = growthSuite(200);
  const deployment = await suite.deploy(contextFor("current"));
  for (const cell of suite.cells) {
    const { metrics } = await deployment.measure(cell, run);
    expect(metrics[cell.step === "restart" ? "resumeMs" : "heapMiB"], cell.id).toBeGreaterThan(0);
  }
});

it.for(["go", "npm"])(
  "a surge from %s below the capacity is served, and keeps its leases",
  async (client, { skip }) => {
    skip(client === "go" && tools.go === undefined, goRequirement);
    const cell = overloadSuite.cells.find(({ id }) => id === `overload/${client}/link/2x`)!;
    const deployment = await overloadSuite.deploy(contextFor("current"));
    const { metrics } = await deployment.measure({ ...cell, factor: 0.25 as 2 }, run);
    expect(metrics["goodput"]).toBeGreaterThan(0);
    expect(metrics["lostLeases"]).toBe(0);
  },
);

it.for(["current", "etcd"])("the bulk steps report every key on %s", async (name, { skip }) => {
  skip(name === "etcd" && tools.etcd === undefined, "etcd is not installed");
  const deployment = await bulkSuite(250).deploy(contextFor(name));
  const { metrics } = await deployment.measure({ id: "bulk/250", title: "" }, run);
  for (const step of ["import", "get", "list", "delete"]) expect(metrics[`${step}Ms`], step).toBeGreaterThan(0);
  const backup = await backupSuite(250).deploy(contextFor(name));
  expect((await backup.measure({ id: "backup/250", title: "" }, run)).metrics["backupMs"]).toBeGreaterThan(0);
});

it("the Go example measures batched puts", async ({ skip }) => {
  skip(tools.exampleGo === undefined, exampleRequirement);
  await expectMeasured(await deployStore(contextFor("current")), exampleSuite.cells.map(shrink));
});

it("the Go client measures large puts on members", async ({ skip }) => {
  skip(tools.go === undefined, goRequirement);
  await expectMeasured(await deployStore(contextFor("member")), stockLargeSuite.cells.map(shrink));
});

it.for(["current", "member", "etcd"])(
  "on %s, a lock waits for two round trips in every region",
  async (name, { skip }) => {
    skip(name === "etcd" && tools.etcd === undefined, "etcd is not installed");
    const deployment = await regionsSuite.deploy(contextFor(name));
    const { metrics, errors } = await deployment.measure(
      regionsSuite.cells.find(({ id }) => id === "regions/lock")!,
      run,
    );
    expect(errors).toEqual({});
    // Timers may fire up to a millisecond early in each direction.
    for (const region of regions)
      expect(metrics[`${region}MeanMs`]).toBeGreaterThan(2 * (nearestRoundTripMs[region] - 3));
    expect(metrics["W2DistantLeaderMs"] ?? Infinity).toBeGreaterThan(2 * nearestRoundTripMs.SEA);
  },
);

describe.for(["current", "etcd"])("on %s", (name) => {
  beforeEach(({ skip }) => skip(name === "etcd" && tools.etcd === undefined, "etcd is not installed"));

  it("each client measures each of its operations, with CPU time and memory", async () => {
    const all = [...applicationSuites, ...operationSuites(false)].flatMap(({ cells }) => cells);
    // A page needs more keys than this test writes.
    const cells = all.filter(({ operation }) => operation !== "list").map(shrink);
    const distinct = new Map(cells.map((cell) => [`${cell.client} ${cell.operation}`, cell]));
    await expectMeasured(await deployStore(contextFor(name), { machine: "tally" }), [...distinct.values()]);
  });

  it("every group of callers in the contention workloads completes operations", async () => {
    const lan = contentionSuites.at(0)!;
    const deployment = await lan.deploy(contextFor(name));
    for (const cell of lan.cells) {
      const { metrics, errors } = await deployment.measure(cell, run);
      expect(errors, cell.id).toEqual({});
      for (const group of cell.groups) expect(metrics[`${group.name}MeanMs`], cell.id).toBeGreaterThan(0);
    }
  });

  it("the Go client measures its cells, and counts missing keys and gRPC errors as failures", async ({ skip }) => {
    skip(tools.go === undefined, goRequirement);
    const context = contextFor(name);
    const store = await deployStore(context);
    await expectMeasured(store, stockSuite.cells.map(shrink));
    const [keys, pace] = [
      { prefix: "absent", count: 1 },
      { kind: "closed", inFlight: 1 },
    ] as const;
    const expectFailures = async (label: string): Promise<void> => {
      const load = { ...run, operation: "get", keys, pace, valueBytes: 128 } as const;
      const [report] = await runStockLoad(await buildStockClient(), context.system, store.cluster.nodes, load);
      expect([report.operations, report.longestGapMs, Object.keys(report.errors)]).toEqual([0, run.measureMs, [label]]);
    };
    await expectFailures("missing");
    await store.cluster.close();
    await expectFailures("gRPC 14");
  });

  it.for(transferSuite.cells)("$id adds a voter, and the data crosses the links", async (cell) => {
    const deployment = await transferSuite.deploy(contextFor(name));
    const { metrics } = await deployment.measure({ ...cell, keys: 50 }, run);
    expect(metrics["failedChanges"]).toBe(0);
    for (const metric of cell.megabits === undefined ? ["changeMs"] : ["timeOverLink", "sentPerByte"])
      expect(metrics[metric], metric).toBeGreaterThan(1);
  });

  it("failover reports the longest of three pauses, which in etcd includes an election", async () => {
    const deployment = await failoverSuite.deploy(contextFor(name));
    const { metrics } = await deployment.measure({ id: "failover", title: "" }, { ...run, warmUpMs: 1_000 });
    const { longestPauseMs, baselinePauseMs, ...pauses } = metrics;
    expect(baselinePauseMs).toBeGreaterThan(0);
    expect(Object.keys(pauses)).toHaveLength(3);
    expect(longestPauseMs).toBe(Math.max(...Object.values(pauses)));
    expect(pauses["node1PauseMs"]).toBeGreaterThan(name === "etcd" ? 500 : 0);
  });

  it.for(["npm", "grpc-js"] as const)(
    "concurrent transfers through the %s client preserve the total",
    async (client) => {
      const driver = await openDriver(name, client);
      const readBalances = async () => (await driver.list("few/")).map(({ value }) => value);
      await Promise.all(["few/0", "few/1", "few/2"].map((account) => driver.put(account, Buffer.alloc(16, 7))));
      const before = await readBalances();
      await Promise.all(["few/1", "few/2"].map((other) => driver.transfer(["few/0", other], () => false)));
      const after = await readBalances();
      expect(after).not.toEqual(before);
      expect(totalBalance(after)).toBe(totalBalance(before));
    },
  );

  it("watchers receive the final values", async () => {
    const driver = await openDriver(name, "session");
    const keys = { prefix: "watched", count: 10, digits: 1 };
    const watchers = await startWatchers(driver, { keys, watchers: 100, withinMs: hangMs });
    const puts = Array.from({ length: 10 }, (_, index) =>
      driver.put(formatKey(keys, index), withTimestamp(Buffer.alloc(8))),
    );
    const { operations, errors } = await watchers.record(0, Promise.all(puts));
    expect(errors).toEqual({});
    expect(operations).toBeLessThanOrEqual(100);
  });
});

async function openDriver(name: string, client: ClientKind): Promise<Driver> {
  const context = contextFor(name);
  const { cluster } = await deployStore(context);
  const driver = await createDriver(driverOptions(context.system, client, cluster.nodes));
  onTestFinished(() => driver.close());
  return driver;
}
