import { streamOf } from "@quorate/simulator/services";
import { expect, it, vi } from "vitest";
import { ManualClock } from "./manual-clock.test-support.ts";
import { Scheduler, type SchedulerOptions } from "./scheduler.ts";

it("the scheduler runs each task once at its due time, after random rescheduling and cancellation", async () => {
  const [clock, random] = [new ManualClock(), streamOf(Number(process.env["SEED"] ?? 1))];
  const scheduler = new Scheduler(clock);
  const [expected, ran] = [new Map<string, number>(), [] as (readonly [string, number])[]];
  scheduler.start({ rankOf: () => 0, act: async (register) => void ran.push([register, clock.now()]) });
  for (let step = 0; step < 5_000; step++) {
    const [register, inMs] = [`r${random.below(1_000)}`, 200 * random.between(1, 500)];
    if (random.chance(0.3)) {
      scheduler.clear(register);
      expected.delete(register);
    } else {
      scheduler.set(register, inMs, inMs);
      expected.set(register, inMs);
    }
  }
  await clock.advance(100_000);
  expect(new Map(ran)).toEqual(expected);
  expect([ran.length, scheduler.size]).toEqual([expected.size, 0]);
});

it("the scheduler sets one timer for any number of waiting tasks", async () => {
  const clock = new ManualClock();
  const after = vi.spyOn(clock, "after");
  const scheduler = new Scheduler(clock);
  scheduler.start({ rankOf: () => 0, act: async () => {} });
  for (let index = 0; index < 20_000; index++) scheduler.set(`r${index}`, 60_000 + 1_000 * index, index);
  await clock.advance(59_000);
  expect(after).toHaveBeenCalledTimes(1);
});

it("the scheduler processes a bounded number of due tasks in one turn of the event loop", async () => {
  const clock = new ManualClock();
  const perTimer: number[] = [];
  const withNewTurnCounter = (task: () => void) => () => {
    perTimer.push(0);
    task();
  };
  const scheduler = new Scheduler({
    now: clock.now,
    defer: clock.defer,
    after: (ms, task) => clock.after(ms, withNewTurnCounter(task)),
  });
  const rankOf = (): number => {
    perTimer.push(perTimer.pop()! + 1);
    return 1;
  };
  scheduler.start({ rankOf, act: async () => {} });
  for (let index = 0; index < 3_500; index++) scheduler.set(`r${index}`, 1_000, index);
  await clock.advance(1_000);
  expect(perTimer).toEqual([1_000, 1_000, 1_000, 500]);
});

it.each([
  { state: "is not a member", rank: undefined, callsMax: 11 },
  { state: "has no quorum", rank: 0, callsMax: 51 * 128 },
])("the scheduler does not busy-poll overdue tasks while the node $state", async ({ rank, callsMax }) => {
  const clock = new ManualClock();
  const scheduler = new Scheduler(clock);
  const rankOf = vi.fn<SchedulerOptions["rankOf"]>(() => rank);
  const act = vi.fn<SchedulerOptions["act"]>(() => Promise.reject(new Error("no quorum")));
  scheduler.start({ rankOf, act });
  for (let index = 0; index < 10_000; index++) scheduler.set(`r${index}`, 0, index);
  await clock.advance(10_000);
  const { length } = (rank === undefined ? rankOf : act).mock.calls;
  expect(length).toBeGreaterThan(1);
  expect(length).toBeLessThanOrEqual(callsMax);
  expect(scheduler.size).toBe(10_000);
});

it.each([
  [1, 800],
  [300, 1_800],
])("with phases of %i ms, the third member takes a task over after %i ms", async (phaseMs, afterMs) => {
  const [clock, ranAtMs] = [new ManualClock(), [] as number[]];
  const scheduler = new Scheduler(clock);
  scheduler.start({ rankOf: () => 2, phaseMs: () => phaseMs, act: async () => void ranAtMs.push(clock.now()) });
  scheduler.set("r", 0, 0);
  await clock.advance(5_000);
  expect(ranAtMs).toEqual([afterMs]);
});

it("groups share the concurrent tasks equally, and one without any starts at once", async () => {
  const [clock, running] = [new ManualClock(), new Set<string>()];
  const scheduler = new Scheduler(clock);
  const act = async (register: string): Promise<void> => {
    running.add(register);
    await clock.sleep(1_000);
    running.delete(register);
  };
  scheduler.start({ rankOf: () => 0, concurrency: 4, groupOf: (register) => register.charAt(0), act });
  const groups = () =>
    Array.from(running, (register) => register.charAt(0))
      .toSorted()
      .join("");
  for (let index = 0; index < 20; index++) scheduler.set(`a${index}`, 0, 0);
  for (let index = 0; index < 20; index++) scheduler.set(`b${index}`, 200, 1);
  await clock.advance(300);
  expect(groups()).toBe("aaaab");
  await clock.advance(1_000);
  expect(groups()).toBe("aabb");
});

it("a member takes over a task in time although it is scheduled again and again", async () => {
  const clock = new ManualClock();
  const scheduler = new Scheduler(clock);
  const ranAtMs: number[] = [];
  scheduler.start({ rankOf: () => 2, act: async () => void ranAtMs.push(clock.now()) });
  for (let step = 0; step < 3; step++) {
    scheduler.set("r", 0, 0);
    await clock.advance(300);
  }
  expect(ranAtMs).toEqual([800]);
});
