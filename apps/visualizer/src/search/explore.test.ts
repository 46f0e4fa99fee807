import { describe, expect, it } from "vitest";
import { scenarioFor, compilePreset } from "../run/runs.test-support.ts";
import { type Action, type CompiledScenario, type World, apply, initialWorld } from "../world/index.ts";
import type { SearchOptions } from "./bounds.ts";
import { searchForViolation } from "./explore.ts";
import { observeWithoutReductions, observeWithReductions } from "./plain-search.test-support.ts";
import type { Progress, SearchResult } from "./result.ts";
import { checkLinearizability } from "./verdict.ts";

function search(compiled: CompiledScenario, options: Partial<SearchOptions> = {}): SearchResult {
  return searchForViolation(compiled, { walks: 0, ...options }, { nowMs: () => 0, onProgress: () => undefined });
}

function compileEditedPreset(id: string, part: "engine" | "machine", from: string, to: string): CompiledScenario {
  const { texts } = scenarioFor(id);
  expect(texts[part].split(from)).toHaveLength(2);
  return compilePreset(id, { texts: { ...texts, [part]: texts[part].replace(from, to) } });
}

function replay(compiled: CompiledScenario, actions: readonly Action[]): World {
  return actions.reduce((world, action) => {
    const applied = apply(compiled, world, action);
    if (applied.kind === "impossible") throw new Error(applied.why);
    return applied.world;
  }, initialWorld(compiled));
}

function countOf(actions: readonly Action[], kind: Action["kind"]): number {
  return actions.filter((action) => action.kind === kind).length;
}

