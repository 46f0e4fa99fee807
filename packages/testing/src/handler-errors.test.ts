import { defineMachine, effectError, reject } from "@quorate/machine";
import { expect, it, onTestFinished, vi } from "vitest";
import { testCluster } from "./cluster.ts";

const payment = defineMachine({
  name: "payment",
  initial: {},
  transitions: {
    start: { apply: (state) => ({ state, effects: { charge: { type: "charge", onError: "record" } } }) },
    record: { input: effectError, apply: (_, error) => ({ state: error }) },
    read: { apply: (state) => ({ state, output: state }) },
  },
});

/** Runs an effect until it has failed, and returns the input of `onError`. */
async function errorOf(charge: () => unknown, onError: (error: unknown) => void = () => {}): Promise<unknown> {
  const { client, settle, close } = await testCluster({ machines: [payment] });
  onTestFinished(close);
  client.work("payment", { charge }, { onError });
  await client.machine(payment, "a").execute("start");
  await settle();
  return (await client.machine(payment, "a").execute("read")).output;
}

const cycle: Record<string, unknown> = {};
cycle["self"] = cycle;

it.each<[string, string | number, unknown, unknown]>([
  ["a Date", "declined", { at: new Date(0) }, { at: "1970-01-01T00:00:00.000Z" }],
  ["2 kB of text", "declined", "x".repeat(2_000), "x".repeat(2_000)],
  ["20 kB of text", "declined", "x".repeat(20_000), undefined],
  ["a bigint", "declined", { amount: 1n }, undefined],
  ["a cycle", "declined", cycle, undefined],
  ["deep nesting", "declined", JSON.parse("[".repeat(300) + "]".repeat(300)) as unknown, undefined],
  ["a space in its code", "card declined", 1, 1],
  ["a numeric code", 402, 1, 1],
])("a handler that rejects with %s runs once, and onError gets the code", async (_, code, given, details) => {
  const charge = vi.fn<() => never>(() => reject(code as string, given, "no funds"));
  const reported: unknown[] = [];
  const error = await errorOf(charge, (each) => reported.push(each));
  expect(reported).toMatchObject([{ code: String(code), message: "no funds" }]);
  expect(error).toMatchObject({ code: String(code), message: "no funds", attempts: 1 });
  expect((error as { data?: { details?: unknown } }).data?.details).toEqual(details);
  expect(charge).toHaveBeenCalledOnce();
});

it("the error of a connection to a name with two addresses has their messages, also as a cause", async () => {
  const refused = new AggregateError(["::1", "127.0.0.1"].map((host) => new Error(`connect ECONNREFUSED ${host}:1`)));
  const message = "connect ECONNREFUSED ::1:1; connect ECONNREFUSED 127.0.0.1:1";
  expect(await errorOf(() => Promise.reject(refused))).toMatchObject({ message });
  const wrapped = new TypeError("fetch failed", { cause: refused });
  expect(await errorOf(() => Promise.reject(wrapped))).toMatchObject({ data: { cause: { message } } });
});
