import { describe, expect, it } from "vitest";
import { currentHealth } from "../../cluster/health/checks.ts";
import { VirtualCluster } from "../../testing/virtual-cluster.test-support.ts";
import { JobCluster } from "../effects/effects.test-support.ts";
import { updateEffects } from "../effects/store.ts";
import { createTestClient, job } from "../failures/failures.test-support.ts";
import { inlineMachines } from "../transitions/inline.ts";
import { correctedTime } from "../transitions/recurrence.ts";

const dayMs = 24 * 3_600_000;
const yearMs = 365 * dayMs;

async function start(names: readonly [string, ...string[]]) {
  const cluster = await VirtualCluster.of(names, { optionsOf: () => ({ machines: inlineMachines([job]) }) });
  const calls = () => createTestClient(cluster.node("n1"));
  const setClocks = (errorMs: number): void => {
    for (const name of names) cluster.host(name).wallErrorMs = errorMs;
  };
  return {
    cluster,
    setClocks,
    set: (timing: object) => calls().run("do", { alarms: { tick: { ...timing, transition: "note", input: 1 } } }),
    problems: () => currentHealth(cluster.node("n1")).problems.map(({ kind }) => kind),
    runsWithin: async (ms: number): Promise<number> => {
      const count = async (): Promise<number> => ((await calls().state()) as unknown[]).length;
      const before = await count();
      await cluster.sleep(ms);
      return (await count()) - before;
    },
  };
}

describe("R77: after the clocks were a year ahead", () => {
  it.each([
    [["n1"], { everyMs: 60_000 }],
    [["n1", "n2", "n3"], { cron: "* * * * *" }],
  ] as const)("a recurring alarm on %j with %j continues", async (names, timing) => {
    const { cluster, setClocks, set, runsWithin, problems } = await start(names);
    await set(timing);
    await cluster.sleep(10_000);
    setClocks(yearMs);
    expect(await runsWithin(3_000)).toBe(1);
    setClocks(0);
    await cluster.sleep(130_000);
    expect([await runsWithin(120_000), problems()]).toEqual([2, []]);
  });

  it("a recurring alarm continues if the clock was corrected while the node was down", async () => {
    const { cluster, setClocks, set, runsWithin } = await start(["n1"]);
    await set({ everyMs: 1_000 });
    setClocks(yearMs);
    await cluster.sleep(3_000);
    await cluster.stop("n1");
    setClocks(0);
    await cluster.start("n1");
    await cluster.sleep(10_000);
    expect(await runsWithin(5_000)).toBe(5);
  });

  it("an alarm that was set meanwhile is reported until it is set again", async () => {
    const { cluster, setClocks, set, runsWithin, problems } = await start(["n1"]);
    setClocks(yearMs);
    await set({ afterMs: 30_000 });
    await cluster.sleep(3_000);
    setClocks(0);
    await cluster.sleep(10_000);
    expect(problems()).toEqual(["alarm-delayed"]);
    await set({ afterMs: 30_000 });
    expect([await runsWithin(31_000), problems()]).toEqual([1, []]);
  });
});

it.each(["briefly", "at a start"])("R77: a clock that is behind %s causes no extra run", async (when) => {
  const { cluster, setClocks, set, runsWithin } = await start(["n1"]);
  await set({ everyMs: dayMs });
  await cluster.sleep(3_000);
  if (when === "at a start") await cluster.stop("n1");
  setClocks(-yearMs);
  if (when === "at a start") await cluster.start("n1");
  await cluster.sleep(when === "briefly" ? 3_000 : 30_000);
  setClocks(0);
  expect(await runsWithin(20_000)).toBe(0);
});

it.each([
  ["a distant start", { everyMs: 1_000, startAt: yearMs }, yearMs, yearMs],
  ["a daily run that came ten minutes early", { cron: "0 3 * * *" }, dayMs + 3 * 3_600_000, dayMs + 3 * 3_600_000],
  ["a daily run that came a year early", { cron: "0 3 * * *" }, yearMs + 3 * 3_600_000, dayMs + 3 * 3_600_000],
])("R77: no scheduled time is repeated after %s", (_, schedule, at, expected) => {
  expect(correctedTime(schedule, at, 170 * 60_000)).toBe(expected);
});

it("R34: a start shortens the long default deadline that is stored for a worker without an ID", async () => {
  const jobs = await JobCluster.start();
  await jobs.startEffects("1", { x: {}, y: { type: "slow", timeoutMs: dayMs }, z: { type: "other" } });
  await jobs.claimOne();
  await jobs.claimOne("a", { types: ["slow"] });
  // The stored deadline is a whole `timeoutMs` away.
  const now = jobs.nodes.node("a").replica().time() ?? 0;
  await updateEffects(
    jobs.nodes.node("a"),
    "machine/job/1",
    (effects) => effects.filter(({ name }) => name === "x").map((each) => ({ ...each, at: now + each.timeoutMs })),
    Number.POSITIVE_INFINITY,
  );
  const others = (await jobs.pendingEffects("1")).slice(1);
  await jobs.nodes.cluster.stop("a");
  await jobs.nodes.cluster.start("a");
  await jobs.sleep(30_000);
  expect(await jobs.claimOne("b")).toMatchObject({ name: "x", attempt: 2 });
  expect((await jobs.pendingEffects("1")).slice(1)).toEqual(others);
});
