import { QuorateError, type TypedMachine } from "@quorate/client";
import { defineMachine, reject } from "@quorate/machine";
import { describe, expect, it } from "vitest";
import { z } from "zod";
import { openLog } from "./log.ts";
import { logMachine } from "./machine.ts";
import { FakeCluster } from "./fake-cluster.test-support.ts";

const counter = defineMachine({
  name: "counter",
  initial: { value: 0 },
  transitions: {
    add: {
      input: z.object({ by: z.number().int().default(1) }),
      apply: ({ value }, { by }) => {
        if (value + by > 5_000) reject("FULL", { value }, "the counter is full");
        return { state: { value: value + by }, output: value + by };
      },
    },
    reset: { apply: () => ({ state: { value: 0 } }) },
    fail: { apply: (state) => ({ state, output: (undefined as unknown as string).length }) },
  },
});

describe("logMachine", () => {
  it("has the same execute and get interface and results as client.machine", async () => {
    // The type annotation checks that a log machine can stand in for a TypedMachine.
    const machine: Pick<TypedMachine<typeof counter>, "execute" | "get"> = logMachine(
      new FakeCluster().client(),
      counter,
      "a",
    );
    expect(await machine.get()).toEqual({ state: { value: 0 }, revision: undefined, version: 0 });
    expect(await machine.execute("reset")).toEqual({ output: null, revision: "", version: 0 });
    expect(await machine.execute("add", { by: 2 })).toEqual({ output: 2, revision: "1", version: 1 });
    expect(await machine.execute("add", {})).toEqual({ output: 3, revision: "2", version: 2 });
    expect(await machine.get()).toEqual({ state: { value: 3 }, revision: "2", version: 2 });
  });

  it("returns the same errors as a node for rejected transitions, and appends nothing", async () => {
    const machine = logMachine(new FakeCluster().client(), counter, "a");
    const full = machine.execute("add", { by: 5_001 });
    await expect(full).rejects.toBeInstanceOf(QuorateError);
    await expect(full).rejects.toMatchObject({
      reason: "REJECTED_BY_TRANSITION",
      outcome: "not-applied",
      refusal: { code: "FULL", details: { value: 0 } },
      message: "the counter is full",
    });
    await expect(machine.execute("fail")).rejects.toMatchObject({ reason: "TRANSITION_FAILED" });
    await expect(machine.execute("add", { by: 0.5 })).rejects.toMatchObject({ reason: "INVALID_ARGUMENT" });
    await expect(machine.execute("sub" as "reset")).rejects.toMatchObject({
      reason: "UNKNOWN_TRANSITION",
      metadata: { known: "add,reset,fail" },
    });
    expect(await machine.log.bounds()).toEqual({ begin: 0, end: 0 });
  });

  it("applies each transition exactly once under concurrent writers", async () => {
    const cluster = new FakeCluster();
    const machines = [1, 2, 3].map(() => logMachine(cluster.client(), counter, "a", { snapshotEvery: 10 }));
    const outputs = await Promise.all(
      machines.map(async (machine) => {
        const own: number[] = [];
        for (let turn = 0; turn < 20; turn++) {
          const both = await Promise.all([machine.execute("add", {}), machine.execute("add", {})]);
          own.push(...both.map(({ output }) => output));
        }
        return own;
      }),
    );
    expect(outputs.flat().toSorted((a, b) => a - b)).toEqual(Array.from({ length: 120 }, (_, index) => index + 1));
    for (const machine of machines) expect((await machine.get()).state).toEqual({ value: 120 });
  });

  it("does not reject a transition based on a stale cached state", async () => {
    const cluster = new FakeCluster();
    const [machine, other] = [logMachine(cluster.client(), counter, "a"), logMachine(cluster.client(), counter, "a")];
    await machine.execute("add", { by: 5_000 });
    await other.execute("reset");
    expect((await machine.execute("add", {})).output).toBe(1);
  });

  it("keeps the full event history, and replays only the events after the last snapshot", async () => {
    const cluster = new FakeCluster();
    const machine = logMachine(cluster.client(), counter, "a", { snapshotEvery: 100 });
    for (let turn = 0; turn < 250; turn++) await machine.execute("add", {});
    const first = await machine.log.read().next();
    expect(first.value).toEqual({ position: 0, event: { transition: "add", input: { by: 1 } } });
    cluster.calls.length = 0;
    expect((await logMachine(cluster.client(), counter, "a").get()).state).toEqual({ value: 250 });
    expect(cluster.calls).toContain(`list log/counter%2Fa/events/${"199".padStart(16, "0")}`);
  });

  it("keeps its state after the log is trimmed up to a snapshot, also in a process with a stale cache", async () => {
    const cluster = new FakeCluster();
    const [machine, sleeper] = [logMachine(cluster.client(), counter, "a"), logMachine(cluster.client(), counter, "a")];
    await sleeper.execute("add", {});
    for (let turn = 0; turn < 5; turn++) await machine.execute("add", {});
    const { position } = await machine.snapshot();
    expect(await machine.log.trim(position)).toEqual({ begin: 6_000 });
    expect((await sleeper.execute("add", {})).output).toBe(7);
    const late = logMachine(cluster.client(), counter, "a");
    expect(await late.get()).toEqual({ state: { value: 7 }, revision: "7", version: 7 });
    await openLog(cluster.client(), "counter/a").trim(7_000);
    await expect(logMachine(cluster.client(), counter, "a").get()).rejects.toMatchObject({ reason: "LOG_TRIMMED" });
  });

  it("keeps its state if its log is trimmed beyond the last snapshot", async () => {
    const cluster = new FakeCluster();
    const open = () => logMachine(cluster.client(), counter, "a");
    for (let turn = 0; turn < 3; turn++) await open().execute("add", {});
    expect(await open().log.trim(3_000)).toEqual({ begin: 3_000 });
    expect(await open().get()).toMatchObject({ state: { value: 3 }, version: 3 });
  });

  it("applies a transition once if its event is trimmed before it is confirmed", async () => {
    const cluster = new FakeCluster();
    const [machine, other] = [logMachine(cluster.client(), counter, "a"), logMachine(cluster.client(), counter, "a")];
    await machine.execute("add", {});
    cluster.beforeCall = (call) => {
      if (!call.startsWith("compareAndSet")) return undefined;
      cluster.beforeCall = async () => {
        cluster.beforeCall = () => undefined;
        await other.log.trim((await other.snapshot()).position);
        return undefined;
      };
      return undefined;
    };
    expect((await machine.execute("add", {})).output).toBe(2);
    expect((await other.get()).state).toEqual({ value: 2 });
  });

  it("names the event that a changed definition can no longer replay", async () => {
    const cluster = new FakeCluster();
    await logMachine(cluster.client(), counter, "a").execute("add", { by: 2 });
    const later = defineMachine({
      name: "counter",
      initial: { value: 0 },
      transitions: { reset: { apply: (state) => ({ state }) } },
    });
    const read = logMachine(cluster.client(), later, "a").get();
    await expect(read).rejects.toMatchObject({ reason: "TRANSITION_FAILED" });
    await expect(read).rejects.toThrow(/counter cannot replay event 1 .*add.*no longer defined/);
  });
});

