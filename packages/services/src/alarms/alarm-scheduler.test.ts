import type { Current } from "@quorate/replica";
import { expect, it } from "vitest";
import { MovedClock } from "../base/manual-clock.test-support.ts";
import { AlarmScheduler } from "./alarm-scheduler.ts";

const day = 1_700_000_000_000;

/** A register with alarms after so many milliseconds. */
const withAlarms = (alarms: Readonly<Record<string, number>>, set = "op"): Current => ({
  payload: new Uint8Array(0),
  revision: "r",
  version: 1,
  tag: JSON.stringify({
    alarms: Object.fromEntries(
      Object.entries(alarms).map(([name, ms]) => [name, { at: day + ms, transition: "t", set }]),
    ),
  }),
});

function clockOf({ rank = 0, behindMs = 0 } = {}) {
  const clock = new MovedClock();
  const alarms = new AlarmScheduler(clock);
  const rung: (readonly [register: string, name: string])[] = [];
  const state = { behindMs, failures: 0, againMs: undefined as number | undefined };
  alarms.begin({
    rankOf: () => rank,
    time: () => day + clock.now() - state.behindMs,
    fire: async (register, { name }) => {
      if (state.failures-- > 0) throw new Error("no quorum");
      rung.push([register, name]);
      return state.againMs;
    },
  });
  return { clock, alarms, rung, state };
}

it("rings each alarm when its time has come, the next one of an instance after it", async () => {
  const { clock, alarms, rung } = clockOf();
  alarms.stored("machine/m/a", withAlarms({ late: 9_000, soon: 1_000 }), true);
  alarms.stored("machine/m/b", withAlarms({ taken: 2_000 }), true);
  expect(alarms.size).toBe(2);
  await clock.move(999);
  expect(rung).toEqual([]);
  await clock.move(500);
  expect(rung).toEqual([["machine/m/a", "soon"]]);
  alarms.stored("machine/m/a", withAlarms({ late: 9_000 }), true);
  alarms.stored("machine/m/b", undefined, true);
  await clock.move(20_000);
  expect(rung.map(([, name]) => name)).toEqual(["soon", "late"]);
});

it("R24: rings by the time that the members agree on, and not by its own", async () => {
  const { clock, alarms, rung, state } = clockOf({ behindMs: 600_000 });
  alarms.stored("machine/m/a", withAlarms({ one: 1_000 }), true);
  await clock.move(500_000);
  expect(rung).toEqual([]);
  // The clock that was wrong is set right.
  state.behindMs = 0;
  alarms.stored("machine/m/a", withAlarms({ two: 501_000 }, "later"), true);
  await clock.move(1_300);
  expect(rung).toEqual([["machine/m/a", "two"]]);
});

it("another member rings what the one that changed the instance last does not", async () => {
  const { clock, alarms, rung } = clockOf();
  alarms.stored("machine/m/a", withAlarms({ one: 1_000 }), false);
  await clock.move(1_300);
  expect(rung).toEqual([]);
  await clock.move(400);
  expect(rung).toEqual([["machine/m/a", "one"]]);
});

it("rings what became due while all were away in the order of its time, and tries again after a failure", async () => {
  const { clock, alarms, rung, state } = clockOf({ behindMs: -100_000 });
  state.failures = 1;
  for (const ms of [5_000, 1_000, 9_000, 3_000]) {
    alarms.stored(`machine/m/${ms}`, withAlarms({ late: ms }), true);
    await clock.move(100);
  }
  expect(rung).toEqual([]);
  await clock.move(2_000);
  expect(rung.map(([register]) => register.slice(10))).toEqual(["3000", "5000", "9000", "1000"]);
});

