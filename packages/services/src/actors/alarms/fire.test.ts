import { eventually, hangMs } from "@quorate/harness/wait";
import { type AnyMachine, defineMachine, reject } from "@quorate/machine";
import { describe, expect, it } from "vitest";
import type { HostedMachine } from "../transitions/hosted-machine.ts";
import { parseAlarms, type NamedAlarm } from "../transitions/tag.ts";
import { MemoryReplica, memoryNode } from "../../testing/memory-node.test-support.ts";
import { execute } from "../instances/execute.ts";
import { readPendingWork } from "../instances/pending-work.ts";
import { fireAlarm } from "./fire.ts";
import type { RequestContext } from "../../assembly/services.ts";

const bell = defineMachine({
  name: "bell",
  initial: 0,
  transitions: {
    set: { apply: (rings: number) => ({ state: rings, alarms: { wake: { afterMs: 5_000, transition: "ring" } } }) },
    again: { apply: (rings: number) => ({ state: rings, alarms: { seven: { afterMs: 0, transition: "seven" } } }) },
    seven: { apply: () => ({ state: 7 }) },
    ring: { apply: (rings: number) => (rings >= 2 ? reject("TIRED") : { state: rings + 1 }) },
  },
});
const register = "machine/bell/a/b";
const newDeadline = () => performance.now() + hangMs;

function setUp(machine: AnyMachine = bell) {
  const replica = new MemoryReplica();
  const node = memoryNode(replica, { machines: new Map([[machine.name, machine]]) });
  const run = (transition: string) =>
    execute(node, { machine: "bell", id: "a/b", transition, input: undefined }, newDeadline());
  const readState = () => Number(Buffer.from(replica.registers.get(register)?.payload ?? []).toString());
  const readAlarm = (): NamedAlarm => {
    const [[name, one] = []] = Object.entries(parseAlarms(replica.registers.get(register)?.tag));
    if (name === undefined || one === undefined) throw new Error("no alarm is set");
    return { name, ...one };
  };
  return { replica, node, run, state: readState, alarm: readAlarm };
}

it("R75: an alarm fires once even if several nodes fire it concurrently", async () => {
  const { node, run, state: readState, alarm: readAlarm } = setUp();
  await run("set");
  const first = readAlarm();
  expect((await readPendingWork(node, "bell", "a/b", newDeadline())).alarms).toMatchObject([
    { name: "wake", transition: "ring" },
  ]);
  await Promise.all([1, 2, 3].map(() => fireAlarm(node, register, first)));
  expect(readState()).toBe(1);
  // An alarm that is set again under the same name is a different alarm.
  await run("set");
  await fireAlarm(node, register, first);
  expect(readState()).toBe(1);
  await fireAlarm(node, register, readAlarm());
  expect(readState()).toBe(2);
  expect((await readPendingWork(node, "bell", "a/b", newDeadline())).alarms).toEqual([]);
});

it("R75: an alarm from a proposal that was not chosen neither fires nor clears the chosen alarm", async () => {
  const { node, run, state: readState, alarm: readAlarm } = setUp();
  await run("set");
  const chosen = readAlarm();
  for (const other of [{ at: 1 }, { transition: "seven" }]) await fireAlarm(node, register, { ...chosen, ...other });
  expect([readState(), readAlarm()]).toEqual([0, chosen]);
});

it("an alarm survives other transitions, and is cleared when its own transition rejects it", async () => {
  const { node, run, state: readState, alarm: readAlarm } = setUp();
  await run("ring");
  await run("set");
  await run("ring");
  await fireAlarm(node, register, readAlarm());
  expect(readState()).toBe(2);
  await eventually(() => expect(readAlarm).toThrow("no alarm"));
});

