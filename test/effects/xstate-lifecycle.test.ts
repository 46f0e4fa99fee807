import { simulate, testCluster } from "@quorate/testing";
import { fromXState, instanceIdOf, message, sendMessage } from "@quorate/xstate";
import { expect, it } from "vitest";
import { createMachine, fromPromise } from "xstate";
import { auction, catalog } from "../cluster/machines/auction.ts";

const quiet = { onError: () => undefined };

async function toArray<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const all: Item[] = [];
  for await (const item of items) all.push(item);
  return all;
}

it("under faults, each message is applied once, and each instance is deleted after its last action", async () => {
  const ids = ["past", "now", "future"];
  await simulate({
    machines: [auction, catalog],
    seeds: 10,
    async scenario({ client, now, advance }) {
      const announced = new Set<string>();
      client.work(auction, { "action:announce": (_input, { id }) => void announced.add(id) }, quiet);
      for (const [index, id] of ids.entries()) {
        await client.machine(auction, id).execute("start", { closesAt: now + (index - 1) * 60_000 });
      }
      await advance("2m");
      return announced;
    },
    async invariant({ client }, announced) {
      expect(announced).toEqual(new Set(ids));
      expect((await client.machine(catalog, "all").get()).state).toEqual({ listed: 3, closed: 3 });
      for (const id of ids) expect((await client.machine(auction, id).get()).version).toBe(0);
      expect(await toArray(client.failures.list())).toEqual([]);
    },
  });
});

it("a failed action keeps its stack, its cause and its instance until a retry succeeds", async () => {
  const errors = [new Error("no mail", { cause: new Error("connection reset") })];
  const mailed: string[] = [];
  const chart = createMachine({
    initial: "done",
    states: {
      done: {
        type: "final",
        entry: ({ self }) => {
          const error = errors.pop();
          if (error !== undefined) throw error;
          mailed.push(instanceIdOf(self));
        },
      },
    },
  });
  const job = fromXState(chart, { actions: "worker", deleteWhenDone: true });
  await using cluster = await testCluster({ machines: [job] });
  const { client } = cluster;
  client.work(job, {}, quiet);
  await client.machine(job, "1").execute("start");
  await cluster.settle();
  const [failure] = await toArray(client.failures.list());
  expect(failure?.stack).toMatch(/^Error: no mail\n.*xstate-lifecycle/);
  expect(failure?.stack?.match(/Caused by: .*/g)).toEqual(["Caused by: Error: connection reset"]);
  await client.failures.retry(failure?.failureId ?? "");
  await cluster.settle();
  expect([mailed, (await client.machine(job, "1").get()).version]).toEqual([["1"], 0]);
  expect((await client.machine(job, "1").waitFor(({ status }) => status === "done")).state.value).toBe("done");
});

it.each([
  [{ keepResultMs: 0 }, ["NOT_STARTED"]],
  [true, ["INSTANCE_FINISHED"]],
  [{ afterMs: 60_000 }, []],
])("with deleteWhenDone %j, a late message leaves the failures %j and no instance", async (deleteWhenDone, codes) => {
  const entry = sendMessage(() => message("echo", "1", "send", { type: "LATE" }));
  const chart = createMachine({ id: "echo", initial: "done", states: { done: { type: "final", entry } } });
  const echo = fromXState(chart, { deleteWhenDone });
  await using cluster = await testCluster({ machines: [echo] });
  await cluster.client.machine(echo, "1").execute("start");
  await cluster.advance("61s");
  expect((await toArray(cluster.client.failures.list())).map(({ code }) => code)).toEqual(codes);
  expect((await cluster.client.machine(echo, "1").get()).version).toBe(0);
});

it("promise actors keep to their start timeout, their limit and the retryAfterMs of their error", async () => {
  const starts: Record<string, number[]> = {};
  const src = fromPromise(async ({ input }: { input: string }): Promise<void> => {
    const count = (starts[input] ??= []).push(cluster.now);
    if (input === "busy" && count === 1) throw Object.assign(new Error("429"), { retryAfterMs: 20_000 });
    await cluster.sleep("1s");
  });
  const chart = createMachine({ invoke: { src, input: ({ self }) => instanceIdOf(self).split("-")[0] } });
  const limit = { concurrency: 1, key: (tenant: string) => tenant };
  const job = fromXState(chart, { effects: { limit, startTimeoutMs: 10_000, retryErrors: true } });
  await using cluster = await testCluster({ machines: [job] });
  const { client } = cluster;
  await client.machine(job, "early").execute("start");
  await cluster.advance("15s");
  expect(await toArray(client.failures.list())).toMatchObject([{ code: "START_TIMEOUT" }]);

  client.work(job, {}, quiet);
  for (const id of ["acme-1", "acme-2", "busy-1"]) await client.machine(job, id).execute("start");
  await cluster.settle();
  const gap = ([first = 0, second = 0]: number[] = []) => second - first;
  expect(gap(starts["acme"])).toBeGreaterThanOrEqual(1_000);
  expect(gap(starts["busy"])).toBeGreaterThanOrEqual(20_000);
  expect(starts["busy"]?.[0]).toBeLessThan(starts["acme"]?.[1] ?? 0);
});
