import type { Current, IndexEntry, IndexWindowOptions } from "@quorate/replica";
import { expect, it } from "vitest";
import { ManualClock } from "../../store/base/manual-clock.test-support.ts";
import { parseTag } from "../transitions/tag.ts";
import { AlarmScheduler, alarmEntries } from "./alarm-scheduler.ts";

const startMs = 1_700_000_000_000;

/** Creates a register whose alarms are due after the given delays, in milliseconds. */
const registerWithAlarms = (alarms: Readonly<Record<string, number>>, set = "op"): Current => ({
  payload: new Uint8Array(0),
  revision: "r",
  version: 1,
  tag: JSON.stringify({
    alarms: Object.fromEntries(
      Object.entries(alarms).map(([name, ms]) => [name, { at: startMs + ms, transition: "t", set }]),
    ),
  }),
});

/** An index whose window holds every entry. The tests in `assembly/pending-work.test.ts` use the real one. */
function createIndex() {
  const registers = new Map<string, Current | undefined>();
  const entries = new Map<string, IndexEntry>();
  let window: IndexWindowOptions;
  const ignore = (): void => {};
  const index = {
    count: () => entries.size,
    openWindow(options: IndexWindowOptions) {
      window = options;
      return { holdsAll: true, postpone: ignore, retryNow: ignore, close: ignore };
    },
  };
  const store = (key: string, current: Current | undefined, isOwn: boolean | undefined): void => {
    const old = entries.get(key);
    registers.set(key, current);
    if (entries.delete(key)) window.onLeave(old!, true);
    for (const { queue, order = 0, data = "" } of alarmEntries(parseTag(current?.tag))) {
      entries.set(key, { queue, group: "", order, key, id: "", data, position: `${order} ${key}` });
      window.onEnter(entries.get(key)!, isOwn);
    }
  };
  return { index, store, registers };
}

function setUp({ rank = 0, behindMs = 0 } = {}) {
  const clock = new ManualClock();
  const alarms = new AlarmScheduler(clock);
  const { index, store, registers } = createIndex();
  const fired: (readonly [register: string, name: string])[] = [];
  const state = { behindMs, failures: 0, againMs: undefined as number | undefined };
  alarms.begin({
    index,
    load: async (register) => registers.get(register),
    hasSeveralMachines: () => false,
    rankOf: () => rank,
    time: () => startMs + clock.now() - state.behindMs,
    fire: async (register, { name }) => {
      if (state.failures-- > 0) throw new Error("no quorum");
      fired.push([register, name]);
      if (state.againMs === undefined) store(register, undefined, true);
      return state.againMs;
    },
  });
  return { clock, alarms, store, registers, fired, state };
}

it("the alarm scheduler fires the alarms of an instance in order, each when it is due", async () => {
  const { clock, alarms, store, fired } = setUp();
  store("machine/m/a", registerWithAlarms({ late: 9_000, soon: 1_000 }), true);
  store("machine/m/b", registerWithAlarms({ taken: 2_000 }), true);
  expect(alarms.size).toBe(2);
  await clock.advance(999);
  expect(fired).toEqual([]);
  await clock.advance(500);
  expect(fired).toEqual([["machine/m/a", "soon"]]);
  store("machine/m/a", registerWithAlarms({ late: 9_000 }), true);
  store("machine/m/b", undefined, true);
  await clock.advance(20_000);
  expect(fired.map(([, name]) => name)).toEqual(["soon", "late"]);
});

it("R74: alarms fire by the cluster time, not by the local clock", async () => {
  const { clock, store, fired, state } = setUp({ behindMs: 600_000 });
  store("machine/m/a", registerWithAlarms({ one: 1_000 }), true);
  await clock.advance(500_000);
  expect(fired).toEqual([]);
  // The wrong clock is corrected.
  state.behindMs = 0;
  store("machine/m/a", registerWithAlarms({ two: 501_000 }, "later"), true);
  await clock.advance(1_300);
  expect(fired).toEqual([["machine/m/a", "two"]]);
});

it("R74: an alarm does not fire early if its register is newer than its index entry", async () => {
  const { clock, store, registers, fired } = setUp();
  store("machine/m/a", registerWithAlarms({ one: 1_000 }), true);
  registers.set("machine/m/a", registerWithAlarms({ one: 9_000 }));
  await clock.advance(8_000);
  expect(fired).toEqual([]);
});

it("an alarm fires after a takeover delay if another member last wrote the instance", async () => {
  const { clock, store, fired } = setUp();
  store("machine/m/a", registerWithAlarms({ one: 1_000 }), false);
  await clock.advance(1_300);
  expect(fired).toEqual([]);
  await clock.advance(400);
  expect(fired).toEqual([["machine/m/a", "one"]]);
});

