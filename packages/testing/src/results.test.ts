import { defineMachine, message } from "@quorate/machine";
import { describe, expect, expectTypeOf, it, onTestFinished } from "vitest";
import { z } from "zod";
import { testCluster } from "./cluster.ts";

type State = { status: "new" | "open" } | { status: "done"; total: number };
const initialState = (): State => ({ status: "new" });
const done: State = { status: "done", total: 3 };

const job = defineMachine({
  name: "job",
  initial: initialState(),
  transitions: {
    start: {
      input: z.custom<object>(),
      apply: (_, work) => ({ state: { status: "open" }, output: "started", ...work }),
    },
    finish: { apply: () => ({ state: done, output: "receipt", delete: true, keepResultMs: 3_600_000 }) },
  },
});
const final = { state: done, isFinal: true, output: "receipt", revision: undefined, version: 0 };
const isDone = (state: State) => state.status === "done";

async function start() {
  const cluster = await testCluster({ machines: [job] });
  onTestFinished(cluster.close);
  return { cluster, client: cluster.client, one: cluster.client.machine(job, "1") };
}

describe("waitFor", () => {
  it("waits for the instance to be created, and does not test the initial state", async () => {
    const { cluster, one } = await start();
    const waiting = one.waitFor(() => true);
    await cluster.advance("1s");
    const { revision } = await one.execute("start", {});
    expect(await waiting).toEqual({ state: { status: "open" }, isFinal: false, revision, version: 1 });
  });

  it("survives an outage and the restart of every node, and narrows the state", async () => {
    const { cluster, one } = await start();
    await one.execute("start", {});
    cluster.partition(...cluster.nodes);
    const waiting = one.waitFor(isDone);
    await cluster.advance("30s");
    cluster.heal();
    for (const node of cluster.nodes) {
      await cluster.advance("5s");
      cluster.crash(node);
      await cluster.advance("5s");
      cluster.restart(node);
    }
    await one.execute("finish");
    expectTypeOf((await waiting).state.total).toEqualTypeOf<number>();
    expect(await waiting).toEqual(final);
  });

  it("rejects if the instance is deleted, or finishes in another state", async () => {
    const { cluster, one } = await start();
    await one.execute("start", {});
    const waiting = one.waitFor(isDone).catch((error: unknown) => error);
    await cluster.advance("1s");
    await one.delete();
    expect(await waiting).toMatchObject({ reason: "INSTANCE_DELETED", retryable: false });
    await one.execute("finish");
    await expect(one.waitFor(() => false)).rejects.toThrow('does not match: {"status":"done","total":3}');
  });

  it("ends on time, when cancelled, when its predicate is faulty, and with its client", async () => {
    const { cluster, client, one } = await start();
    await one.execute("start", {});
    const before = cluster.now;
    await expect(one.waitFor(isDone, { timeoutMs: 7_200_000 })).rejects.toThrow(
      'last known state is {"status":"open"}',
    );
    expect(cluster.now - before).toBeCloseTo(7_200_000, -2);
    const stop = new AbortController();
    await expect(one.waitFor(() => (stop.abort(), false), { signal: stop.signal })).rejects.toMatchObject({
      reason: "CANCELLED",
    });
    await expect(one.waitFor(() => JSON.parse("") === 1)).rejects.toThrow(SyntaxError);
    await expect(one.waitFor((async () => false) as never)).rejects.toThrow("got a promise");
    await expect(one.waitFor(isDone, { timeout: 5 } as never)).rejects.toThrow("unknown option timeout");
    await expect(client.machine("other", "1").waitFor(() => true)).rejects.toMatchObject({ reason: "UNKNOWN_MACHINE" });
    await expect(one.waitFor(() => (client.close(), false))).rejects.toMatchObject({ reason: "CLIENT_CLOSED" });
  });
});

describe("a final result", () => {
  it.each([
    ["an alarm", { alarms: { end: { afterMs: 7 * 86_400_000, transition: "finish" } } }],
    ["a message", { send: [message(job, "1", "finish")] }],
    ["an effect", { effects: { pay: { type: "pay", onDone: "finish" } } }],
  ])("that %s leaves reaches early and late waiters until it expires", async (_, work) => {
    const { cluster, client, one } = await start();
    client.work("job", { pay: () => null });
    expect((await Promise.all([one.waitFor(isDone), one.execute("start", work)]))[0]).toEqual(final);
    await cluster.advance("59m");
    expect(await one.waitFor(isDone)).toEqual(final);
    await cluster.advance("2m");
    await expect(one.waitFor(isDone, { timeoutMs: 1_000 })).rejects.toMatchObject({ reason: "DEADLINE" });
    expect(await one.execute("start", {})).toMatchObject({ version: 1 });
  });

  it("survives a repeated start, and is hidden from reads, lists and watches", async () => {
    const { client, one } = await start();
    await one.execute("start", {}, { idempotencyKey: "k" });
    await client.transaction((tx) => tx.machine(job, "1").execute("finish"));
    expect(await one.execute("start", {}, { idempotencyKey: "k" })).toMatchObject({ output: "started" });
    await expect(one.execute("start", {})).rejects.toMatchObject({ refusal: { code: "INSTANCE_FINISHED" } });
    expect(await one.get()).toEqual({ state: job.initial, version: 0 });
    for await (const entry of client.list(job)) expect.unreachable(entry.id);
    expect((await client.watch(job, { id: "1" }).next()).value).toEqual({ type: "synced" });
    expect(await one.waitFor(isDone)).toEqual(final);
  });

  it("is migrated after a deployment", async () => {
    const { cluster, one } = await start();
    await one.execute("finish");
    cluster.deploy([{ ...job, version: 2, migrate: (state: object) => ({ ...state, total: 300 }) }]);
    expect(await one.waitFor(isDone)).toEqual({ ...final, state: { ...done, total: 300 } });
  });
});
