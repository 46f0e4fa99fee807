import { eventually, hangMs } from "@quorate/harness/wait";
import { defineMachine } from "@quorate/machine";
import { expect, it, vi } from "vitest";
import { MemoryReplica, memoryNode } from "../../testing/memory-node.test-support.ts";
import { execute, readState } from "./execute.ts";

const day = 1_700_000_000_000;
const noted = defineMachine({
  name: "noted",
  initial: 0,
  transitions: { note: { apply: (_state: number, _input, { now }) => ({ state: now }) } },
});

it("R74: a transition's `now` is the upper bound of the cluster time, so that its alarms never fire early", async () => {
  const clocks = { time: () => day, timeAtMost: () => day + 600_000.5 };
  const node = memoryNode(Object.assign(new MemoryReplica(), clocks), { machines: new Map([[noted.name, noted]]) });
  const soon = performance.now() + hangMs;
  await execute(node, { machine: "noted", id: "a", transition: "note", input: undefined }, soon);
  expect((await readState(node, "noted", "a", soon)).state).toBe(day + 600_000);
});

it("R74: a node that has just started delays a transition until it knows the cluster time", async () => {
  const clocks = { timeAtMost: vi.fn<() => number | undefined>() };
  const node = memoryNode(Object.assign(new MemoryReplica(), clocks), { machines: new Map([[noted.name, noted]]) });
  const soon = performance.now() + hangMs;
  const executed = execute(node, { machine: "noted", id: "a", transition: "note", input: undefined }, soon);
  await eventually(() => expect(clocks.timeAtMost.mock.calls.length).toBeGreaterThan(1));
  clocks.timeAtMost.mockReturnValue(day);
  await executed;
  expect((await readState(node, "noted", "a", soon)).state).toBe(day);
});

it("R30: the error of a failed state migration names the instance", async () => {
  const broken = defineMachine({
    name: "noted",
    initial: 0,
    version: 2,
    migrate: () => {
      throw new TypeError("no such field");
    },
    transitions: { note: { apply: (state: number) => ({ state }) } },
  });
  const replica = new MemoryReplica();
  await replica.write("machine/noted/x7", Buffer.from("1"));
  const node = memoryNode(replica, { machines: new Map([[broken.name, broken]]) });
  const read = readState(node, "noted", "x7", performance.now() + hangMs);
  await expect(read).rejects.toMatchObject({ message: expect.stringContaining('"x7"'), metadata: { id: "x7" } });
});
