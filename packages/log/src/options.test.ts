import type { CallOptions } from "@quorate/client";
import { defineMachine } from "@quorate/machine";
import { expect, it } from "vitest";
import { type LogMachineOptions, logMachine, openLog, writeOnce } from "./index.ts";
import { FakeCluster } from "./fake-cluster.test-support.ts";

const counter = defineMachine({
  name: "counter",
  initial: 0,
  transitions: { add: { apply: (state: number) => ({ state: state + 1 }) } },
});

it("R28: log operations reject an unknown option before any request", async () => {
  const cluster = new FakeCluster();
  const client = cluster.client();
  const [log, machine, once] = [openLog(client, "l"), logMachine(client, counter, "a"), writeOnce(client, "k")];
  const calls: Readonly<Record<string, (options: CallOptions) => Promise<unknown>>> = {
    expectedPosition: (options) => log.append([1], options),
    after: (options) => log.read(options).next(),
    start: (options) => log.follow(options).next(),
    dryRun: (options) => log.trim(0, options),
    idempotencyKey: (options) => machine.execute("add", undefined, options),
    ttlMs: (options) => once.write("v", options),
    legacyVersion: async (options) => logMachine(client, counter, "a", options as LogMachineOptions),
  };
  for (const [name, call] of Object.entries(calls)) {
    const message = expect.stringContaining(`unknown option ${name}`);
    await expect(call({ [name]: 1 })).rejects.toMatchObject({
      reason: "INVALID_ARGUMENT",
      outcome: "not-applied",
      message,
    });
  }
  expect(cluster.calls).toEqual([]);
});
