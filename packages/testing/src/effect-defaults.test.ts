import { defineMachine } from "@quorate/machine";
import { describe, expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { testCluster } from "./cluster.ts";

/** `do` returns its input as the transition's result, and `note` appends its input to the state. */
const job = defineMachine({
  name: "job",
  initial: [] as unknown[],
  transitions: {
    do: { input: z.unknown(), apply: (state, result) => ({ state, ...(result as object) }) },
    note: { input: z.unknown(), apply: (state, note) => ({ state: [...state, note] }) },
  },
});

/** The handler takes `handlerMs`, ignores its signal, and throws for an input in `failing`. */
async function start(handlerMs: number) {
  const ignore = (): void => {};
  const cluster = await testCluster({
    machines: [job],
    log: { debug: ignore, info: ignore, warn: ignore, error: ignore },
  });
  onTestFinished(() => cluster.close());
  const { client } = cluster;
  const [events, failing] = [[] as string[], new Set<unknown>()];
  const send = async (input: unknown): Promise<unknown> => {
    events.push(`start ${String(input)}`);
    await cluster.sleep(handlerMs);
    events.push(`end ${String(input)}`);
    if (failing.has(input)) throw new Error("down");
    return input;
  };
  for (const _ of [1, 2]) client.work("job", { send }, { onError: ignore });
  const instance = client.machine(job, "a");
  const mail = (input: number, options: object = {}) =>
    instance.execute("do", { effects: { mail: { type: "send", input, onDone: "note", ...options } } });
  return { cluster, client, instance, events, failing, mail, notes: async () => (await instance.get()).state };
}

describe("effects with the same name", () => {
  it.each([
    ["no options", {}, {}],
    ["a limit", { limit: { concurrency: 5 } }, { limit: { concurrency: 5 } }],
    ["a queue in the first", { queue: "q" }, {}],
    ["a queue in the second", {}, { queue: "q" }],
  ])("all run, one at a time and in order, with %s", async (_, first, second) => {
    const { cluster, client, events, mail, notes } = await start(1_000);
    for (const [index, options] of [first, second, {}].entries()) await mail(index, options);
    expect((await client.pending(job, "a")).effects.map(({ name }) => name)).toEqual(["mail", "mail", "mail"]);
    await cluster.settle();
    expect(events).toEqual([0, 1, 2].flatMap((input) => [`start ${input}`, `end ${input}`]));
    expect(await notes()).toEqual([0, 1, 2]);
  });

  it.each([
    [null, []],
    [{ type: "send", input: 3, onDone: "note", ifPending: "replace" }, [3]],
    [{ type: "send", input: 3, onDone: "note", ifPending: "keep" }, [1, 2]],
  ])("followed by %j have the results %j", async (last, results) => {
    const { cluster, instance, mail, notes } = await start(1_000);
    for (const input of [1, 2]) await mail(input);
    await instance.execute("do", { effects: { mail: last } });
    await cluster.advance("1m");
    expect(await notes()).toEqual(results);
  });

  it("do not pass the running effect of a queue that they join", async () => {
    const { cluster, instance, events, failing, mail } = await start(10_000);
    failing.add(1);
    await mail(1, { retry: { delayMs: 4_000 } });
    await cluster.advance("11s");
    failing.clear();
    await instance.execute("do", { effects: { other: { type: "send", input: 2, queue: "q" } } });
    await cluster.advance("1s");
    await mail(3, { queue: "q" });
    await cluster.advance("1m");
    expect(events).toEqual([1, 2, 1, 3].flatMap((input) => [`start ${input}`, `end ${input}`]));
  });

  it.each(["queue", "replace"])(
    "with %s continue after one has failed, whose retry is refused meanwhile",
    async (ifPending) => {
      const { cluster, client, failing, mail, notes } = await start(10_000);
      failing.add(1);
      await mail(1, { ifPending, retry: { attempts: 1 } });
      await cluster.advance("15s");
      failing.clear();
      await mail(2, { ifPending });
      const { failureId } = (await client.failures.list().next()).value;
      await expect(client.failures.retry(failureId)).rejects.toMatchObject({ reason: "NAME_EXISTS" });
      await cluster.settle();
      expect(await notes()).toEqual([2]);
      expect(await client.failures.retry(failureId)).toBe(true);
    },
  );
});

describe("a slow handler that ignores its signal", () => {
  it.each([45_000, 20 * 60_000])("runs once in %i ms, and its result is applied", async (handlerMs) => {
    const { cluster, events, mail, notes } = await start(handlerMs);
    await mail(1, { onError: "note", limit: { concurrency: 2 } });
    await cluster.settle();
    expect([events, await notes()]).toEqual([["start 1", "end 1"], [1]]);
  });

  it("has its result applied long after its timeout, if the effect is still pending", async () => {
    const { cluster, events, mail, notes } = await start(45_000);
    await mail(1, { timeoutMs: 1_000, retry: { delayMs: 120_000 } });
    await cluster.advance("50s");
    expect([events, await notes()]).toEqual([["start 1", "end 1"], [1]]);
  });
});

it.each([
  [{ afterMs: 1_000, everyMs: 10_000 }, 4],
  [{ afterMs: 0, everyMs: 20_000 }, 2],
])("the alarm %j runs first after its delay, and then recurs", async (timing, runs) => {
  const { cluster, instance, notes } = await start(0);
  await instance.execute("do", { alarms: { tick: { ...timing, transition: "note", input: 1 } } });
  await cluster.advance("35s");
  expect(await notes()).toHaveLength(runs);
});
