import { defineMachine } from "@quorate/machine";
import { describe, expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { testCluster } from "./cluster.ts";

const ignore = (): void => {};

/** `do` returns its input as the transition's result, and `count` increments the state. */
const jobMachine = (version: number) =>
  defineMachine({
    name: "job",
    initial: 0,
    version,
    migrate: (state) => state as number,
    transitions: {
      do: { input: z.unknown(), apply: (state, result) => ({ state, ...(result as object) }) },
      count: { apply: (state) => ({ state: state + 1 }) },
      map: { apply: (state) => ({ state, ...({ effects: new Map([["e", { type: "mail" }]]) } as object) }) },
    },
  });

async function start() {
  const warnings: unknown[] = [];
  const log = { debug: ignore, info: ignore, warn: (...args: unknown[]) => void warnings.push(args[1]), error: ignore };
  const cluster = await testCluster({ machines: [jobMachine(1)], nodes: 1, log });
  onTestFinished(() => cluster.close());
  const { client } = cluster;
  const job = client.machine("job", "a");
  const failures = async () => {
    const all = [];
    for await (const failure of client.failures.list()) all.push(failure);
    return all;
  };
  const retryAll = async () => {
    for (const { failureId } of await failures()) await client.failures.retry(failureId);
    await cluster.settle();
  };
  return { cluster, client, job, warnings, failures, retryAll };
}

function syncEveryMinute(options: object) {
  const input = { effects: { sync: { type: "sync", onDone: "count", timeoutMs: 600_000, ...options } } };
  return { ...input, alarms: { tick: { everyMs: 60_000, transition: "do", input } } };
}

describe("an effect that a recurring alarm starts again", () => {
  it("reaches its start timeout", async () => {
    const { cluster, job, failures } = await start();
    await job.execute("do", syncEveryMinute({ ifPending: "replace", startTimeoutMs: 150_000 }));
    await cluster.advance(145_000);
    expect(await failures()).toEqual([]);
    await cluster.advance(10_000);
    expect(await failures()).toMatchObject([{ kind: "effect", code: "START_TIMEOUT" }]);
  });

  it("reports how often and since when it has been replaced", async () => {
    const { cluster, client, job, warnings } = await start();
    client.work("job", { sync: () => Promise.reject(new Error("down")) }, { onError: ignore });
    await job.execute("do", syncEveryMinute({ ifPending: "replace", retry: { attempts: 100 } }));
    await cluster.advance(70_000);
    const [first] = (await client.pending("job", "a")).effects;
    expect(first).toMatchObject({ replacements: 1, pendingSince: expect.any(Date) });
    await cluster.advance("2m");
    const { effects } = await client.pending("job", "a");
    expect(effects).toMatchObject([{ replacements: 3, pendingSince: first?.pendingSince }]);
    expect(warnings).toContainEqual(expect.stringContaining('ifPending: "keep"'));
  });

  it('finishes with ifPending: "keep", and then starts again', async () => {
    const { cluster, client, job } = await start();
    const sync = (_: unknown, { attempt }: { attempt: number }) => attempt > 1 || Promise.reject(new Error("down"));
    client.work("job", { sync }, { onError: ignore });
    await job.execute("do", syncEveryMinute({ ifPending: "keep", retry: { delayMs: 100_000 } }));
    await cluster.advance(230_000);
    expect((await job.get()).state).toBe(2);
  });
});

describe("invalid work in a committed result", () => {
  it.each([
    [{ effects: { e: { type: "mail", limit: 5 } } }, "effect", 'effects["e"].limit must be an object'],
    [{ effects: { e: { type: "mail", startTimeoutMs: "5s" } }, delete: true }, "effect", "startTimeoutMs must be"],
    [{ effects: { e: { input: 1 } } }, "effect", 'effects["e"].type'],
    [{ effects: [{ type: "mail" }] }, "effect", "maps names to effects"],
    [{ effects: { type: "mail", input: { to: "ann" } } }, "effect", "maps names to effects"],
    [undefined, "effect", "maps names to effects"],
    [{ send: [{ id: "b", transition: "count" }] }, "message", "send[0].machine"],
  ])("is listed once per transition: %j", async (result, kind, text) => {
    const { cluster, job, failures } = await start();
    await Promise.all([1, 2].map(() => job.execute(result === undefined ? "map" : "do", result)));
    await cluster.settle();
    const failure = { kind, reason: "INVALID_ARGUMENT", message: expect.stringContaining(text) };
    expect(await failures()).toMatchObject([failure, failure]);
  });

  it("runs only when it is retried, and stays listed if it has no type", async () => {
    const { cluster, client, job, failures, retryAll } = await start();
    const inputs: unknown[] = [];
    client.work("job", { mail: (input: unknown) => void inputs.push(input) });
    await job.execute("do", { effects: { e: { type: "mail", to: "ann" }, f: { to: "bob" } } });
    await cluster.settle();
    expect(inputs).toEqual([]);
    await retryAll();
    expect(inputs).toEqual([{ type: "mail", to: "ann" }]);
    expect(await failures()).toMatchObject([{ kind: "effect", name: "f" }]);
  });
});

it("work for an instance with newer state is reported after a rollback, fails after an hour, and can be retried", async () => {
  const { cluster, client, job, warnings, failures, retryAll } = await start();
  const alarms = { due: { afterMs: 60_000, transition: "count" } };
  await job.execute("do", { alarms, effects: { e: { type: "mail", onDone: "count" } } });
  cluster.deploy([jobMachine(2)]);
  await job.execute("count");
  cluster.deploy([jobMachine(1)]);
  const worker = client.work("job", { mail: ignore });
  await client.machine("job", "b").execute("do", { send: [{ machine: "job", id: "a", transition: "count" }] });
  await cluster.advance("10s");
  await worker.close();
  await cluster.advance("55m");
  const { messages } = await client.pending("job", "b");
  expect(messages).toMatchObject([{ error: expect.stringContaining("written by version 2") }]);
  expect(warnings).toContainEqual(expect.stringContaining("cannot deliver a message"));
  expect(await failures()).toEqual([]);
  await cluster.advance("10m");
  expect(await failures()).toMatchObject(
    ["alarm", "effect", "message"].map((kind) => ({ kind, reason: "MACHINE_OUTDATED" })),
  );
  cluster.deploy([jobMachine(2)]);
  await retryAll();
  expect([(await job.get()).state, await failures()]).toEqual([4, []]);
});
