import { expect, it } from "vitest";
import { assign, createMachine, fromPromise, setup } from "xstate";
import { HostedInstance } from "./hosted.test-support.ts";
import { fromXState } from "./index.ts";

const chart = setup({ actors: { call: fromPromise<number, string>(async () => 1) } }).createMachine({
  id: "job",
  initial: "idle",
  states: { idle: { on: { GO: "busy" } }, busy: { invoke: { src: "call", input: ({ event }) => event["tenant"] } } },
});
const effects = { startTimeoutMs: 50, limit: { concurrency: 2, key: (tenant: string) => tenant } };

it("an effect gets its start timeout, and a limit whose key is computed from its input", () => {
  const instance = new HostedInstance(fromXState(chart, { effects }));
  expect(() => instance.run("send", { type: "GO", tenant: 7 })).toThrow('effects("call").limit.key must be a string');
  instance.run("send", { type: "GO", tenant: "acme" });
  expect([...instance.effects.values()]).toMatchObject([
    { startTimeoutMs: 50, limit: { concurrency: 2, key: "acme" } },
  ]);
  expect(() => fromXState(chart, { effects: { limit: { ...effects.limit, concurrency: 0 } } })).toThrow("concurrency");
});

it.each([undefined, "acme", "k".repeat(512)])("inline functions do not share a limit (%#)", (input) => {
  const invoke = [async () => 1, async () => 2].map((run) => ({ src: fromPromise(run), input }));
  const instance = new HostedInstance(fromXState(createMachine({ invoke }), { effects })).run("start");
  expect(new Set([...instance.effects.values()].map(({ limit }) => limit?.key)).size).toBe(2);
});

it("onError and its actions get the stack and causes of an error, but the context does not store them", async () => {
  const cause = new RangeError("reset");
  const thrown = Object.assign(new Error("busy", { cause }), { retryAfterMs: 9 });
  cause.cause = thrown;
  const seen: Error[] = [];
  const failing = createMachine({
    invoke: {
      src: fromPromise(() => Promise.reject(thrown)),
      onError: {
        actions: [assign(({ event }) => ({ error: event.error })), ({ event }) => seen.push(event.error as Error)],
      },
    },
  });
  const { state } = await new HostedInstance(fromXState(failing)).run("start").runEffects();
  expect(seen[0]).toHaveProperty("stack", thrown.stack?.slice(0, 1_500));
  expect(seen[0]).toHaveProperty("cause.stack", cause.stack?.slice(0, 1_500));
  expect(state.context.error).toEqual({ "quorate.error": true, name: "Error", message: "busy", retryAfterMs: 9 });
});
