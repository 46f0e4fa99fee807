// @isolated: replaces globals
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { presets } from "../texts/presets.ts";
import { toast } from "../ui/announce.ts";
import { scenarioOf } from "./page.ts";
import { Player } from "./player.ts";
import { Session } from "./session.ts";

const frames: ((nowMs: number) => void)[] = [];
let nowMs = 0;

beforeEach(() => {
  frames.length = 0;
  nowMs = 0;
  vi.stubGlobal("requestAnimationFrame", (frame: (nowMs: number) => void) => frames.push(frame));
  vi.stubGlobal("cancelAnimationFrame", () => (frames.length = 0));
  // Each clock read advances time by 10 ms, so a slice lasts a few steps.
  vi.stubGlobal("performance", { now: () => (nowMs += 10) });
});
afterEach(() => {
  vi.unstubAllGlobals();
});

function createSession(change: (engine: string) => string = (engine) => engine): Session {
  const [preset] = presets;
  if (preset === undefined) throw new Error("no preset");
  return new Session(scenarioOf({ ...preset, engine: change(preset.engine) }));
}

/** Runs animation frames until no more are requested, and returns their number. */
function runAnimationFrames(): number {
  let count = 0;
  for (let frame = frames.pop(); frame !== undefined; frame = frames.pop()) {
    expect(count).toBeLessThan(5000);
    frame(nowMs);
    count++;
  }
  return count;
}

describe("Player: run to the end", () => {
  it("continues across animation frames until no action is left", () => {
    const session = createSession();
    const player = new Player(session);
    player.runToEnd();
    expect(runAnimationFrames()).toBeGreaterThan(5);
    expect(session.world.value.generals.map(({ phase }) => phase)).toEqual(["ended", "ended"]);
    expect(player.isPlaying.value).toBe(false);
    expect(toast.value).toBe("The run has finished.");
  });

  it("stops between two animation frames when the button is pressed again", () => {
    const session = createSession();
    const player = new Player(session);
    player.runToEnd();
    frames.pop()?.(nowMs);
    const { length } = session.run.value.moments;
    expect(length).toBeGreaterThan(1);
    player.runToEnd();
    expect(runAnimationFrames()).toBe(0);
    expect(player.isPlaying.value).toBe(false);
    expect(session.run.value.moments).toHaveLength(length);
  });

  it("stops and reports the first runtime error, and resumes when the button is pressed again", () => {
    const session = createSession((engine) => engine.replace("): Slot | Refusal {", "$& while (true) {}"));
    const player = new Player(session);
    player.runToEnd();
    runAnimationFrames();
    expect(session.events.value.map(({ kind }) => kind)).toContain("failed");
    expect(toast.value).toMatch(/^Stopped at a runtime error.* A\d fails: /);
    const { length } = session.run.value.moments;
    player.runToEnd();
    runAnimationFrames();
    expect(session.run.value.moments.length).toBeGreaterThan(length);
  });

  it("stops at the step limit and reports it if the run does not terminate", () => {
    const session = createSession((engine) => engine.replace("): Slot | Refusal {", "$& return { refused: 0 };"));
    const player = new Player(session);
    player.runToEnd();
    runAnimationFrames();
    expect(session.run.value.moments).toHaveLength(3001);
    expect(toast.value).toContain("Stopped after 3,000 events");
  });
});
