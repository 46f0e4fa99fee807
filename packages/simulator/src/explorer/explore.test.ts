import { describe, expect, it } from "vitest";
import { explore } from "./explore.ts";
import { StateTable } from "./state-table.ts";
import { type System, directed } from "./system.ts";

const bounds = { statesMax: 100_000, depthMax: 1_000 };

/** Two jugs of 3 and 5 litres that are filled, emptied and poured into each other. */
const jugs: System<readonly [three: number, five: number]> = {
  initial: [[0, 0]],
  expand: ([three, five], emit) => {
    const poured = Math.min(three, 5 - five);
    const back = Math.min(five, 3 - three);
    emit([3, five], "fill 3");
    emit([three, 5], () => "fill 5");
    emit([0, five], "empty 3");
    emit([three, 0], "empty 5");
    emit([three - poured, five + poured], "pour 3 into 5");
    emit([three + back, five - back], "pour 5 into 3");
  },
  key: (state) => state,
  invariant: ([, five]) => (five === 4 ? "four litres are in the large jug" : undefined),
};

/**
 * A system of two tokens that each advance `last` steps. With `isSymmetric`, the state key makes them interchangeable.
 */
function tokenSystem(last: number, isSymmetric: boolean): System<readonly number[]> {
  return {
    initial: [[0, 0]],
    expand: (state, emit) => {
      for (const [index, at] of state.entries()) if (at < last) emit(state.with(index, at + 1), `${index} goes`);
    },
    key: (state) => (isSymmetric ? state.toSorted((a, b) => a - b).join() : state.join()),
    invariant: () => undefined,
  };
}

describe("explore", () => {
  it("visits each reachable state once and ends at the fixpoint", () => {
    const found = explore(tokenSystem(9, false), bounds);
    expect(found).toEqual({ states: 100, transitions: 180, depth: 18, ended: "fixpoint", violation: undefined });
  });

  it("treats states with the same key as one state", () => {
    expect(explore(tokenSystem(9, true), bounds)).toMatchObject({ states: 55, depth: 18, ended: "fixpoint" });
  });

  it("stops at statesMax and at depthMax", () => {
    expect(explore(tokenSystem(9, false), { ...bounds, statesMax: 20 })).toMatchObject({ ended: "states", states: 20 });
    // Depth 3 covers the states in which the tokens have advanced at most three steps in total.
    expect(explore(tokenSystem(9, false), { ...bounds, depthMax: 3 })).toMatchObject({ ended: "depth", states: 10 });
  });

  it("returns a shortest path to a violation", () => {
    const found = explore(jugs, bounds);
    expect(found.ended).toBe("violation");
    expect(found.violation).toEqual({
      reason: "four litres are in the large jug",
      steps: ["fill 5", "pour 5 into 3", "empty 3", "pour 5 into 3", "fill 5", "pour 5 into 3"],
    });
  });

  it("reports an invalid transition even if its target state was already visited", () => {
    const system: System<number> = {
      initial: [0],
      expand: (state, emit) => {
        if (state < 2) emit(state + 1, "up");
        if (state === 2) emit(1, "down", "it went down");
      },
      key: (state) => String(state),
      invariant: () => undefined,
    };
    expect(explore(system, bounds).violation).toEqual({ reason: "it went down", steps: ["up", "up", "down"] });
  });

  it("finds the nearest state from which no goal can be reached", () => {
    const system: System<number> = {
      initial: [0],
      expand: (state, emit) => {
        if (state < 5) emit(state + 1, "up");
        if (state === 2) emit(10, "fall");
        if (state === 10) emit(10, "stay");
      },
      key: (state) => [state],
      invariant: () => undefined,
      isGoal: (state) => state === 5,
    };
    const { violation, ended } = explore(system, bounds);
    expect(ended).toBe("violation");
    expect(violation).toEqual({
      reason: "no goal state is reachable from this state",
      steps: ["up", "up", "fall"],
    });
    const { isGoal: _, ...rest } = system;
    expect(explore(rest, bounds).ended).toBe("fixpoint");
  });

  it.each([
    [undefined, "statesMax must be a positive integer, got undefined"],
    [{ statesMax: 10 }, "depthMax must be a positive integer, got undefined"],
    [{ statesMax: Number.NaN, depthMax: 10 }, "statesMax must be a positive integer, got NaN"],
    [{ statesMax: 0, depthMax: 10 }, "statesMax must be a positive integer, got 0"],
    [{ statesMax: 10, depthMax: 1.5 }, "depthMax must be a positive integer, got 1.5"],
  ])("throws a TypeError for the invalid bounds %j", (wrong, message) => {
    expect(() => explore(jugs, wrong as never)).toThrow(TypeError);
    expect(() => explore(jugs, wrong as never)).toThrow(message);
  });

  it("calls onDepth after each depth", () => {
    const seen: number[] = [];
    explore(tokenSystem(2, false), { ...bounds, onDepth: (depth, states) => seen.push(depth, states) });
    expect(seen).toEqual([1, 3, 2, 6, 3, 8, 4, 9, 4, 9]);
  });

  it("starts after a given sequence of steps, and lists the available steps if one of them does not exist", () => {
    expect(explore(directed(jugs, ["fill 5", "pour 5 into 3"]), bounds).violation?.steps).toHaveLength(4);
    expect(() => directed(jugs, ["fill 5", "drink"])).toThrow(
      'step "drink" is not available; available steps: fill 3; fill 5; empty 3',
    );
  });
});

describe("StateTable", () => {
  it("numbers keys in insertion order, including after the table grows", () => {
    const table = new StateTable();
    const keys = Array.from({ length: 50_000 }, (_, index) => (index % 2 === 0 ? `state ${index}` : [index, 7, -1]));
    expect(keys.every((key) => table.findOrAdd(key) === -1)).toBe(true);
    expect(keys.every((key, index) => table.findOrAdd(key) === index)).toBe(true);
    expect(table.size).toBe(50_000);
  });

  it.each([[[[], [0], [0, 0], [0, 1], [1, 0], [1], [-1], [2 ** 30]]], [["", "0", "00", "01", "10", "\u0100"]]])(
    "distinguishes keys that differ in order, length or one element: %j",
    (keys) => {
      const table = new StateTable();
      expect(keys.map((key) => table.findOrAdd(key))).toEqual(keys.map(() => -1));
    },
  );
});
