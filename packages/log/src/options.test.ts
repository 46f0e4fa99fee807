import type { CallOptions } from "@quorate/client";
import { defineMachine } from "@quorate/machine";
import { expect, it } from "vitest";
import { type LogMachineOptions, logMachine, openLog, writeOnce } from "./index.ts";
import { Memory } from "./memory.test-support.ts";

const counter = defineMachine({
  name: "counter",
  initial: 0,
  transitions: { add: { apply: (state: number) => ({ state: state + 1 }) } },
});

it("rejects an unknown option by name before any call to the cluster", async () => {
  const memory = new Memory();
  const client = memory.client();
  const [log, machine, once] = [openLog(client, "l"), logMachine(client, counter, "a"), writeOnce(client, "k")];
  const options = { timeout: 5 } as CallOptions;
  const calls: readonly (() => Promise<unknown>)[] = [
    () => log.append([1], options),
    () => log.read(options).next(),
    () => log.follow(options).next(),
    () => log.trim(0, options),
    () => log.bounds(options),
    () => machine.execute("add", undefined, options),
    () => machine.get(options),
    () => machine.snapshot(options),
    () => once.write("v", options),
    () => once.read(options),
  ];
  for (const call of calls) {
    await expect(call()).rejects.toMatchObject({ reason: "INVALID_ARGUMENT", outcome: "not-applied" });
    await expect(call()).rejects.toThrow("has no option timeout;");
  }
  expect(() => logMachine(client, counter, "a", options as LogMachineOptions)).toThrow("has no option timeout;");
  expect(memory.calls).toEqual([]);
});
