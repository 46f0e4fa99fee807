import { defineMachine, effectError } from "@quorate/machine";
import { expect, it, onTestFinished } from "vitest";
import { testCluster } from "./cluster.ts";

const ignore = (): void => {};
const log = { debug: ignore, info: ignore, warn: ignore, error: ignore };

function explode(): never {
  const error = new Error("fetch failed");
  error.cause = Object.assign(new Error("refused", { cause: error }), { port: 25 });
  throw error;
}

const retry = { attempts: 1 };
const job = defineMachine({
  name: "job",
  initial: {},
  transitions: {
    start: {
      apply: (state) => ({
        state,
        alarms: { alarm: { afterMs: 0, transition: "explode" } },
        send: [{ machine: "job", id: "b", transition: "explode" }],
        effects: {
          handler: { type: "explode", retry },
          result: { type: "succeed", onDone: "explode" },
          handled: { type: "explode", retry, onError: "record" },
        },
      }),
    },
    explode: { apply: explode },
    record: { input: effectError, apply: (_, error) => ({ state: error }) },
  },
});

it("every kind of failure keeps the stack and cause of its error, and onError receives the cause", async () => {
  const { client, settle, close } = await testCluster({ machines: [job], log });
  onTestFinished(close);
  client.work("job", { explode, succeed: ignore }, { onError: ignore });
  await client.machine(job, "a").execute("start");
  await settle();
  const stacks: Record<string, unknown> = {};
  for await (const { kind, name = kind, stack } of client.failures.list()) stacks[name] = stack;
  const stack = expect.stringMatching(/^Error: fetch failed\n +at .*explode.*\nCaused by: Error: refused\n/s);
  expect(stacks).toEqual({ alarm: stack, message: stack, handler: stack, result: stack });
  const data = { name: "Error", cause: { name: "Error", message: "refused", port: 25 } };
  expect((await client.machine(job, "a").get()).state).toEqual({ message: "fetch failed", attempts: 1, data });
});
