import { expect, it, onTestFinished, vi } from "vitest";
import { assign, createActor, createMachine, setup } from "xstate";
import { HostedInstance } from "./hosted.test-support.ts";
import { fromXState, now } from "./index.ts";

const start = 1_700_000_000_000;
const offer = setup({
  types: { context: {} as { deadline: number; endedAt?: number } },
  delays: { deadline: ({ context }) => context.deadline - now() },
}).createMachine({
  context: () => ({ deadline: now() + 1_000 }),
  initial: "draft",
  states: {
    draft: { on: { OPEN: "open" } },
    open: { after: { deadline: { guard: ({ context }) => now() >= context.deadline, target: "ended" } } },
    ended: { entry: assign({ endedAt: () => now() }) },
  },
});

it("delays, guards and assignments get the time of the transition, and the same results under createActor", () => {
  const instance = new HostedInstance(fromXState(offer)).run("start");
  instance.advanceTime(300);
  instance.run("send", { type: "OPEN" }).advanceTime(5_000);
  expect(instance.state.context).toEqual({ deadline: start + 1_000, endedAt: start + 1_000 });

  vi.useFakeTimers({ now: start });
  onTestFinished(() => void vi.useRealTimers());
  const actor = createActor(offer).start();
  vi.advanceTimersByTime(300);
  actor.send({ type: "OPEN" });
  vi.advanceTimersByTime(5_000);
  expect(actor.getSnapshot().context).toEqual(instance.state.context);
});

it("the state before the start does not depend on when the code was loaded", () => {
  expect(fromXState(offer).initial.context).toEqual({ deadline: 1_000 });
});

it("a transition that throws does not leave its time behind", () => {
  const broken = createMachine({ on: { GO: { guard: () => JSON.parse("{") } } });
  expect(new HostedInstance(fromXState(broken)).tryRun("send", { type: "GO" }).kind).toBe("rejected");
  expect(now()).toBeGreaterThan(start);
});
