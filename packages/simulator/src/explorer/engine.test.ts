import { describe, expect, it } from "vitest";
import type { EngineClient, EngineScope } from "./engine-scope.ts";
import { engineSystem } from "./engine.ts";
import { type Exploration, explore } from "./explore.ts";
import { type TeachingSlot, repairedTeachingEngine, teachingEngine, teachingScope } from "./teaching-engine.ts";

const bounds = { statesMax: 1_000_000, depthMax: 1_000 };

function createClient(name: string, ballots: readonly number[]): EngineClient {
  return { name, ballots, change: () => name };
}

function formatCounterexample({ violation }: Exploration): string {
  if (violation === undefined) throw new Error("nothing was found");
  return `${violation.reason}\n${violation.steps.map((step) => `\n${step}`).join("")}\n`;
}

describe("teaching engine from 2016", () => {
  it("loses an acknowledged update because its acceptor promises without comparing ballots", async () => {
    const found = explore(engineSystem(teachingScope(teachingEngine)), bounds);
    expect(found.ended).toBe("violation");
    await expect(formatCounterexample(found)).toMatchFileSnapshot("scripts/engine-of-2016.txt");
  });

  it("loses no update in any execution once its acceptor compares ballots", () => {
    const found = explore(engineSystem(teachingScope(repairedTeachingEngine)), bounds);
    expect(found).toMatchObject({ ended: "fixpoint", violation: undefined });
    // Fewer states would mean that clients no longer make a second attempt.
    expect(found.states).toBeGreaterThan(20_000);
  });
});

