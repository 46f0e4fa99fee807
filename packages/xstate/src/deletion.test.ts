import { expect, it } from "vitest";
import { createMachine, emit, fromPromise, raise } from "xstate";
import { HostedInstance } from "./hosted.test-support.ts";
import { fromXState } from "./index.ts";

const end = { type: "END" };
const plain = createMachine({
  initial: "open",
  states: { open: { on: { END: "ended" } }, ended: { type: "final", entry: raise(end, { delay: 5 }) } },
});

function createJob(deleteWhenDone: boolean, ran: string[], version = 1) {
  const chart = createMachine({
    initial: "open",
    states: {
      open: { entry: () => ran.push("opened"), on: { END: "ended", DROP: "dropped" } },
      ended: { type: "final", entry: [() => ran.push("ended"), emit({ type: "emitted" })] },
      dropped: { type: "final" },
    },
  });
  return fromXState(chart, {
    actions: "worker",
    onEmit: ({ type }) => ran.push(type),
    deleteWhenDone,
    version,
    migrate: ({ value, context, status, isStarted }) => ({ value, context, status, isStarted }),
  });
}

it("the transition into a final state deletes an instance without actions, and leaves its result", () => {
  const result = new HostedInstance(fromXState(plain, { deleteWhenDone: true })).run("start").tryRun("send", end);
  expect(result).toMatchObject({ isDeleted: true, keepResultMs: 60_000, state: expect.stringContaining('"ended"') });
});

it.each(["send", "delayed"])("a late event through %s does not start a deleted instance again", (transition) => {
  const instance = new HostedInstance(fromXState(plain, { deleteWhenDone: true })).run("start").run("send", end);
  expect(instance.tryRun(transition, end)).toMatchObject({ code: "NOT_STARTED" });
  expect(instance.run("start").state.value).toBe("open");
});

it("late events neither change an instance during afterMs nor postpone its deletion", () => {
  const instance = new HostedInstance(fromXState(plain, { deleteWhenDone: { afterMs: 100 } })).run("start");
  instance.run("send", end).advanceTime(99);
  expect(instance.tryRun("send", end)).toMatchObject({ kind: "applied", state: undefined });
  instance.advanceTime(1);
  expect(instance.wasDeleted).toBe(true);
});

it("deletion waits for earlier actions and those of the final state, also across a migration", async () => {
  const ran: string[] = [];
  const instance = new HostedInstance(createJob(true, ran)).run("start").deploy(createJob(true, ran, 2));
  expect(instance.run("send", end).effects.size).toBe(3);
  await instance.runEffects();
  expect([ran, instance.wasDeleted]).toEqual([["opened", "ended", "emitted"], true]);
});

it.each([
  ["DROP", ["opened"]],
  ["END", ["opened", "ended", "emitted"]],
])("deletion after %s waits for the actions that were queued without the option", async (type, expected) => {
  // Each bit selects the code of one transition, as during a rollout.
  for (let bits = 0; bits < 8; bits++) {
    const ran: string[] = [];
    const code = (bit: number) => createJob((bits & bit) !== 0, ran);
    const instance = new HostedInstance(code(1)).run("start").deploy(code(2)).run("send", { type });
    await instance.deploy(code(4)).run("send", { type: "LATE" }).deploy(createJob(true, ran)).runEffects();
    expect([bits, ran, instance.wasDeleted]).toEqual([bits, expected, true]);
  }
});

it("an instance that ended with an error is kept", async () => {
  const chart = createMachine({ invoke: { src: fromPromise(() => Promise.reject(new Error("no"))) } });
  const instance = await new HostedInstance(fromXState(chart, { deleteWhenDone: true, unhandledErrors: "end" }))
    .run("start")
    .runEffects();
  expect(instance.state.status).toBe("error");
});

it.each([
  ["yes", "must be a boolean or"],
  [{ after: 1 }, "did you mean deleteWhenDone.afterMs?"],
  [{ afterMs: Number.NaN }, "afterMs must be between 0 and 31536000000 (365 days), got NaN"],
  [{ keepResultMs: 2_592_000_001 }, "keepResultMs must be between"],
])("deleteWhenDone %j is rejected at load", (given, cause) => {
  expect(() => fromXState(plain, { deleteWhenDone: given as never })).toThrow(cause);
});

it("the deletion alarm sets itself again if it runs on a node whose clock is behind", () => {
  const instance = new HostedInstance(fromXState(plain, { deleteWhenDone: { afterMs: 100 } })).run("start");
  instance.run("send", end).advanceTime(99);
  instance.alarms.clear();
  instance.run("delayed", { type: "quorate.delete" }).advanceTime(1);
  expect(instance.wasDeleted).toBe(true);
});
