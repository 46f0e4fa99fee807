import { reject } from "@quorate/machine";
import { describe, expect, it } from "vitest";
import { type AnyActorLogic, assign, createMachine, fromPromise, setup } from "xstate";
import { effectOf } from "./handlers.ts";
import { HostedInstance } from "./hosted.test-support.ts";
import { type TestEnvironment, expectSameWithWorker } from "./world.test-support.ts";
import { fromXState } from "./xstate.ts";

const quoteMachine = (world: TestEnvironment) =>
  setup({
    types: { context: {} as { parcel: string; tries: number; price?: number; error?: unknown; reason?: string } },
    actors: { askCarrier: world.promise() },
  }).createMachine({
    id: "quote",
    context: ({ input }) => ({ parcel: (input as { parcel: string }).parcel, tries: 0 }),
    initial: "asking",
    states: {
      asking: {
        entry: assign({ tries: ({ context }) => context.tries + 1 }),
        invoke: {
          id: "carrier",
          src: "askCarrier",
          input: ({ context }) => `${context.parcel}#${context.tries}`,
          onDone: { target: "quoted", actions: assign({ price: ({ event }) => event.output }) },
          onError: { target: "failed", actions: assign({ error: ({ event }) => event.error }) },
        },
        after: { 5_000: "failed" },
        on: { AGAIN: { target: "asking", reenter: true }, STAY: { target: "asking" } },
      },
      failed: {
        on: {
          AGAIN: "asking",
          EXPLAIN: { actions: assign({ reason: ({ context }) => String(context.error) }) },
        },
      },
      quoted: { type: "final" },
    },
    output: ({ context }) => ({ price: context.price }),
  });
const input = { parcel: "box" };

describe("a durable promise actor behaves as under XState's createActor", () => {
  it.each([12, null, undefined])("takes onDone when it resolves with %s", async (output) => {
    const { instance } = await expectSameWithWorker(quoteMachine, [{ settle: "box#1", output }], { input });
    expect(instance.state).toMatchObject({ status: "done", value: "quoted" });
    expect(instance.alarms.size + instance.effects.size).toBe(0);
  });

  it.each([
    Object.assign(new RangeError("too heavy"), { code: 413 }),
    new (class CarrierError extends Error {
      override name = "CarrierError";
    })("closed"),
    "closed",
    { status: 503 },
    null,
    undefined,
  ])("takes onError and stores the error in the context when it rejects with %s", async (error) => {
    const steps = [{ settle: "box#1", error }, { type: "EXPLAIN" }, { type: "AGAIN" }, { settle: "box#2", output: 3 }];
    const { instance } = await expectSameWithWorker(quoteMachine, steps, { input });
    expect(instance.state.context).toMatchObject({ reason: expect.any(String), price: 3 });
  });

  it("ignores a late result after its state was exited or re-entered", async () => {
    const steps = [{ type: "STAY" }, { type: "AGAIN" }, { settle: "box#1", output: 1 }, 5_000, { settle: "box#2" }];
    const { instance } = await expectSameWithWorker(quoteMachine, steps, { input });
    expect([instance.state.value, instance.effects.size]).toEqual(["failed", 0]);
  });

  it("runs alongside other inline promises in the same state and in parallel states", async () => {
    const tripMachine = (world: TestEnvironment) => {
      const bookingState = (what: string) => ({
        initial: "booking",
        states: {
          booking: { invoke: { src: world.promise(), input: what, onDone: "booked" } },
          booked: { type: "final" as const },
        },
      });
      return createMachine({
        initial: "planning",
        states: {
          planning: {
            type: "parallel",
            states: { train: bookingState("train"), room: bookingState("room") },
            onDone: "paying",
          },
          paying: {
            invoke: [
              { src: world.promise(), input: "card", onDone: "paid" },
              { id: "wallet", src: world.promise(), input: "wallet", onDone: "paid" },
            ],
          },
          paid: {},
        },
      });
    };
    const steps = ["room", "train", "wallet"].map((settle) => ({ settle }));
    const { instance, world } = await expectSameWithWorker(tripMachine, steps);
    expect([instance.state.value, world.pending]).toEqual(["paid", []]);
  });

  it('ends the machine and cancels the other promises with unhandledErrors: "end"', async () => {
    const machineWithoutOnError = (world: TestEnvironment) =>
      createMachine({ invoke: ["a", "b"].map((name) => ({ src: world.promise(), input: name })) });
    const { instance } = await expectSameWithWorker(machineWithoutOnError, [{ settle: "a", error: new Error("no") }], {
      unhandledErrors: "end",
    });
    expect(instance.state).toMatchObject({ status: "error", error: { name: "Error", message: "no" } });
    expect(instance.effects.size).toBe(0);
  });
});