describe("engineSystem with one acceptor, one client and one ballot", () => {
  const scope: EngineScope<TeachingSlot> = {
    engine: repairedTeachingEngine,
    acceptors: 1,
    clients: [{ name: "P", ballots: [1], change: () => "p" }],
    invariant: () => undefined,
  };

  it("has a single execution: prepare, promise, propose, accept, acknowledge", () => {
    expect(explore(engineSystem(scope), bounds)).toMatchObject({ states: 6, transitions: 5, depth: 5 });
  });

  it("checks the invariant in every state", () => {
    const invariant: typeof scope.invariant = ({ slots }) => (slots[0]?.value === "p" ? "it was written" : undefined);
    const { violation } = explore(engineSystem({ ...scope, invariant }), bounds);
    expect(violation?.steps).toEqual([
      "P sends prepare 1",
      "acceptor 1 promises: prepare 1 of P",
      'P finds "" and sends accept 1 "p"',
      'acceptor 1 accepts: accept 1 "p" of P',
    ]);
  });

  it.each([
    [{ acceptors: 0 }, "acceptors must be an integer of at least 1, got 0"],
    [{ acceptors: Number.NaN }, "acceptors must be an integer of at least 1, got NaN"],
    [{ acceptors: 1.5 }, "acceptors must be an integer of at least 1, got 1.5"],
    [{ clients: [createClient("P", [1, 3]), createClient("Q", [2, 3])] }, "clients P and Q share ballot 3"],
    [{ clients: [createClient("P", [2, 1])] }, "client P must be increasing positive integers, got 1 after 2"],
    [{ clients: [createClient("P", [0])] }, "client P must be increasing positive integers, got 0 after 0"],
    [{ clients: [createClient("P", [Number.NaN])] }, "client P must be increasing positive integers, got NaN"],
    [{ engine: { ...repairedTeachingEngine, blank: new Map() } }, /the blank slot must contain only .*, got a Map$/],
    [
      { engine: { ...repairedTeachingEngine, blank: { promised: Number.NaN } } },
      /the blank slot must contain only .*, got NaN$/,
    ],
  ])("throws a TypeError for the invalid scope %j", (wrong, message) => {
    const buildSystem = () => engineSystem({ ...scope, ...wrong } as never);
    expect(buildSystem).toThrow(TypeError);
    expect(buildSystem).toThrow(message);
  });

  it("throws if a step returns a slot that is not plain data", () => {
    const prepare = () => ({ slot: { seen: [new Set([1])] }, promise: undefined });
    const accept = () => ({ slot: () => 1, isAccepted: true });
    const run = (steps: object) => () =>
      explore(engineSystem({ ...scope, engine: { ...repairedTeachingEngine, ...steps } } as never), bounds);
    expect(run({ prepare })).toThrow(/the slot after a prepare must contain only .*, got a Set$/);
    expect(run({ accept })).toThrow(/the slot after an accept must contain only .*, got a value of type function$/);
  });
  const exploreWith = (steps: object, more: object = {}) => {
    const engine = { ...repairedTeachingEngine, ...steps };
    return () => explore(engineSystem({ ...scope, ...more, engine } as never), bounds);
  };

  it("throws if a step mutates its slot, and leaves the caller's initial slot unchanged", () => {
    const blank = { promised: 0, seen: [0] };
    const mutatingPrepare = (slot: { promised: number }, ballot: number) => {
      slot.promised = ballot;
      return { slot, promise: { ballot: 0, value: "" }, isAccepted: true };
    };
    const mutatingAccept = (slot: { seen: number[] }, ballot: number) => {
      slot.seen.push(ballot);
      return { slot: { ...slot, promised: ballot }, isAccepted: true };
    };
    const prepare = (slot: object) => ({ slot, promise: { ballot: 0, value: "" } });
    const text = '{"promised":0,"seen":[0]}; return a new slot instead';
    expect(exploreWith({ blank, prepare: mutatingPrepare })).toThrow(
      new TypeError(`prepare must not mutate its slot, but it changed ${text}`),
    );
    expect(exploreWith({ blank, prepare, accept: mutatingAccept })).toThrow(
      `accept must not mutate its slot, but it changed ${text}`,
    );
    expect(blank).toEqual({ promised: 0, seen: [0] });
  });

  it.each([
    [{ prepare: () => undefined }, "prepare must return { slot, promise }, got undefined"],
    [{ prepare: async () => undefined }, "prepare must return { slot, promise }, got a Promise"],
    [{ prepare: () => ({ promise: undefined }) }, "prepare must return { slot, promise }, got {}"],
    [{ prepare: () => ({ slot: 1 }) }, 'prepare must return { slot, promise }, got {"slot":1}'],
    [{ prepare: () => ({ slot: 1, promise: true }) }, /promise returned by prepare must be .*, got true$/],
    [{ prepare: () => ({ slot: 1, promise: null }) }, /promise returned by prepare must be .*, got null$/],
    [{ prepare: () => ({ slot: 1, promise: { ballot: 0 } }) }, 'if nothing was accepted, got {"ballot":0}'],
    [
      { prepare: () => ({ slot: 1, promise: { ballot: -1, value: "" } }) },
      'if nothing was accepted, got {"ballot":-1,"value":""}',
    ],
    [{ accept: () => "yes" }, 'accept must return { slot, isAccepted }, got "yes"'],
    [{ accept: () => ({ slot: 1, isAccepted: 1 }) }, "isAccepted returned by accept must be a boolean, got 1"],
    [
      { accept: () => ({ slot: undefined, isAccepted: true }) },
      /the slot after an accept must contain only .*, got a value of type undefined$/,
    ],
  ])("throws a TypeError if a step returns a malformed result: %j", (steps, message) => {
    expect(exploreWith(steps)).toThrow(TypeError);
    expect(exploreWith(steps)).toThrow(message);
  });

  it("throws if a change function or the invariant does not return a string", () => {
    const clients = [{ name: "P", ballots: [1], change: () => undefined }];
    expect(exploreWith({}, { clients })).toThrow(
      new TypeError("change of client P must return a string, got undefined"),
    );
    expect(exploreWith({}, { invariant: () => false })).toThrow(
      new TypeError("the invariant must return a string, got false"),
    );
  });

  it("accepts an engine that is a class instance whose methods use `this`", () => {
    class Own {
      readonly blank = { promised: 0, accepted: 0, value: "" };
      readonly steps = repairedTeachingEngine;
      prepare(slot: TeachingSlot, ballot: number) {
        return this.steps.prepare(slot, ballot);
      }
      accept(slot: TeachingSlot, ballot: number, value: string) {
        return this.steps.accept(slot, ballot, value);
      }
    }
    expect(explore(engineSystem({ ...scope, engine: new Own() }), bounds)).toMatchObject({ states: 6 });
  });
});
