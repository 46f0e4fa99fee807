import { describe, expect, it } from "vitest";
import { edited, presetOf } from "../texts/presets.ts";
import { chosenIn } from "./chosen.ts";
import { Play, stageWith } from "./stage.test-support.ts";

const engine = presetOf("launch")?.engine ?? "";

describe("findChosenValues", () => {
  it("reports a value once a majority has accepted it, before its proposer knows", () => {
    const play = new Play(stageWith()).start(0).exchange("prepare 100", "Lee", "A0", "A1").run(0);
    play.deliver("accept 100 · Lee → A0");
    expect(chosenIn(play.stage, play.happenings)).toEqual([]);
    play.deliver("accept 100 · Lee → A2");
    const [chosen, ...others] = chosenIn(play.stage, play.happenings);
    expect(chosen).toMatchObject({ key: "launch", ballot: 100, value: { signed: ["Lee"] }, names: ["A0", "A2"] });
    expect(others).toEqual([]);
  });

  it("does not report a value that a broken engine accepted with a quorum of one", () => {
    const broken = edited(engine, "2 * names.length > acceptors.length", "names.length >= 1");
    const play = new Play(stageWith({ engine: broken })).start(0).exchange("prepare 100", "Lee", "A0").run(0);
    play.exchange("accept 100", "Lee", "A0").run(0);
    expect(play.world.generals[0]?.phase).toBe("ended");
    expect(chosenIn(play.stage, play.happenings)).toEqual([]);
  });
});
