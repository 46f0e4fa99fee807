import { hangMs } from "@quorate/harness/wait";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { Driver } from "./generators/driver.ts";
import { withTimestamp } from "./generators/timestamps.ts";
import { createEtcdDriver } from "./generators/etcd.ts";
import { createEtcd3Driver } from "./generators/etcd3.ts";
import { formatKey } from "./generators/loops.ts";
import { createSessionDriver } from "./generators/session.ts";
import { totalBalance } from "./generators/transfer.ts";
import { createUnaryDriver } from "./generators/unary.ts";
import { startWatchers } from "./generators/watchers.ts";
import { findTools } from "./report/machine-facts.ts";
import type { Sample } from "./samples/sample.ts";
import { applicationCell, applications } from "./workloads/applications.ts";
import { type Testbed, createTestbed, endpointsOf } from "./workloads/testbed.ts";
import type { Cell } from "./workloads/cell.ts";
import { contendersFor } from "./workloads/contenders.ts";
import { throughputCell } from "./workloads/throughput.ts";

const tools = findTools();
let testbed: Testbed;

beforeAll(() => {
  testbed = createTestbed(50, () => undefined);
});
afterAll(() => testbed.close());

async function measureOnce(cell: Cell): Promise<readonly Sample[]> {
  const samples: Sample[] = [];
  const timing = { repetitions: 1, warmUpMs: 100, measureMs: 1_000, jitWarmUpMs: 0 };
  await cell.run({ ...timing, tools, testbed, record: (sample) => samples.push(sample), log: () => undefined });
  return samples;
}

it.each(["put", "get", "modify"] as const)(
  "the benchmark measures a %s with every installed system and load generator",
  async (operation) => {
    const samples = await measureOnce(throughputCell(operation, 4, 128));
    expect(samples.map(({ contender }) => contender)).toEqual(contendersFor({ operation, inFlight: 4 }, { tools }));
    for (const { contender, metrics, errors } of samples) {
      expect(errors, contender).toEqual({});
      expect(metrics["perSecond"], contender).toBeGreaterThan(0);
      expect(metrics["meanMs"], contender).toBeGreaterThan(0);
    }
  },
);

it.each(applications)(
  "the benchmark measures $title without a failure, and counts replication rounds and disk syncs",
  async (application) => {
    const samples = await measureOnce(
      applicationCell({ ...application, keys: Math.min(application.keys, 50), inFlight: 3 }),
    );
    const measured = samples.map(({ contender }) => contender);
    expect(measured).toContain("quorate clients");
    expect(measured.includes("etcd3 clients")).toBe(tools.etcd !== undefined);
    for (const { contender, metrics, errors } of samples) {
      expect(errors, contender).toEqual({});
      for (const name of ["perSecond", "rounds", "syncs"])
        expect(metrics[name], `${contender} ${name}`).toBeGreaterThan(0);
    }
  },
);

it("the transfer benchmark preserves the total balance with every driver", async () => {
  for (const [name, driver] of await createDrivers()) {
    const accounts = Array.from({ length: 3 }, (_, index) => `${name}/few/${index}`);
    const readBalances = async (): Promise<readonly Uint8Array[]> =>
      (await driver.list(`${name}/few/`)).map(({ value }) => value);
    await Promise.all(accounts.map((account) => driver.put(account, Buffer.alloc(16, 7))));
    const before = await readBalances();
    const [first = "", ...others] = accounts;
    await Promise.all(others.map((other) => driver.transfer([first, other], () => false)));
    const after = await readBalances();
    expect(after, name).not.toEqual(before);
    expect(totalBalance(after), name).toBe(totalBalance(before));
    driver.close();
  }
});

it("the watch benchmark delivers the final values with every driver that supports watches", async () => {
  for (const [name, driver] of await createDrivers()) {
    if (driver.watch === undefined) continue;
    const keys = { prefix: `${name}/watched`, count: 10, digits: 1 };
    const watchers = await startWatchers(driver, { keys, watchers: 100, withinMs: hangMs });
    const puts = Array.from({ length: 10 }, (_, index) =>
      driver.put(formatKey(keys, index), withTimestamp(Buffer.alloc(8))),
    );
    const { operations, errors } = await watchers.record(0, Promise.all(puts));
    expect(errors, name).toEqual({});
    expect(operations, name).toBeLessThanOrEqual(100);
    watchers.close();
  }
});

async function createDrivers(): Promise<readonly (readonly [string, Driver])[]> {
  const quorate = endpointsOf(await testbed.cluster("session"));
  const ours = [
    ["session", createSessionDriver(quorate)],
    ["unary", createUnaryDriver(quorate)],
  ] as const;
  if (tools.etcd === undefined) return ours;
  const etcd = endpointsOf(await testbed.cluster("etcd"));
  return [...ours, ["etcd", createEtcdDriver(etcd)], ["etcd3", createEtcd3Driver(etcd)]];
}
