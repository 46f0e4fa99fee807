import { type AlarmRun, type Alarms, type RecurringAlarm, type Schedule, defineMachine } from "@quorate/machine";
import { describe, expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { testCluster } from "./cluster.ts";
import { simulate } from "./simulate.ts";

const ignore = (): void => {};
const log = { debug: ignore, info: ignore, warn: ignore, error: ignore };

type Run = AlarmRun & { readonly now: number };

const clock = defineMachine({
  name: "clock",
  initial: { runs: [] as Run[], isBroken: false },
  transitions: {
    set: { input: z.any(), apply: (state, alarms: Alarms<RecurringAlarm>) => ({ state, alarms }) },
    toggle: { apply: (state) => ({ state: { ...state, isBroken: !state.isBroken } }) },
    /** Its input is added to its result. */
    tick: {
      input: z.any(),
      apply(state, result: object, { alarm, now }) {
        if (state.isBroken) throw new Error("broken", { cause: new Error("the spring") });
        return { state: { ...state, runs: [...state.runs, { ...(alarm as AlarmRun), now }] }, ...result };
      },
    },
  },
});

const tick = (schedule: Schedule, input: object = {}): Alarms<RecurringAlarm> => ({
  tick: { ...schedule, transition: "tick", input },
});

async function start(alarms: Alarms<RecurringAlarm>, nodes = 3) {
  const cluster = await testCluster({ machines: [clock], log, nodes });
  onTestFinished(cluster.close);
  const instance = cluster.client.machine(clock, "a");
  await instance.execute("set", alarms);
  return {
    cluster,
    instance,
    readRuns: async () => (await instance.get()).state.runs,
    listAlarms: () => cluster.client.alarms(clock, "a"),
    listFailures: async () => {
      const failures = [];
      for await (const failure of cluster.client.failures.list()) failures.push(failure);
      return failures;
    },
  };
}

/** Expects that each scheduled time has run once or was counted as missed. */
function expectContiguous(runs: readonly Run[], everyMs: number): void {
  const following = runs.map(({ scheduledAt, missed }) => scheduledAt + (missed + 1) * everyMs);
  expect(runs.slice(1).map(({ scheduledAt }) => scheduledAt)).toEqual(following.slice(0, -1));
}

describe("a recurring alarm", () => {
  it("runs 600 times in ten minutes with everyMs: 1000", async () => {
    const { cluster, readRuns } = await start(tick({ everyMs: 1_000 }));
    await cluster.advance("10m");
    const runs = await readRuns();
    expect(runs).toHaveLength(600);
    expectContiguous(runs, 1_000);
    expect(runs.filter(({ now, scheduledAt }) => now < scheduledAt || now > scheduledAt + 10)).toEqual([]);
  });

  it("neither repeats nor shifts a run during a rolling restart", async () => {
    const { cluster, readRuns } = await start(tick({ everyMs: 1_000 }));
    for (const node of [...cluster.nodes, ...cluster.nodes]) {
      cluster.crash(node);
      await cluster.advance(3_300);
      cluster.restart(node);
      await cluster.advance(1_700);
    }
    const runs = await readRuns();
    expectContiguous(runs, 1_000);
    expect(runs.at(-1)?.nextAt).toBeGreaterThan(cluster.now - 1_000);
  });

  it.each([{ everyMs: 3_600_000 }, { cron: "@hourly" }])("runs once for an outage: %o", async (schedule) => {
    const { cluster, readRuns } = await start(tick(schedule));
    await cluster.advance("90m");
    for (const node of cluster.nodes) cluster.crash(node);
    await cluster.advance("5h");
    for (const node of cluster.nodes) cluster.restart(node);
    await cluster.advance("1h");
    const runs = await readRuns();
    expect(runs.map(({ missed }) => missed)).toEqual([0, 4, 0]);
    expectContiguous(runs, 3_600_000);
  });

  it("runs once on every day of a year, across both clock changes", async () => {
    const schedule = { cron: "30 2 * * *", timeZone: "Europe/Berlin" };
    const { cluster, readRuns, listAlarms } = await start(tick(schedule), 1);
    await cluster.advance(365 * 86_400_000);
    const times = (await readRuns()).map(({ now }) => new Date(now).toLocaleString("sv", schedule));
    expect([times.length, new Set(times.map((time) => time.slice(0, 10))).size]).toEqual([365, 365]);
    expect(times.filter((time) => !time.endsWith("02:30:00"))).toEqual(["2030-03-31 03:00:00"]);
    expect(await listAlarms()).toMatchObject([{ ...schedule, at: new Date("2031-01-01T01:30Z") }]);
  });

  it("keeps its next run and takes the new input when the same schedule is set again", async () => {
    const { cluster, instance, listAlarms } = await start(tick({ everyMs: 5_000 }));
    const [before] = await listAlarms();
    await cluster.advance("2s");
    await instance.execute("set", tick({ everyMs: 5_000 }, { output: 1 }));
    expect(await listAlarms()).toEqual([{ ...before, everyMs: 5_000, input: { output: 1 } }]);
  });

  it("can replace and cancel itself", async () => {
    const second = tick({ everyMs: 3_000 }, { alarms: { tick: null } });
    const { cluster, readRuns, listAlarms } = await start(tick({ everyMs: 1_000 }, { alarms: second }));
    await cluster.advance("10s");
    expect((await readRuns()).map(({ nextAt, scheduledAt }) => nextAt - scheduledAt)).toEqual([1_000, 3_000]);
    expect(await listAlarms()).toEqual([]);
  });

  it("continues after a failed run, which can be retried beside it", async () => {
    const { cluster, instance, readRuns, listAlarms, listFailures } = await start(tick({ everyMs: 60_000 }));
    const retry = async (): Promise<void> => {
      await cluster.client.failures.retry((await listFailures())[0]?.failureId ?? "");
      await cluster.settle();
    };
    await instance.execute("toggle");
    await cluster.advance("150s");
    const stack = expect.stringMatching(/^Error: broken\n +at .*Caused by: Error: the spring/s);
    expect(await listFailures()).toMatchObject([{ name: "tick", count: 2, stack }]);
    const pending = await listAlarms();
    await retry();
    expect(await listFailures()).toMatchObject([{ name: "tick (retry)" }]);
    await instance.execute("toggle");
    await retry();
    expect(await readRuns()).toMatchObject([{ name: "tick", nextAt: pending[0]?.at.getTime() }]);
    expect([await listAlarms(), await listFailures()]).toEqual([pending, []]);
  });

  it("survives a deployment, and its input is migrated for every run", async () => {
    const { cluster, readRuns } = await start(tick({ everyMs: 60_000 }));
    const next = defineMachine({
      name: "clock",
      version: 2,
      initial: { runs: [] as string[] },
      migrate: () => ({ runs: [] }),
      transitions: {
        tick: {
          input: z.string(),
          migrateInput: () => "new",
          apply: ({ runs }, input) => ({ state: { runs: [...runs, input] } }),
        },
      },
    });
    cluster.deploy([next]);
    await cluster.advance("150s");
    expect(await readRuns()).toEqual(["new", "new"]);
  });
});

describe("settle", () => {
  it("ends although every run starts an effect that outlasts the interval", async () => {
    const { cluster } = await start(tick({ everyMs: 2_000 }, { effects: { poll: { type: "poll" } } }));
    cluster.client.work("clock", { poll: () => cluster.sleep("5s") });
    await cluster.advance("3s");
    await expect(cluster.settle({ timeout: "2m" })).resolves.toBeUndefined();
  });

  it("ends although recurring alarms leave no pause between writes", async () => {
    const simulation = simulate({
      machines: [clock],
      seeds: 1,
      async scenario({ client, settle }) {
        for (let startAt = 0; startAt < 100; startAt += 10) {
          const id = String(startAt);
          await client.machine(clock, id).execute("set", tick({ everyMs: 100, startAt }), { idempotencyKey: id });
        }
        await settle({ timeout: "10s" });
      },
      invariant: () => true,
    });
    await expect(simulation).resolves.toBeDefined();
  });
});
