import { type AnyMachine, defineMachine } from "@quorate/machine";
import { testCluster } from "@quorate/testing";
import { fromXState } from "@quorate/xstate";
import { describe, expect, it, onTestFinished } from "vitest";
import { assign, createMachine, fromPromise } from "xstate";
import { z } from "zod";

const cycle: Record<string, unknown> = {};
cycle["self"] = cycle;
const unstorable: Readonly<Record<string, unknown>> = {
  bigint: { cents: 1n },
  cycle,
  map: { totals: new Map([["a", 1]]) },
  set: new Set([1]),
  ratio: { ratio: Number.NaN },
  response: new Response(),
  hole: [undefined],
  method: { close() {} },
  large: "x".repeat(200_000),
  deep: JSON.parse("[".repeat(300) + "]".repeat(300)),
  getter: {
    get body(): never {
      throw new Error("already read");
    },
  },
};
const converted = { at: new Date(0), absent: undefined };
const stored = { at: "1970-01-01T00:00:00.000Z" };

/** Both machines run `charge` with their input, keep its output in `context.output`, and note an error. */
const machines: Readonly<Record<"handler" | "promise actor", (charge: (kind: string) => unknown) => AnyMachine>> = {
  handler: (charge) =>
    defineMachine({
      name: "order",
      initial: { context: {} },
      transitions: {
        start: {
          input: z.string(),
          apply: (state, input) => ({
            state,
            effects: { x: { type: "charge", input, onDone: "done", onError: "error" } },
          }),
        },
        done: { internal: true, input: z.unknown(), apply: (_, output) => ({ state: { context: { output } } }) },
        error: { internal: true, input: z.unknown(), apply: (_, error) => ({ state: { context: { error } } }) },
      },
      handlers: { charge },
    }),
  "promise actor": (charge) =>
    fromXState(
      createMachine({
        id: "order",
        context: {},
        invoke: {
          src: fromPromise(async ({ input }) => charge(input as string)),
          input: ({ event }) => event["input"],
          onDone: { actions: assign({ output: ({ event }) => event.output }) },
          onError: { actions: assign({ error: ({ event }) => event.error }) },
        },
      }),
    ),
};

describe.each(Object.entries(machines))("the output of a %s", (_, machineOf) => {
  it("is stored as JSON or, if that would lose a part of it, listed as a failure without calling onError or running again", async () => {
    const runs: string[] = [];
    let outputs: Readonly<Record<string, unknown>> = { ...unstorable, converted };
    const machine = machineOf((kind) => {
      runs.push(kind);
      return outputs[kind];
    });
    const cluster = await testCluster({ machines: [machine] });
    onTestFinished(() => cluster.close());
    const { client } = cluster;
    const contextOf = async (id: string) =>
      ((await client.machine("order", id).get()).state as { context: unknown }).context;
    client.work(machine, {}, { onError: () => undefined });
    for (const kind of Object.keys(outputs)) await client.machine("order", kind).execute("start", kind);
    await cluster.advance("2m");
    expect(runs.toSorted()).toEqual(Object.keys(outputs).toSorted());
    expect(await contextOf("converted")).toEqual({ output: stored });
    const failures = [];
    for await (const failure of client.failures.list()) failures.push(failure);
    expect(failures.map(({ id }) => id).toSorted()).toEqual(Object.keys(unstorable).toSorted());
    for (const { id } of failures) expect(await contextOf(id)).toEqual({});

    expect(failures.find(({ id }) => id === "map")?.message).toContain('got Map at "totals"');

    outputs = { bigint: 1 };
    for (const { failureId, id, code } of failures) {
      expect(code).toBe("INVALID_OUTPUT");
      if (id === "bigint") await client.failures.retry(failureId);
    }
    await cluster.settle();
    expect(await contextOf("bigint")).toEqual({ output: 1 });
  });
});

it("a worker's handler overrides an inline promise actor", async () => {
  const machine = machines["promise actor"](() => "own");
  const cluster = await testCluster({ machines: [machine] });
  onTestFinished(() => cluster.close());
  cluster.client.work(machine, { "order:invoke:0": (input: string) => `replaced ${input}` });
  await cluster.client.machine("order", "1").execute("start", "x");
  await cluster.settle();
  expect((await cluster.client.machine("order", "1").get()).state).toMatchObject({ context: { output: "replaced x" } });
});
