import { describe, expect, it } from "vitest";
import { replaceOnce, findPreset } from "../texts/presets.ts";
import { findChosenValues, holdsChosenValue } from "./chosen.ts";
import { TestRun, compileWith } from "./stage.test-support.ts";

const engine = findPreset("launch")?.engine ?? "";

describe("findChosenValues", () => {
  it("reports a value once a majority has accepted it, before its proposer knows", () => {
    const play = new TestRun(compileWith()).start(0).deliverRoundTrip("prepare 100", "Lee", "A0", "A1").run(0);
    play.deliver("accept 100 · Lee → A0");
    expect(findChosenValues(play.compiled, play.events)).toEqual([]);
    play.deliver("accept 100 · Lee → A2");
    const [chosen, ...others] = findChosenValues(play.compiled, play.events);
    expect(chosen).toMatchObject({ key: "launch", ballot: 100, value: { signed: ["Lee"] }, names: ["A0", "A2"] });
    expect(others).toEqual([]);
  });

  it("tells apart two values that a broken engine gave one ballot", () => {
    const slotOf = (value: string) => ({ promised: 200, accepted: 200, value });
    const wrote = (process: string, value: string) =>
      ({ kind: "wrote", process, key: "k", slot: slotOf(value) }) as const;
    const events = [wrote("A0", "march"), wrote("A1", "attack")];
    expect(findChosenValues(compileWith(), events)).toEqual([]);
    const chosen = findChosenValues(compileWith(), [...events, wrote("A2", "attack")]);
    expect(["march", "attack"].map((value) => holdsChosenValue(chosen, "k", slotOf(value)))).toEqual([false, true]);
  });

  it("does not report a value that a broken engine accepted with a quorum of one", () => {
    const broken = replaceOnce(engine, "2 * names.length > acceptors.length", "names.length >= 1");
    const play = new TestRun(compileWith({ engine: broken }))
      .start(0)
      .deliverRoundTrip("prepare 100", "Lee", "A0")
      .run(0);
    play.deliverRoundTrip("accept 100", "Lee", "A0").run(0);
    expect(play.world.generals[0]?.phase).toBe("ended");
    expect(findChosenValues(play.compiled, play.events)).toEqual([]);
  });
});
