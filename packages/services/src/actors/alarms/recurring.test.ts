// @isolated: replaces globals
import type { AlarmRun, Schedule } from "@quorate/machine";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { MemoryReplica, memoryNode } from "../../testing/memory-node.test-support.ts";
import { createTestClient, job } from "../failures/failures.test-support.ts";
import { putState } from "../instances/put-state.ts";
import { planRun, withFirstRuns } from "../transitions/recurrence.ts";
import { fireAlarm } from "./fire.ts";

const call = { transition: "note", input: "run" };

function setUp() {
  const replica = new MemoryReplica();
  const node = memoryNode(replica, { machines: new Map([["job", job]]) });
  const calls = createTestClient(node);
  const restore = (schedule: object) => {
    const tag = JSON.stringify({ alarms: { tick: { ...call, input: '"run"', at: 5, schedule } } });
    const request = { machine: "job", id: "a", state: Buffer.from("[]"), tag, pendingWork: "" };
    return putState(node, request, calls.soon());
  };
  const set = (fields: object) => calls.run("do", { alarms: { tick: { ...call, ...fields } } });
  return { replica, node, ...calls, restore, set };
}

function timesAfter(schedule: Schedule, start: string, count: number): Date[] {
  let at = Date.parse(start);
  return Array.from({ length: count }, () => new Date((at = (planRun("a", schedule, at, at) as AlarmRun).nextAt)));
}

describe("a schedule", () => {
  it.each([
    ["America/New_York", "02:30", ["2030-03-10 03:00:00"]],
    ["America/New_York", "01:30", []],
    ["America/Santiago", "00:00", ["2030-09-08 01:00:00"]],
    ["Australia/Lord_Howe", "02:15", ["2030-10-06 02:30:00"]],
    ["Australia/Lord_Howe", "01:45", []],
    ["Asia/Kathmandu", "02:30", []],
    ["UTC", "02:30", []],
  ])("in %s at %s has one run a day, whatever the host's time zone", (timeZone, time, moved) => {
    vi.stubEnv("TZ", "Europe/Berlin");
    onTestFinished(() => void vi.unstubAllEnvs());
    const cron = `${time.slice(3)} ${time.slice(0, 2)} * * *`;
    const format = new Intl.DateTimeFormat("sv", { timeZone, dateStyle: "short", timeStyle: "medium" });
    const times = timesAfter({ cron, timeZone }, "2029-12-31T12:00Z", 365).map((at) => format.format(at));
    const days = Array.from({ length: 365 }, (_, day) => new Date(Date.UTC(2030, 0, day + 1)).toISOString());
    expect(times.map((each) => each.slice(0, 10))).toEqual(days.map((each) => each.slice(0, 10)));
    expect(times.filter((each) => !each.endsWith(`${time}:00`))).toEqual(moved);
  });

  it.each([
    ["30 * * * *", "2030-03-31T00:00Z", ["31T00:30", "31T01:30", "31T02:30"]],
    ["30 * * * *", "2030-10-27T00:00Z", ["27T00:30", "27T01:30", "27T02:30"]],
    ["30 2,14 * * *", "2030-10-27T00:00Z", ["27T00:30", "27T13:30", "28T01:30"]],
    ["30 2 * * *", "2030-10-27T01:10Z", ["28T01:30", "29T01:30", "30T01:30"]],
  ])("%s in Berlin follows the rule for the clock change of %s", (cron, start, expected) => {
    const times = timesAfter({ cron, timeZone: "Europe/Berlin" }, start, 3);
    expect(times.map((at) => at.toISOString().slice(8, 16))).toEqual(expected);
  });

  it.each([
    [{ everyMs: 1_000 }, 11_500],
    [{ everyMs: 1_000, startAt: 10_500 }, 10_500],
    [{ everyMs: 1_000, startAt: 0 }, 11_000],
    [{ everyMs: 1_000, startAt: 50_001 }, 50_001],
    [{ cron: "* * * * *", startAt: 0 }, 60_000],
    [{ cron: "* * * * *", startAt: 120_000 }, 120_000],
  ])("%o that is set at 10500 first runs at %i", (schedule, at) => {
    expect(withFirstRuns({ a: { ...call, at: 10_500, schedule } }, {})).toMatchObject({ a: { at } });
  });

  it("counts at most 100 missed cron runs", () => {
    expect(planRun("a", { cron: "* * * * *" }, 0, 6e12)).toMatchObject({ missed: 100, nextAt: 6e12 + 60_000 });
  });

  it.each([
    [{ everyMs: 99 }, "everyMs must be an integer between 100 and 31622400000, got 99"],
    [{ everyMs: 100, cron: "@daily" }, "everyMs cannot be used with cron"],
    [{ everyMs: 100, startAt: "now" }, "startAt must be an integer"],
    [{ cron: "@daily", timezone: "Asia/Tokyo" }, 'did you mean "timeZone"?'],
    [{ cron: "@daily", timeZone: "Mars/Gale" }, "timeZone must be an IANA time zone"],
    [{ cron: "* * * * * *" }, "cron must have five fields"],
    [{ cron: "Jan 1 2040 00:00 GMT" }, "cron must be a valid expression"],
    [{ cron: "0 0 30 2 *" }, "cron must match a future time"],
    [{ cron: "* 2 * 3 0L", timeZone: "Europe/Berlin" }, "must list its minutes and hours"],
  ])("%o is rejected in a transition and in a backup entry", async (schedule, message) => {
    const { set, restore, pending } = setUp();
    await expect(set(schedule)).rejects.toThrow(message);
    await expect(restore(schedule)).rejects.toThrow(message);
    expect((await pending()).alarms).toEqual([]);
  });

  it("starts at the time that is given beside it", async () => {
    const { set, pending } = setUp();
    await set({ at: 4e12, everyMs: 1_000 });
    expect((await pending()).alarms).toMatchObject([{ at: 4e12, schedule: { everyMs: 1_000 } }]);
  });
});

describe("an overdue recurring alarm from a backup", () => {
  const schedule = { everyMs: 30_000_000_000 };

  it("runs once, even if several nodes and a call fire it", async () => {
    const { node, restore, run, state, pending } = setUp();
    await restore(schedule);
    const { alarms } = await pending();
    await Promise.all([
      run("note", "call"),
      ...[...alarms, ...alarms].map((alarm) => fireAlarm(node, "machine/job/a", alarm)),
    ]);
    expect(await state()).toEqual(["run", "call"]);
    expect((await pending()).alarms.map(({ at }) => at % schedule.everyMs)).toEqual([5]);
  });

  it("delays a call by one run, even if it is due again after every run", async () => {
    const { replica, restore, run, state } = setUp();
    await restore({ everyMs: 100 });
    let now = 0;
    Object.assign(replica, { time: () => (now += 1_000) });
    await run("note", "call");
    expect(await state()).toEqual(["run", "call"]);
  });
});
