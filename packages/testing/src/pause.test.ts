import { defineMachine, message, reject } from "@quorate/machine";
import { describe, expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { testCluster } from "./cluster.ts";

const offer = defineMachine({
  name: "offer",
  initial: [] as string[],
  transitions: {
    do: { input: z.unknown(), apply: (state, result) => ({ state: [...state, "do"], ...(result as object) }) },
    note: { input: z.string(), apply: (state, line) => ({ state: [...state, line] }) },
    refuse: { apply: () => reject("NO") },
  },
});
const log = { debug() {}, info() {}, warn() {}, error() {} };
const alarms = { expiry: { afterMs: 1_000, transition: "note", input: "expired" } };
const noteTo = (id: string, line: string) => ({ send: [message(offer, id, "note", line)] });

/** Starts a cluster in which the offer "a" is paused a second before it expires. */
async function start() {
  const cluster = await testCluster({ machines: [offer], log });
  onTestFinished(() => cluster.close());
  const { client } = cluster;
  const run = (id: string, result: object, options = {}) => client.machine(offer, id).execute("do", result, options);
  await run("a", { alarms }, { idempotencyKey: "first" });
  await client.instances.pause(offer, "a");
  const stateOf = async (id: string) => (await client.machine(offer, id).get()).state;
  const errorsOf = async (id: string) =>
    (await client.instances.describe(offer, id)).messages.map(({ error }) => error);
  return { cluster, client, run, stateOf, errorsOf };
}

describe("R41: a paused instance with an overdue alarm", () => {
  it("refuses calls until it is resumed, but repeats the result of an earlier one", async () => {
    const { cluster, client, run, stateOf } = await start();
    await client.machine(offer, "a").execute("note", "in time");
    await cluster.advance("2s");
    const refusal = { reason: "LOCKED", outcome: "not-applied", message: expect.stringContaining('alarm "expiry"') };
    await expect(run("a", {})).rejects.toMatchObject(refusal);
    await expect(run("a", {}, { idempotencyKey: "late" })).rejects.toMatchObject(refusal);
    await expect(client.transaction((tx) => tx.machine(offer, "a").execute("do", {}))).rejects.toMatchObject(refusal);
    await run("a", { alarms }, { idempotencyKey: "first" });
    await client.instances.resume(offer, "a");
    await run("a", {}, { idempotencyKey: "late" });
    expect(await stateOf("a")).toEqual(["do", "in time", "expired", "do"]);
  });

  it("receives messages after that alarm", async () => {
    const { cluster, client, run, stateOf, errorsOf } = await start();
    await cluster.advance("2s");
    await run("b", noteTo("a", "late"));
    await cluster.advance("10s");
    expect(await errorsOf("b")).toEqual([expect.stringContaining("is paused")]);
    await client.instances.resume(offer, "a");
    await cluster.settle();
    expect(await stateOf("a")).toEqual(["do", "expired", "late"]);
  });

  it.each([{}, { idempotencyKey: "deletion" }])("can be deleted with the options %j", async (options) => {
    const { cluster, client, stateOf } = await start();
    await cluster.advance("2s");
    await client.machine(offer, "a").delete(options);
    expect(await stateOf("a")).toEqual([]);
  });
});

it.each(["call", "transaction", "message"])(
  "R41: an ID that a %s reuses runs, and the old messages stay held",
  async (creator) => {
    const { cluster, client, run, stateOf, errorsOf } = await start();
    await run("a", noteTo("b", "old"));
    await client.machine(offer, "a").delete();
    if (creator === "message") await run("c", { send: [message(offer, "a", "do", {})] });
    else await run("a", {}, creator === "call" ? {} : { idempotencyKey: "again" });
    await cluster.settle();
    await run("a", { alarms, send: [message(offer, "b", "refuse"), message(offer, "b", "note", "new")] });
    await cluster.advance("5s");
    expect([await stateOf("a"), await stateOf("b")]).toEqual([["do", "do", "expired"], ["new"]]);
    expect(await errorsOf("a")).toEqual([expect.stringContaining("an earlier instance")]);
    expect(await Array.fromAsync(client.instances.list({ condition: "paused" }))).toMatchObject([{ id: "a" }]);
    await client.instances.resume(offer, "a");
    await cluster.settle();
    expect(await stateOf("b")).toEqual(["new", "old"]);
  },
);