it("rings in time what another member left, though no alarm could ring for long before", async () => {
  const { clock, alarms, rung, state } = clockOf();
  state.failures = Number.POSITIVE_INFINITY;
  alarms.stored("machine/m/a", withAlarms({ one: 1_000 }), true);
  await clock.move(100_000);
  state.failures = 0;
  await clock.move(1_500);
  alarms.stored("machine/m/a", undefined, true);
  alarms.stored("machine/m/b", withAlarms({ two: 110_000 }), false);
  await clock.move(15_000);
  expect(rung).toEqual([
    ["machine/m/a", "one"],
    ["machine/m/b", "two"],
  ]);
});

it("tries again when it is told to, unless there is another alarm by then", async () => {
  const { clock, alarms, rung, state } = clockOf();
  state.againMs = 10_000;
  alarms.stored("machine/m/a", withAlarms({ one: 1_000 }), true);
  await clock.move(9_000);
  expect(rung).toHaveLength(1);
  await clock.move(3_000);
  expect(rung).toHaveLength(2);
  alarms.stored("machine/m/a", withAlarms({ two: 13_000 }, "later"), true);
  await clock.move(1_500);
  expect(rung.at(-1)).toEqual(["machine/m/a", "two"]);
});

it("rings in time though the time of day has jumped, as it does when the machine has slept", async () => {
  const { clock, alarms, rung, state } = clockOf();
  alarms.stored("machine/m/a", withAlarms({ one: 600_000 }), true);
  await clock.move(10_000);
  state.behindMs = -580_000;
  await clock.move(9_000);
  expect(rung).toEqual([]);
  await clock.move(1_500);
  expect(rung).toEqual([["machine/m/a", "one"]]);
  alarms.stop();
});

it("calls an instance once at a time, and again for what came meanwhile", async () => {
  const clock = new MovedClock();
  const alarms = new AlarmScheduler(clock);
  const rung: (readonly [name: string, atMs: number])[] = [];
  alarms.begin({
    rankOf: () => 0,
    time: () => day + clock.now(),
    fire: async (register, { name }) => {
      rung.push([name, clock.now()]);
      if (name === "one") alarms.stored(register, withAlarms({ two: 1_000 }), true);
      await new Promise<void>((resolve) => void clock.after(1_000, resolve));
      return undefined;
    },
  });
  alarms.stored("machine/m/a", withAlarms({ one: 1_000 }), true);
  await clock.move(5_000);
  expect(rung).toEqual([
    ["one", 1_000],
    ["two", 2_000],
  ]);
  alarms.stop();
});

it("takes over from another member as soon as before, however often it tried what it cannot ring", async () => {
  const { clock, alarms, rung, state } = clockOf();
  state.againMs = 10_000;
  alarms.stored("machine/m/a", withAlarms({ stuck: 1_000 }), false);
  await clock.move(200_000);
  state.againMs = undefined;
  alarms.stored("machine/m/b", withAlarms({ two: 201_000 }), false);
  await clock.move(3_000);
  expect(rung.at(-1)).toEqual(["machine/m/b", "two"]);
  expect(rung.length).toBeGreaterThan(15);
  alarms.stop();
});

it("is not held up by alarms that are set for the past", async () => {
  const { clock, alarms, rung } = clockOf();
  await clock.move(20_000);
  alarms.stored("machine/m/a", withAlarms({ one: 21_000 }), true);
  for (let turn = 0; turn < 20; turn++) {
    alarms.stored(`machine/m/past-${turn}`, withAlarms({ past: -100_000 }), true);
    await clock.move(100);
  }
  expect(rung).toContainEqual(["machine/m/a", "one"]);
  alarms.stop();
});

it("an alarm that was set while the clocks were wrong comes in time once they are right", async () => {
  const { clock, alarms, rung, state } = clockOf({ behindMs: 600_000 });
  alarms.stored("machine/m/a", withAlarms({ one: 5_000 }), true);
  await clock.move(4_000);
  state.behindMs = 0;
  await clock.move(2_500);
  expect(rung).toEqual([["machine/m/a", "one"]]);
});
