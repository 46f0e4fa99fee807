import { runTransition } from "@quorate/machine";
import { describe, expect, it } from "vitest";
import { and, assign, cancel, createMachine, enqueueActions, not, raise, setup } from "xstate";
import { expectSameAsActor } from "./actor.test-support.ts";
import { fromXState } from "./xstate.ts";

// These machines follow the examples in the XState documentation.
describe("fromXState compared with an XState actor", () => {
  it("matches for parallel states that each have delayed transitions", () => {
    const player = createMachine({
      id: "player",
      type: "parallel",
      states: {
        track: {
          initial: "paused",
          states: {
            paused: { on: { PLAY: "playing" } },
            playing: { on: { STOP: "paused" }, after: { 100: "paused" } },
          },
        },
        volume: {
          initial: "normal",
          states: { normal: { on: { MUTE: "muted" } }, muted: { on: { UNMUTE: "normal" }, after: { 50: "normal" } } },
        },
      },
    });
    const [play, mute, stop] = [{ type: "PLAY" }, { type: "MUTE" }, { type: "STOP" }];
    expectSameAsActor(player, [play, mute, 60, 60, play, 10, stop, mute, 500]);
  });

  it("matches for shallow and deep history states", () => {
    const payment = createMachine({
      id: "payment",
      initial: "method",
      states: {
        method: {
          initial: "cash",
          states: {
            cash: { on: { SWITCH: "check" } },
            check: { initial: "empty", states: { empty: { on: { SIGN: "signed" } }, signed: {} } },
            hist: { type: "history" },
            exact: { type: "history", history: "deep" },
          },
          on: { NEXT: "review" },
        },
        review: { on: { PREVIOUS: "method.hist", EXACTLY: "method.exact" } },
      },
    });
    const steps = ["SWITCH", "SIGN", "NEXT", "PREVIOUS", "SIGN", "NEXT", "EXACTLY"].map((type) => ({ type }));
    expectSameAsActor(payment, steps);
  });

  it("matches for guards and conditionally enqueued actions", () => {
    const feedback = setup({
      types: {
        context: {} as { readonly feedback: string; readonly tries: number },
        events: {} as { readonly type: "submit" } | { readonly type: "update"; readonly value: string },
      },
      guards: {
        isValid: ({ context }) => context.feedback.length > 0,
        isLonger: ({ context }, { than }: { readonly than: number }) => context.feedback.length > than,
      },
    }).createMachine({
      id: "feedback",
      initial: "form",
      context: { feedback: "", tries: 0 },
      states: {
        form: {
          on: {
            update: { actions: assign({ feedback: ({ event }) => event.value }) },
            submit: [
              { guard: and(["isValid", { type: "isLonger", params: { than: 5 } }]), target: "thanks" },
              {
                guard: not("isValid"),
                actions: enqueueActions(({ context, enqueue, check }) => {
                  if (check("isValid")) return;
                  enqueue.assign({ tries: context.tries + 1 });
                  enqueue.raise({ type: "update", value: "sorry" }, { delay: 20 });
                }),
              },
            ],
          },
        },
        thanks: { type: "final" },
      },
    });
    const submit = { type: "submit" };
    expectSameAsActor(feedback, [submit, 10, 20, submit, { type: "update", value: "very good" }, submit]);
  });

  it("matches for named and computed delays in nested states", () => {
    const connection = setup({
      types: { context: {} as { readonly attempts: number } },
      delays: { timeout: 1_000, backoff: ({ context }) => context.attempts * 500 },
    }).createMachine({
      id: "connection",
      initial: "on",
      context: { attempts: 0 },
      states: {
        on: {
          initial: "trying",
          after: { 6_000: "off" },
          states: {
            trying: { after: { timeout: "waiting" } },
            waiting: {
              entry: assign({ attempts: ({ context }) => context.attempts + 1 }),
              after: { backoff: "trying" },
              on: { RETRY: "trying" },
            },
          },
        },
        off: {},
      },
    });
    const instance = expectSameAsActor(connection, [900, 200, 300, 300, 700, { type: "RETRY" }, 1_100, 5_000]);
    expect(instance.alarms.size).toBe(0);
  });

  it("matches for final states with output", () => {
    const quiz = createMachine({
      id: "quiz",
      initial: "asking",
      context: { score: 4 },
      states: {
        asking: {
          initial: "open",
          states: { open: { on: { ANSWER: "closed" } }, closed: { type: "final", output: { right: true } } },
          onDone: { target: "over", actions: assign({ score: ({ context }) => context.score + 1 }) },
        },
        over: { type: "final" },
      },
      output: ({ context }) => ({ score: context.score }),
    });
    expectSameAsActor(quiz, [{ type: "ANSWER" }]);
  });

  it("ignores root-level events after reaching a final state", () => {
    const order = createMachine({
      id: "order",
      initial: "open",
      on: { CANCEL: ".cancelled" },
      states: {
        open: { entry: raise({ type: "CANCEL" }, { delay: 50 }), on: { PAY: "paid" } },
        paid: { type: "final" },
        cancelled: {},
      },
    });
    expect(expectSameAsActor(order, [{ type: "PAY" }, { type: "CANCEL" }, 100]).state.value).toBe("paid");
  });

  it("matches for an assign that calls self.getSnapshot()", () => {
    const counter = createMachine({
      context: { count: 0 },
      on: { ADD: { actions: assign({ count: ({ self }): number => self.getSnapshot().context.count + 1 }) } },
    });
    expect(expectSameAsActor(counter, [{ type: "ADD" }, { type: "ADD" }]).state.context).toEqual({ count: 2 });
  });

  it("delivers two pending delayed events that have the same id", () => {
    const counter = createMachine({
      context: { count: 0 },
      on: {
        LATER: { actions: raise({ type: "ADD" }, { id: "x", delay: 100 }) },
        ADD: { actions: assign({ count: ({ context }) => context.count + 1 }) },
      },
    });
    const instance = expectSameAsActor(counter, [{ type: "LATER" }, 10, { type: "LATER" }, 200]);
    expect(instance.state.context).toEqual({ count: 2 });
    expect(instance.state).not.toHaveProperty("timers");
  });

  it("matches for delayed raises with and without an id, and for cancel", () => {
    const note = assign({
      heard: ({ context, event }: { context: { heard: readonly string[] }; event: { type: string } }) => [
        ...context.heard,
        event.type,
      ],
    });
    const echo = createMachine({
      id: "echo",
      context: { heard: [] as readonly string[] },
      on: {
        TWICE: {
          actions: [
            raise({ type: "late" }, { delay: 100 }),
            raise({ type: "soon" }, { delay: 50 }),
            raise({ type: "now" }),
          ],
        },
        NAMED: { actions: raise({ type: "named" }, { id: "x", delay: 100 }) },
        CANCEL: { actions: cancel("x") },
        "*": { actions: note },
      },
    });
    const [twice, named] = [{ type: "TWICE" }, { type: "NAMED" }];
    expectSameAsActor(echo, [twice, 60, 60, named, 50, { type: "CANCEL" }, 100, named, 150, twice, 10, twice, 200]);
  });
});

it("fromXState migrates a stored snapshot after the machine's states were renamed", () => {
  const renamed = createMachine({ id: "door", initial: "shut", states: { shut: { on: { OPEN: "open" } }, open: {} } });
  const machine = fromXState(renamed, { version: 2, migrate: (state) => ({ ...state, value: "shut" }) });
  const before = JSON.stringify({ ...machine.initial, value: "closed", isStarted: true });
  const run = (version: number) =>
    runTransition(machine, "send", before, '{"type":"OPEN"}', { now: 0, seed: 0 }, version);
  expect(run(1)).toMatchObject({ kind: "applied", state: expect.stringContaining('"value":"open"') });
  expect(run(2)).toMatchObject({ kind: "rejected" });
});
