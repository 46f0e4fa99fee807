// @isolated: replaces globals
import { defineMachine } from "@quorate/machine";
import { expect, it, onTestFinished, vi } from "vitest";
import { logMachine } from "./machine.ts";
import { FakeCluster } from "./fake-cluster.test-support.ts";

it("logMachine replays a stored event whose result has a misspelt field, but rejects a new transition with that field", async () => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  const apply = (state: number) => ({ state: state + 1, alarm: { at: 1, transition: "add" } });
  const counter = defineMachine({ name: "counter", initial: 0, transitions: { add: { apply } } });
  const machine = logMachine(new FakeCluster().client(), counter, "a");
  await machine.log.append([{ transition: "add" }]);
  await expect(machine.execute("add")).rejects.toThrow('did you mean "alarms"?');
  expect((await machine.get()).state).toBe(1);
});