it("one call fires all due alarms of an instance in order, but not the alarms that they set", async () => {
  const chime = defineMachine({
    name: "bell",
    initial: [] as string[],
    transitions: {
      set: {
        apply: (state) => ({
          state,
          alarms: {
            second: { at: 2, transition: "second" },
            first: { at: 1, transition: "first" },
            later: { afterMs: 60_000, transition: "first" },
          },
        }),
      },
      first: { apply: (state) => ({ state: [...state, "first"] }) },
      second: {
        apply: (state) => ({ state: [...state, "second"], alarms: { again: { at: 0, transition: "second" } } }),
      },
    },
  });
  const { replica, node, run, alarm: readAlarm } = setUp(chime);
  await run("set");
  const [first] = (await readPendingWork(node, "bell", "a/b", newDeadline())).alarms;
  await fireAlarm(node, register, first ?? readAlarm());
  expect(JSON.parse(Buffer.from(replica.registers.get(register)?.payload ?? []).toString())).toEqual([
    "first",
    "second",
  ]);
  expect((await readPendingWork(node, "bell", "a/b", newDeadline())).alarms.map(({ name }) => name)).toEqual([
    "again",
    "later",
  ]);
});

describe("an alarm that this node cannot run", () => {
  const hour = 60 * 60_000;
  /** Returns the node with a modified version of its machine, or without the machine. */
  const withCode = (
    node: RequestContext,
    change?: (machine: HostedMachine) => Partial<HostedMachine>,
  ): RequestContext => {
    const machine = node.machines.get("bell") as HostedMachine;
    return { ...node, machines: new Map(change && [["bell", { ...machine, ...change(machine) }]]) };
  };
  const reportUnknown = async () => ({ kind: "unknown-transition", known: [] }) as const;
  const killedResult = (isUntried: boolean) =>
    ({ kind: "rejected", message: "stopped", isMistake: true, isFinal: true, isLate: false, isUntried }) as const;

  it("is kept for nodes that have the code that set it, and dropped after a grace period", async () => {
    const { replica, node, run, state: readState, alarm: readAlarm } = setUp();
    await run("set");
    const other = withCode(node, () => ({ fingerprint: "older", check: reportUnknown }));
    expect([
      await fireAlarm(withCode(node), register, readAlarm()),
      await fireAlarm(other, register, readAlarm()),
    ]).toEqual([10_000, 10_000]);
    expect(await fireAlarm(node, register, readAlarm())).toBeUndefined();
    expect(readState()).toBe(1);
    await run("set");
    Object.assign(replica, { time: () => Date.now() + 2 * hour });
    expect(await fireAlarm(other, register, readAlarm())).toBeUndefined();
    expect(readState()).toBe(1);
    await eventually(() => expect(readAlarm).toThrow("no alarm"));
  });

  it("holds the later alarms of its instance", async () => {
    const { node, run, state: readState, alarm: readAlarm } = setUp();
    await run("set");
    await run("again");
    const other = withCode(node, (machine) => ({
      fingerprint: "older",
      check: async (id, transition, input) =>
        transition === "ring" ? await reportUnknown() : await machine.check(id, transition, input),
    }));
    expect(await fireAlarm(other, register, readAlarm())).toBe(10_000);
    expect(readState()).toBe(0);
    expect((await readPendingWork(node, "bell", "a/b", newDeadline())).alarms).toHaveLength(2);
  });

  it("is dropped immediately if this node has the code that set it", async () => {
    const { node, run, alarm: readAlarm } = setUp();
    await run("set");
    expect(
      await fireAlarm(
        withCode(node, () => ({ check: reportUnknown })),
        register,
        readAlarm(),
      ),
    ).toBeUndefined();
    await eventually(() => expect(readAlarm).toThrow("no alarm"));
  });

  it.each(["check", "change"] as const)(
    "is retried if its %s never started, and dropped if the runner had to kill it",
    async (what) => {
      const { node, run, alarm: readAlarm } = setUp();
      const withKilledRun = (isUntried: boolean) =>
        withCode(node, () =>
          what === "check"
            ? { check: async () => killedResult(isUntried) }
            : { change: () => () => ({ kind: "keep", output: killedResult(isUntried) }) },
        );
      await run("set");
      expect(await fireAlarm(withKilledRun(true), register, readAlarm())).toBe(3_000);
      expect(readAlarm()).toMatchObject({ name: "wake" });
      expect(await fireAlarm(withKilledRun(false), register, readAlarm())).toBeUndefined();
      await eventually(() => expect(readAlarm).toThrow("no alarm"));
    },
  );
});