describe("logMachine with unsupported features", () => {
  const order = defineMachine({
    name: "order",
    initial: 0,
    transitions: {
      at: { apply: (state: number) => ({ state: state + 1, alarms: { due: { at: 1, transition: "clear" } } }) },
      after: { apply: (state: number) => ({ state, alarms: { due: { afterMs: 1, transition: "clear" } } }) },
      clear: { apply: (state: number) => ({ state: state + 1, alarms: { due: null } }) },
    },
  });

  it("fails a transition that sets an alarm, without failing the rest of its batch", async () => {
    const machine = logMachine(new FakeCluster().client(), order, "a");
    const failed = { status: "rejected", reason: { reason: "TRANSITION_FAILED", outcome: "not-applied" } };
    const calls = [machine.execute("at"), machine.execute("after"), machine.execute("clear")];
    expect(await Promise.allSettled(calls)).toMatchObject([failed, failed, { value: { version: 1 } }]);
    await expect(calls[0]).rejects.toThrow('sets the alarm "due", but logMachine does not support alarms');
  });

  it("still replays a stored event that set an alarm", async () => {
    const machine = logMachine(new FakeCluster().client(), order, "a");
    await machine.log.append([{ transition: "at" }]);
    expect((await machine.get()).state).toBe(1);
  });

  it("rejects an idempotency key", async () => {
    const machine = logMachine(new FakeCluster().client(), counter, "a");
    const executed = machine.execute("add", {}, { idempotencyKey: "k" });
    await expect(executed).rejects.toMatchObject({ reason: "INVALID_ARGUMENT", outcome: "not-applied" });
    expect((await machine.get()).version).toBe(0);
  });
});
