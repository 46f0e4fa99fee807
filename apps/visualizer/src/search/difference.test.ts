import { describe, expect, it } from "vitest";
import { compilePreset } from "../run/runs.test-support.ts";
import { type Action, type CompiledScenario, apply, initialWorld, messageTitle } from "../world/index.ts";
import { findFirstDifference } from "./difference.ts";

/** Builds actions from a script: a number runs that client until it waits, and a title delivers that message. */
function actionsOf(compiled: CompiledScenario, script: readonly (number | string)[]): readonly Action[] {
  const actions: Action[] = [];
  let world = initialWorld(compiled);
  const applyAction = (action: Action): void => {
    const applied = apply(compiled, world, action);
    if (applied.kind === "impossible") throw new Error(applied.why);
    world = applied.world;
    actions.push(action);
  };
  for (const each of script) {
    if (typeof each === "string") {
      applyAction({
        kind: "deliver",
        message: world.network.find((message) => messageTitle(message) === each)?.id ?? -1,
      });
      continue;
    }
    if (world.generals[each]?.phase === "idle") applyAction({ kind: "start", general: each });
    while (world.generals[each]?.phase === "ready") applyAction({ kind: "step", general: each });
  }
  return actions;
}

describe("first divergence from a correct engine", () => {
  it("is the single response that a broken engine treats as a quorum", () => {
    const compiled = compilePreset("quorum-of-one");
    const actions = actionsOf(compiled, [0, "prepare 100 · Lee → A0", "promise 100 · A0 → Lee", 0]);
    const place = findFirstDifference(compiled, compilePreset("launch"), actions) ?? -1;
    expect(actions[place]?.kind).toBe("deliver");
    expect(actions.slice(place + 1).every(({ kind }) => kind === "step")).toBe(true);
  });

  it("is the prepare that a broken acceptor promises despite a higher promise", () => {
    const compiled = compilePreset("no-comparison");
    const actions = actionsOf(compiled, [0, 1, "prepare 101 · Ross → A0", "prepare 100 · Lee → A0"]);
    expect(findFirstDifference(compiled, compilePreset("launch"), actions)).toBe(actions.length - 1);
  });

  it("is undefined for a run that does not trigger the bug", () => {
    const compiled = compilePreset("no-comparison");
    const script = [0, "prepare 100 · Lee → A0", "prepare 100 · Lee → A1", "promise 100 · A1 → Lee"];
    expect(findFirstDifference(compiled, compilePreset("launch"), actionsOf(compiled, script))).toBeUndefined();
  });
});