const machineInvoking = (load: AnyActorLogic) =>
  setup({ actors: { load } }).createMachine({
    id: "loader",
    context: {},
    invoke: {
      id: "loading",
      src: "load",
      onDone: { actions: assign({ output: ({ event }) => event.output }) },
      onError: { actions: assign({ error: ({ event }) => event.error }) },
    },
  });
const machineFailingWith = (thrown: unknown) =>
  machineInvoking(
    fromPromise(async () => {
      throw thrown;
    }),
  );
const effect = { effectId: "e", signal: new AbortController().signal, attempt: 1, id: "1" };

describe("the effect of a promise actor", () => {
  it("has the actor's name and input, so that any worker can run it", () => {
    const { effects } = new HostedInstance(
      fromXState(quoteMachine({ promise: () => fromPromise(async () => 1) } as TestEnvironment)),
    ).run("start", input);
    expect([...effects.values()]).toMatchObject([{ type: "askCarrier", input: '"box#1"', attempts: 5 }]);
  });

  it("takes its timeout and retries from the options", () => {
    const effects = (type: string) => (type === "load" ? { timeoutMs: 90_000, retry: { attempts: 2 } } : undefined);
    const instance = new HostedInstance(fromXState(machineFailingWith(1), { effects })).run("start");
    expect([...instance.effects.values()]).toMatchObject([{ timeoutMs: 90_000, attempts: 2 }]);
  });

  it("fails without retries, unless retryErrors is set and the promise did not call reject", async () => {
    const handlerError = (machine: ReturnType<typeof machineInvoking>, retryErrors?: boolean) =>
      Promise.resolve(fromXState(machine, { effects: { retryErrors } }).handlers?.["load"]?.(undefined, effect)).catch(
        (error: unknown) => error,
      );
    const final = { kind: "quorate-refusal", message: "down" };
    expect(await handlerError(machineFailingWith(new Error("down")))).toMatchObject({
      ...final,
      code: "PROMISE_REJECTED",
    });
    expect(await handlerError(machineFailingWith(new Error("down")), true)).not.toHaveProperty("kind");
    const declining = machineInvoking(fromPromise(async () => reject("DECLINED", undefined, "down")));
    expect(await handlerError(declining, true)).toMatchObject({ ...final, code: "DECLINED" });
    const withDate = machineInvoking(fromPromise(async () => reject("DECLINED", { at: new Date(0) }, "down")));
    expect(await handlerError(withDate, true)).toMatchObject({ ...final, code: "DECLINED" });
  });

  it("gives onError an Error if no attempt finished", () => {
    const instance = new HostedInstance(fromXState(machineFailingWith(1))).run("start");
    instance.run("rejected", { message: "timed out", code: "TIMEOUT", attempts: 5 }, { name: "x:1", id: "e" });
    expect(instance.state.context).toMatchObject({ error: { name: "Error", message: "timed out", code: "TIMEOUT" } });
  });

  it("drops the fields of an error that are too large or not JSON", async () => {
    const error = Object.assign(new Error("down"), { body: "x".repeat(1e6), status: 502, socket: new Map() });
    const instance = await new HostedInstance(fromXState(machineFailingWith(Object.assign(error, { error }))))
      .run("start")
      .runEffects();
    expect(instance.state.context.error).toEqual({
      name: "Error",
      message: "down",
      status: 502,
      "quorate.error": true,
    });
  });

  it("is available to the promise through effectOf", async () => {
    const machine = machineInvoking(fromPromise(async ({ self }) => effectOf(self)?.effectId));
    expect((await new HostedInstance(fromXState(machine)).run("start").runEffects()).state.context).toEqual({
      output: "effect-x:1",
    });
  });

  it("cannot be completed by a client's event", () => {
    const instance = new HostedInstance(fromXState(machineFailingWith(1))).run("start");
    const result = instance.tryRun("send", { type: "xstate.done.actor.loading", output: "forged" });
    expect(result).toMatchObject({ kind: "rejected", code: "RESERVED_EVENT" });
  });

  it("has a valid and distinct type for any name", () => {
    const names = ["a/b", "a%2fb", " a\n", `1${"é".repeat(200)}`, `2${"é".repeat(200)}`];
    const actors = Object.fromEntries(names.map((name) => [name, fromPromise(async () => name)]));
    const machine = fromXState(createMachine({ invoke: names.map((src) => ({ src })) }, { actors }));
    const types = [...new HostedInstance(machine).run("start").effects.values()].map(({ type }) => type);
    expect(new Set(types).size).toBe(names.length);
    expect(Object.keys(machine.handlers ?? {})).toEqual(expect.arrayContaining(types));
  });
});
