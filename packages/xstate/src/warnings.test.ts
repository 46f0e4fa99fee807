// @isolated: replaces globals
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { assign, createMachine, enqueueActions, fromCallback, raise, sendTo, spawnChild } from "xstate";
import { HostedInstance } from "./hosted.test-support.ts";
import { fromXState } from "./xstate.ts";

const failIfCalled = (): never => {
  throw new Error("this must not run");
};
let count = 0;

function loadMachine(a: object, b: object = {}, options: object = {}) {
  const warnings: string[] = [];
  const warn = vi.spyOn(console, "warn").mockImplementation((text: string) => warnings.push(text));
  onTestFinished(() => warn.mockRestore());
  const config = { id: "m", context: {}, initial: "a", states: { a, b, c: { entry: "mail" } } };
  const chart = createMachine(config as never, {
    actions: { mail: failIfCalled },
    actors: { ticker: fromCallback(failIfCalled) },
  });
  return { instance: new HostedInstance(fromXState(chart, { name: `warned ${count++}`, ...options })), warnings };
}
const go = { type: "GO" };

describe("a machine written for release 0.2.0", () => {
  it("returns its inline actions to the caller under their JavaScript function names, and logs one warning", () => {
    const enqueued = enqueueActions(({ enqueue }) => enqueue(() => failIfCalled()));
    const { instance, warnings } = loadMachine(
      { exit: [() => failIfCalled()], on: { GO: { target: "b", actions: () => failIfCalled() } } },
      { entry: () => failIfCalled(), on: { GO: { actions: enqueued } } },
    );
    const types = instance
      .run("send", go)
      .run("send", go)
      .actions.map(({ type }) => type);
    expect([types, instance.effects.size]).toEqual([["(anonymous)", "actions", "entry", "(anonymous)"], 0]);
    expect(warnings).toEqual([expect.stringMatching(/m\.a \(exit\).*m\.b \(entry\) are not run.*actions: "worker"/)]);
  });

  it("loads despite an unsupported spawnChild, and fails only the event that triggers it", () => {
    const { instance, warnings } = loadMachine({ on: { GO: { actions: spawnChild("ticker") } } });
    expect(instance.run("start").tryRun("send", go)).toMatchObject({ isMistake: true });
    expect(warnings).toEqual([expect.stringContaining("m.a starts a fromCallback actor")]);
  });

  it("may spawn a callback actor, which never starts", () => {
    const spawning = assign(({ spawn }) => ({ ref: spawn("ticker" as never, { id: "t" } as never) }));
    const { instance, warnings } = loadMachine(
      { on: { GO: { target: "b", actions: spawning } } },
      { on: { GO: { target: "c", actions: sendTo("t", go) } } },
    );
    expect(instance.run("send", go).run("send", go).state.value).toBe("c");
    expect(warnings).toEqual([expect.stringContaining('"ticker" never starts')]);
  });
});

describe("warning about an action that is neither run nor returned", () => {
  it.each([
    ["a delayed transition", { after: { 10: { actions: "mail" } } }, {}],
    ["the exit of its state", { exit: "mail", after: { 10: "b" } }, {}],
    ["the entry of its target", { after: { 10: "c" } }, {}],
    ["a state below its target", { after: { 10: "b" } }, { initial: "x", states: { x: { entry: "mail" } } }],
    ["an eventless transition after it", { after: { 10: "b" } }, { always: "c" }],
    ["a delayed raise", { entry: raise(go, { delay: 10 }), on: { GO: "c" } }, {}],
  ])("is logged at load if the action is in %s", (_, a, b) => {
    expect(loadMachine(a, b).warnings).toEqual([expect.stringMatching(/"mail" in m\..*\{ actions: "worker" \}/)]);
    expect(loadMachine(a, b, { actions: "worker" }).warnings).toEqual([]);
  });

  it("is logged at run time if the action is enqueued dynamically", () => {
    const { instance, warnings } = loadMachine({
      after: { 10: { actions: enqueueActions(({ enqueue }) => enqueue("mail")) } },
    });
    expect(warnings).toEqual([]);
    instance.run("start").advanceTime(10);
    expect(warnings).toEqual([expect.stringContaining('"mail" follow a delay')]);
  });

  it("is not logged for the actions of a client's event or for built-in actions", () => {
    expect(
      loadMachine({ on: { GO: "c" }, after: { 10: { target: "b", actions: assign({ late: true }) } } }).warnings,
    ).toEqual([]);
  });
});
