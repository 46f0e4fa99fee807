import { type AnyMachine, defineMachine, reject } from "@quorate/machine";
import { describe, expect, it, vi } from "vitest";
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
const soon = () => performance.now() + 5_000;

function setUp(machine: AnyMachine = bell) {
  const replica = new MemoryReplica();
  const node = memoryNode(replica, { machines: new Map([[machine.name, machine]]) });
  const run = (transition: string) =>
    execute(node, { machine: "bell", id: "a/b", transition, input: undefined }, soon());
  const state = () => Number(Buffer.from(replica.registers.get(register)?.payload ?? []).toString());
  const alarm = (): NamedAlarm => {
    const [[name, one] = []] = Object.entries(parseAlarms(replica.registers.get(register)?.tag));
    if (name === undefined || one === undefined) throw new Error("no alarm is set");
    return { name, ...one };
  };
  return { replica, node, run, state, alarm };
}

it("R24: an alarm fires once even if several nodes fire it concurrently", async () => {
  const { node, run, state, alarm } = setUp();
  await run("set");
  const first = alarm();
  expect((await readPendingWork(node, "bell", "a/b", soon())).alarms).toMatchObject([
    { name: "wake", transition: "ring" },
  ]);
  await Promise.all([1, 2, 3].map(() => fireAlarm(node, register, first)));
  expect(state()).toBe(1);
  // An alarm that is set again under the same name is a different alarm.
  await run("set");
  await fireAlarm(node, register, first);
  expect(state()).toBe(1);
  await fireAlarm(node, register, alarm());
  expect(state()).toBe(2);
  expect((await readPendingWork(node, "bell", "a/b", soon())).alarms).toEqual([]);
});

it("R24: an alarm from a proposal that was not chosen neither fires nor clears the chosen alarm", async () => {
  const { node, run, state, alarm } = setUp();
  await run("set");
  const chosen = alarm();
  for (const other of [{ at: 1 }, { transition: "seven" }]) await fireAlarm(node, register, { ...chosen, ...other });
  expect([state(), alarm()]).toEqual([0, chosen]);
});

it("an alarm survives other transitions, and is cleared when its own transition rejects it", async () => {
  const { node, run, state, alarm } = setUp();
  await run("ring");
  await run("set");
  await run("ring");
  await fireAlarm(node, register, alarm());
  expect(state()).toBe(2);
  await vi.waitFor(() => expect(alarm).toThrow("no alarm"));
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
  const { replica, node, run, alarm } = setUp(chime);
  await run("set");
  const [first] = (await readPendingWork(node, "bell", "a/b", soon())).alarms;
  await fireAlarm(node, register, first ?? alarm());
  expect(JSON.parse(Buffer.from(replica.registers.get(register)?.payload ?? []).toString())).toEqual([
    "first",
    "second",
  ]);
  expect((await readPendingWork(node, "bell", "a/b", soon())).alarms.map(({ name }) => name)).toEqual([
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
  const unknown = async () => ({ kind: "unknown-transition", known: [] }) as const;
  const stopped = (isUntried: boolean) =>
    ({ kind: "rejected", message: "stopped", isMistake: true, isFinal: true, isLate: false, isUntried }) as const;

  it("is kept for nodes that have the code that set it, and dropped after a grace period", async () => {
    const { replica, node, run, state, alarm } = setUp();
    await run("set");
    const other = withCode(node, () => ({ fingerprint: "older", check: unknown }));
    expect([await fireAlarm(withCode(node), register, alarm()), await fireAlarm(other, register, alarm())]).toEqual([
      10_000, 10_000,
    ]);
    expect(await fireAlarm(node, register, alarm())).toBeUndefined();
    expect(state()).toBe(1);
    await run("set");
    Object.assign(replica, { time: () => Date.now() + 2 * hour });
    expect(await fireAlarm(other, register, alarm())).toBeUndefined();
    expect(state()).toBe(1);
    await vi.waitFor(() => expect(alarm).toThrow("no alarm"));
  });

  it("does not block the other alarms of its instance", async () => {
    const { node, run, state, alarm } = setUp();
    await run("set");
    await run("again");
    const other = withCode(node, (machine) => ({
      fingerprint: "older",
      check: async (id, transition, input) =>
        transition === "ring" ? await unknown() : await machine.check(id, transition, input),
    }));
    expect(await fireAlarm(other, register, alarm())).toBe(10_000);
    expect(state()).toBe(7);
    expect((await readPendingWork(node, "bell", "a/b", soon())).alarms).toMatchObject([{ name: "wake" }]);
  });

  it("is dropped immediately if this node has the code that set it", async () => {
    const { node, run, alarm } = setUp();
    await run("set");
    expect(
      await fireAlarm(
        withCode(node, () => ({ check: unknown })),
        register,
        alarm(),
      ),
    ).toBeUndefined();
    await vi.waitFor(() => expect(alarm).toThrow("no alarm"));
  });

  it.each(["check", "change"] as const)(
    "is retried if its %s never started, and dropped if the runner had to kill it",
    async (what) => {
      const { node, run, alarm } = setUp();
      const stopping = (isUntried: boolean) =>
        withCode(node, () =>
          what === "check"
            ? { check: async () => stopped(isUntried) }
            : { change: () => () => ({ kind: "keep", output: stopped(isUntried) }) },
        );
      await run("set");
      expect(await fireAlarm(stopping(true), register, alarm())).toBe(3_000);
      expect(alarm()).toMatchObject({ name: "wake" });
      expect(await fireAlarm(stopping(false), register, alarm())).toBeUndefined();
      await vi.waitFor(() => expect(alarm).toThrow("no alarm"));
    },
  );
});