describe("searchForViolation", () => {
  it("finds a lost acknowledged write if acceptors promise without comparing ballots", () => {
    const compiled = compilePreset("no-comparison");
    const found = search(compiled);
    if (found.kind !== "violation") throw new Error(JSON.stringify(found));
    expect(found.words).toMatch(/ received .* after .* had received .*: (Lee|Ross)'s acknowledged sign is lost\.$/);
    expect(checkLinearizability(compiled, replay(compiled, found.actions)).kind).toBe("violation");
    // Two rounds of two phases with two acceptors each, and one more request that comes late.
    expect(countOf(found.actions, "deliver")).toBe(17);
    expect(countOf(found.actions, "start")).toBe(2);
    expect(countOf(found.actions, "give-up")).toBe(0);
  });

  it("finds a lost write with a quorum of one, using the minimum number of deliveries", () => {
    const compiled = compilePreset("quorum-of-one");
    const found = search(compiled);
    if (found.kind !== "violation") throw new Error(JSON.stringify(found));
    expect(checkLinearizability(compiled, replay(compiled, found.actions)).kind).toBe("violation");
    expect(countOf(found.actions, "deliver")).toBe(8);
  });

  it("finds a violation beyond the breadth-first limit by random walks, and shrinks it", () => {
    const compiled = compilePreset("ballot-reused");
    const found = search(compiled, { statesMax: 20_000, walks: 5_000 });
    if (found.kind !== "violation") throw new Error(JSON.stringify(found));
    expect(found.progress.walks).toBeGreaterThan(0);
    expect(checkLinearizability(compiled, replay(compiled, found.actions)).kind).toBe("violation");
    expect(countOf(found.actions, "give-up")).toBeGreaterThan(0);
    // Removing any one choice removes the violation.
    expect(countOf(found.actions, "deliver")).toBeLessThan(30);
  });

  it("ends the counter-example with the step that causes the violation", () => {
    const compiled = compilePreset("quorum-of-one");
    const found = search(compiled);
    if (found.kind !== "violation") throw new Error(JSON.stringify(found));
    const last = found.actions.at(-1);
    expect(last?.kind).toBe("step");
    expect(checkLinearizability(compiled, replay(compiled, found.actions.slice(0, -1))).kind).not.toBe("violation");
  });

  it("finds no violation in the correct engine, and describes the scope that it searched", () => {
    const found = search(compilePreset("launch"), { giveUps: 0, counterMax: 2 });
    expect(found).toMatchObject({ kind: "none", ended: "fixpoint" });
    if (found.kind !== "none") return;
    expect(found.progress.states).toBeGreaterThan(1_000);
    expect(found.progress.queue).toBe(0);
    expect(found.scope).toMatch(/^2 generals and 3 acceptors; each general starts once and times out at most 0 times;/);
    expect(found.scope).toMatch(/counters up to 2 \(\d+ paths cut off/);
  });

  it("reports histories that could not be checked", () => {
    const options = { giveUps: 0, counterMax: 2 };
    expect(search(compilePreset("launch"), options)).toMatchObject({ kind: "none", undecided: undefined });
    const impure = compileEditedPreset(
      "launch",
      "machine",
      "  if (state.launched ||",
      "  self.signs = name;\n  if (state.launched ||",
    );
    expect(search(impure, options)).toMatchObject({
      kind: "none",
      undecided: expect.stringMatching(/^No verdict: sign failed/),
    });
  });

  it("finds no violation in the correct engine with a proposer restart or a duplicated request", () => {
    const compiled = compilePreset("launch");
    for (const more of [{ restarts: 1 }, { duplicates: 1 }]) {
      const found = search(compiled, { giveUps: 0, counterMax: 2, statesMax: 30_000, ...more });
      expect(found).toMatchObject({ kind: "none", ended: "states" });
    }
  });

  it("finds a violation when an acceptor may lose its disk", () => {
    const compiled = compilePreset("launch");
    const found = search(compiled, { giveUps: 0, counterMax: 2, wipes: 1 });
    if (found.kind !== "violation") throw new Error(JSON.stringify(found));
    expect(found.actions.filter((action) => action.kind === "restart-acceptor")).toMatchObject([{ disk: "wiped" }]);
    expect(checkLinearizability(compiled, replay(compiled, found.actions)).kind).toBe("violation");
  });

  it("returns the run that leads to a runtime error in the program", () => {
    const compiled = compileEditedPreset(
      "launch",
      "machine",
      "signed.length >= 2",
      "signed.length >= 2 && signed.of.it",
    );
    const found = search(compiled);
    if (found.kind !== "failed") throw new Error(JSON.stringify(found));
    expect(found.message).toMatch(/^(Lee|Ross): /);
    expect(replay(compiled, found.actions).generals.some(({ phase }) => phase === "failed")).toBe(true);
  });

  it("reports a client program that loops forever", () => {
    const compiled = compileEditedPreset(
      "launch",
      "machine",
      'return state.launched ? "launched"',
      'while (state) state = state; return state ? ""',
    );
    expect(search(compiled)).toMatchObject({
      kind: "failed",
      message: expect.stringMatching(/ran 5000 statements without waiting for a message$/),
    });
  });

  it("stops at the state and depth limits, and rejects invalid limits", () => {
    const compiled = compilePreset("launch");
    expect(search(compiled, { statesMax: 500 })).toMatchObject({ kind: "none", ended: "states" });
    expect(search(compiled, { depthMax: 3 })).toMatchObject({ kind: "none", ended: "depth", progress: { depth: 3 } });
    expect(() => search(compiled, { statesMax: 0 })).toThrow("statesMax must be an integer of at least 1, got 0");
    expect(() => search(compiled, { giveUps: -1 })).toThrow("giveUps must be an integer of at least 0, got -1");
  });

  it("stops at the deadline and reports progress until then", () => {
    const reports: Progress[] = [];
    let now = 0;
    const nowMs = (): number => (now += 50);
    const found = searchForViolation(
      compilePreset("launch"),
      { deadlineMs: 2_000, walks: 0 },
      { nowMs, onProgress: (each) => reports.push(each) },
    );
    expect(found).toMatchObject({ kind: "none", ended: "time" });
    expect(reports.length).toBeGreaterThan(2);
    for (const [index, { states, queue, elapsedMs }] of reports.entries()) {
      expect(queue).toBeLessThanOrEqual(states);
      expect(states).toBeGreaterThan(reports[index - 1]?.states ?? 0);
      expect(elapsedMs).toBeGreaterThan(reports[index - 1]?.elapsedMs ?? 0);
    }
  });

  it("reaches the same client states as a search without state-space reduction", () => {
    const compiled = compilePreset("launch", { generals: 1 });
    const options = { giveUps: 1, counterMax: 3 };
    const plain = observeWithoutReductions(compiled, options);
    expect(plain.size).toBeGreaterThan(5);
    expect([...observeWithReductions(compiled, options)].toSorted()).toEqual([...plain].toSorted());
  });
});