it("alarms that are overdue at startup fire in order of due time, and a failed one is retried", async () => {
  const { clock, store, fired, state } = setUp({ behindMs: -100_000 });
  state.failures = 1;
  for (const ms of [5_000, 1_000, 9_000, 3_000]) {
    store(`machine/m/${ms}`, registerWithAlarms({ late: ms }), undefined);
  }
  await clock.advance(2_000);
  expect(fired.map(([register]) => register.slice(10))).toEqual(["3000", "5000", "9000", "1000"]);
});

it("a member takes over another member's alarm promptly after a long period of failed firings", async () => {
  const { clock, store, fired, state } = setUp();
  state.failures = Number.POSITIVE_INFINITY;
  store("machine/m/a", registerWithAlarms({ one: 1_000 }), true);
  await clock.advance(100_000);
  state.failures = 0;
  await clock.advance(1_500);
  store("machine/m/a", undefined, true);
  store("machine/m/b", registerWithAlarms({ two: 110_000 }), false);
  await clock.advance(15_000);
  expect(fired).toEqual([
    ["machine/m/a", "one"],
    ["machine/m/b", "two"],
  ]);
});

it("an alarm is retried after the requested delay, unless a new alarm has replaced it", async () => {
  const { clock, store, fired, state } = setUp();
  state.againMs = 10_000;
  store("machine/m/a", registerWithAlarms({ one: 1_000 }), true);
  await clock.advance(9_000);
  expect(fired).toHaveLength(1);
  await clock.advance(3_000);
  expect(fired).toHaveLength(2);
  store("machine/m/a", registerWithAlarms({ two: 13_000 }, "later"), true);
  await clock.advance(1_500);
  expect(fired.at(-1)).toEqual(["machine/m/a", "two"]);
});

it("an alarm fires on time after the wall clock jumps forward", async () => {
  const { clock, alarms, store, fired, state } = setUp();
  store("machine/m/a", registerWithAlarms({ one: 600_000 }), true);
  await clock.advance(10_000);
  state.behindMs = -580_000;
  await clock.advance(9_000);
  expect(fired).toEqual([]);
  await clock.advance(1_500);
  expect(fired).toEqual([["machine/m/a", "one"]]);
  alarms.stop();
});

it("an instance's next alarm does not fire until the previous firing has finished", async () => {
  const clock = new ManualClock();
  const alarms = new AlarmScheduler(clock);
  const { index, store, registers } = createIndex();
  const fired: (readonly [name: string, atMs: number])[] = [];
  alarms.begin({
    index,
    load: async (register) => registers.get(register),
    hasSeveralMachines: () => false,
    rankOf: () => 0,
    time: () => startMs + clock.now(),
    fire: async (register, { name }) => {
      fired.push([name, clock.now()]);
      if (name === "one") store(register, registerWithAlarms({ two: 1_000 }), true);
      await new Promise<void>((resolve) => void clock.after(1_000, resolve));
      return undefined;
    },
  });
  store("machine/m/a", registerWithAlarms({ one: 1_000 }), true);
  await clock.advance(5_000);
  expect(fired).toEqual([
    ["one", 1_000],
    ["two", 2_000],
  ]);
  alarms.stop();
});

it("repeated retries of a stuck alarm do not lengthen the takeover delay", async () => {
  const { clock, alarms, store, fired, state } = setUp();
  state.againMs = 10_000;
  store("machine/m/a", registerWithAlarms({ stuck: 1_000 }), false);
  await clock.advance(200_000);
  state.againMs = undefined;
  store("machine/m/b", registerWithAlarms({ two: 201_000 }), false);
  await clock.advance(3_000);
  expect(fired.at(-1)).toEqual(["machine/m/b", "two"]);
  expect(fired.length).toBeGreaterThan(15);
  alarms.stop();
});

it("an alarm fires on time while other alarms keep being set in the past", async () => {
  const { clock, alarms, store, fired } = setUp();
  await clock.advance(20_000);
  store("machine/m/a", registerWithAlarms({ one: 21_000 }), true);
  for (let turn = 0; turn < 20; turn++) {
    store(`machine/m/past-${turn}`, registerWithAlarms({ past: -100_000 }), true);
    await clock.advance(100);
  }
  expect(fired).toContainEqual(["machine/m/a", "one"]);
  alarms.stop();
});

it("an alarm that was set while the clocks were wrong fires promptly after they are corrected", async () => {
  const { clock, store, fired, state } = setUp({ behindMs: 600_000 });
  store("machine/m/a", registerWithAlarms({ one: 5_000 }), true);
  await clock.advance(4_000);
  state.behindMs = 0;
  await clock.advance(2_500);
  expect(fired).toEqual([["machine/m/a", "one"]]);
});
