import { describe, expect, it } from "vitest";
import { checkLinearizability } from "../search/verdict.ts";
import { findPreset } from "../texts/presets.ts";
import { startRun } from "./moves.ts";
import { sceneOf } from "./scene.ts";
import { chapters } from "./script.ts";
import { type Slide, buildSlides, indexOfStep } from "./slides.ts";

const slides = buildSlides();
const slideAt = (id: string): Slide => slides.find((slide) => slide.id === id) ?? expect.unreachable(id);
const endOf = (id: string): Slide => slides.findLast(({ chapter }) => chapter.id === id) ?? expect.unreachable(id);
const disksOf = (slide: Slide) => sceneOf(slide).servers.map(({ list }) => list.join(" "));
const groupsOf = (id: string) => sceneOf(slideAt(id)).groups.map(({ servers }) => servers.join(" "));
const lostItemsOf = (slide: Slide) =>
  sceneOf(slide).clients.flatMap(({ saved }) => saved.filter(({ isLost }) => isLost).map(({ item }) => item));

describe("the first course", () => {
  it("has at most 40 steps, with captions of at most 17 words", () => {
    expect(slides.length).toBeLessThanOrEqual(40);
    expect(slides.map(({ step }) => step.caption).filter((caption) => caption.split(" ").length > 17)).toEqual([]);
  });

  it("uses no term in a caption before the step that introduces it", () => {
    for (const term of endOf("join").terms) {
      const first = slides.find(({ step }) => new RegExp(`\\b${term}(s|d|ed)?\\b`, "i").test(step.caption));
      expect(first?.step.term).toBe(term);
    }
  });

  it("loses an acknowledged write in each unsafe chapter, and in no other", () => {
    const losses = slides.flatMap((slide) => lostItemsOf(slide).map((item) => `${slide.id} ${item}`));
    expect(losses).toEqual(["one-disk/3 tea", "copies/4 tea", "majorities/5 milk", "switch/4 milk"]);
    const verdicts = ["copies", "majorities", "machine", "switch", "join"]
      .map((id) => endOf(id).result)
      .map(({ compiled, world }) => checkLinearizability(compiled, world).kind);
    expect(verdicts).toEqual(["violation", "violation", "linearizable", "violation", "linearizable"]);
  });

  it.each(["majorities/3", "promises/6", "highest-ballot/4"])("shows two different quorums in %s", (id) => {
    expect(groupsOf(id)).toEqual(["A0 A1", "A1 A2"]);
  });

  it("lets only the acceptor without a higher promise accept the outdated write", () => {
    expect(sceneOf(endOf("promises")).messages.map(({ label }) => label)).toEqual([
      "refused 101",
      "refused 101",
      "accepted 101",
    ]);
    expect(disksOf(endOf("promises"))).toEqual(["tea milk", "tea milk", "tea jam"]);
  });

  it("returns promises with different values, and builds on the one with the highest accepted ballot", () => {
    expect(sceneOf(slideAt("highest-ballot/3")).clients[1]).toMatchObject({
      ballot: 301,
      replies: [
        { server: "A1", list: ["tea", "milk"], accepted: 200, isHighest: true },
        { server: "A2", list: ["tea", "jam"], accepted: 101, isHighest: false },
      ],
    });
    expect(disksOf(endOf("highest-ballot"))).toEqual(["tea milk", "tea milk jam", "tea milk jam"]);
  });

  it("asks which list to build on, hides the chosen one, and expects the answer that the engine gives", () => {
    const question = slideAt("highest-ballot/2");
    expect(sceneOf(question).choices).toEqual([
      { list: ["tea", "milk"], isRight: true },
      { list: ["tea", "jam"], isRight: false },
    ]);
    expect(sceneOf(endOf("highest-ballot")).clients[1]?.proposal).toEqual(["tea", "milk", "jam"]);
    expect(sceneOf(question, 1).choices).toEqual([]);
    const scenes = [sceneOf(question, 0), sceneOf(question), sceneOf(slideAt("highest-ballot/3"))];
    expect(scenes.map(({ servers }) => servers.some(({ isChosen }) => isChosen))).toEqual([false, false, true]);
  });

  it.each([
    ["promises/3", "promises/3"],
    ["promises%2F3", "promises/3"],
    ["promises/3/", "promises/3"],
    ["promises/1", "promises"],
    ["promises/99", "promises"],
    ["%", "one-disk"],
  ])("opens the link %s at %s", (link, id) => {
    expect(slides[indexOfStep(slides, link)]?.id).toBe(id);
  });

  it("mentions every refusal in the caption of the step that sends it", () => {
    const refusing = slides.filter(
      (slide) => slide.transitions.length > 0 && sceneOf(slide).messages.some(({ kind }) => kind === "refusal"),
    );
    expect(refusing).not.toEqual([]);
    for (const { step } of refusing) expect(step.caption).toContain("refuse");
  });

  it("shows a membership change as running only until it completes", () => {
    const scenes = [sceneOf(slideAt("join/2")), ...[1, 2].map((frame) => sceneOf(slideAt("join/6"), frame))];
    expect([...scenes, sceneOf(slideAt("switch/2"))].map(({ clients }) => clients[1]?.status)).toEqual([
      "waiting for both majorities",
      "replacing a member",
      undefined,
      "member replaced",
    ]);
  });

  it("runs the same state machine in every chapter", () => {
    const sources = chapters.map(({ id }) => endOf(id).result.compiled.scenario.texts.machine.split("async ")[0]);
    expect([...new Set(sources)]).toEqual([expect.stringContaining("function add(")]);
  });

  it("loses a write in a direct switch, because an old and a new majority share no server", () => {
    expect(groupsOf("switch/3")).toEqual(["A0 A1", "A2 A3"]);
    expect(sceneOf(endOf("switch")).servers.map(({ role, list }) => `${role}: ${list.join(" ")}`)).toEqual([
      "removed: tea milk",
      "member: tea jam",
      "member: tea jam",
      "member: tea jam",
    ]);
  });

  it("cannot run the schedule of the direct switch with joint consensus", () => {
    const { run, steps } = slideAt("switch").chapter;
    const moves = [...(run?.setup ?? []), ...steps.flatMap((step) => step.moves ?? [])];
    const start = startRun(findPreset("list-joint") ?? expect.unreachable());
    expect(() => moves.reduce((state, move) => move(state).after, start)).toThrow("none is in flight");
  });

  it("finds the same write through an old majority with joint consensus, and copies it to the new members", () => {
    expect(disksOf(slideAt("join/2"))).toEqual(["tea milk", "tea milk", "tea", ""]);
    expect(groupsOf("join/3")).toEqual(["A0 A1", "A1 A2"]);
    expect(sceneOf(slideAt("join/3")).clients[1]?.replies[0]).toMatchObject({ server: "A1", list: ["tea", "milk"] });
    expect(disksOf(slideAt("join/4")).slice(2)).toEqual(["tea milk", "tea milk"]);
  });

  it.each([
    ["switch/3", "Ross's new majority"],
    ["join/3", "Ross's old majority"],
  ])("names the members of which each bracket in %s is a majority", (id, label) => {
    expect(sceneOf(slideAt(id)).groups).toMatchObject([{ label: "Lee's old majority" }, { label }]);
  });

  it("keeps the replies of a client that waits for both majorities", () => {
    expect(sceneOf(slideAt("join/2")).clients[1]?.replies).toMatchObject([{ server: "A2" }, { server: "A3" }]);
  });

  it("acknowledges a write during the joint configuration, and keeps it on the new members", () => {
    const { clients } = sceneOf(slideAt("join/5"));
    expect(groupsOf("join/5")).toEqual(["A0 A1 A2", "A1 A2 A3"]);
    expect(clients[0]?.saved.at(-1)?.item).toBe("oil");
    expect(sceneOf(endOf("join")).groups).toMatchObject([{ servers: ["A1", "A2", "A3"] }]);
    expect(disksOf(endOf("join")).at(-1)).toBe("tea milk oil jam");
  });
});
