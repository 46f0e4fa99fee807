import { defineMachine } from "@quorate/machine";
import { expect, it, vi } from "vitest";
import { z } from "zod";
import { VirtualCluster } from "../../testing/virtual-cluster.test-support.ts";
import { execute } from "../instances/execute.ts";
import { inlineMachines } from "../transitions/inline.ts";

const machineOf = (name: string) =>
  defineMachine({
    name,
    initial: 0,
    transitions: {
      set: { input: z.number(), apply: (state, at) => ({ state, alarms: { next: { at, transition: "ring" } } }) },
      ring: { apply: (state) => ({ state: state + 1 }) },
    },
  });

const backlog = 600;

it.each([
  ["fits into", 4_096],
  ["exceeds", 32],
])("R47: an alarm does not wait for another machine's backlog that %s the window", async (_, windowEntriesMax) => {
  const machines = inlineMachines([machineOf("busy"), machineOf("other")]);
  const cluster = await VirtualCluster.of(["a"], { windowEntriesMax, optionsOf: () => ({ machines }) });
  const node = cluster.node("a");
  const replica = node.replica();
  const dueAt = node.clock.wall!() + 5_000;
  const set = (machine: string, id: string, at: number) =>
    execute(node, { machine, id, transition: "set", input: at }, Infinity);
  await Promise.all(Array.from({ length: backlog }, (__, index) => set("busy", `${index}`, dueAt)));
  await set("other", "one", dueAt + 1_000);
  // The busy machine fires one alarm every 30 ms.
  const [change, fired] = [replica.change.bind(replica), new Map<string, number>()];
  let turn = Promise.resolve();
  vi.spyOn(replica, "change").mockImplementation(async (key, ...rest) => {
    if (key.startsWith("machine/busy/")) await (turn = turn.then(() => cluster.sleep(30)));
    return await change(key, ...rest).finally(() => fired.set(key, node.clock.wall!() - dueAt));
  });
  await cluster.waitUntil(() => fired.has("machine/other/one"));
  expect(fired.get("machine/other/one")).toBeLessThan(3_000);
  await cluster.sleep(5_000);
  expect([...node.alarms.latenessMs()]).toEqual([["busy", expect.closeTo(node.clock.wall!() - dueAt, -2)]]);
  await cluster.waitUntil(() => node.alarms.size === 0);
  expect([fired.size, node.alarms.latenessMs().size]).toEqual([backlog + 1, 0]);
});
