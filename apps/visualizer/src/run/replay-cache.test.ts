// @isolated: replaces modules
import { beforeEach, describe, expect, it, vi } from "vitest";
import type * as worldModule from "../world/index.ts";
import { type Action, type CompiledScenario, type World, apply, initialWorld } from "../world/index.ts";
import { ImpossibleMomentError } from "./errors.ts";
import { ReplayCache } from "./replay-cache.ts";
import { generateRandomRun, compilePreset } from "./runs.test-support.ts";
import { appendAction, appendActions, withCursorAt, newRun, pathTo } from "./tree.ts";
import type { Run } from "./types.ts";

const counter = vi.hoisted(() => ({ steps: 0 }));

vi.mock("../world/index.ts", async (load) => {
  const world = await load<typeof worldModule>();
  const countingApply: typeof apply = (...step) => {
    counter.steps++;
    return world.apply(...step);
  };
  return { ...world, apply: countingApply };
});

beforeEach(() => {
  counter.steps = 0;
});

/** Computes the state after an action without caching. */
function replayWithoutCache(compiled: CompiledScenario, run: Run, id: number): World {
  let world = initialWorld(compiled);
  for (const moment of pathTo(run, id).slice(1)) {
    const applied = apply(compiled, world, run.moments[moment]?.action as Action);
    if (applied.kind === "impossible") throw new Error(applied.why);
    world = applied.world;
  }
  return world;
}

describe("ReplayCache", () => {
  const compiled = compilePreset("launch");

  it("returns the same states as an uncached replay, for any branch and in any order", () => {
    const { run } = generateRandomRun(compiled, 1, 400);
    let again = run;
    for (let count = 0; count < 5; count++)
      again = generateRandomRun(compiled, 2 + count, 60, withCursorAt(again, 50 * count)).run;
    const replayCache = new ReplayCache(compiled);
    const last = again.moments.length - 1;
    for (const id of [last, 0, 7, last >> 1, 8, last - 1, 6, 120, 119, 118]) {
      expect(replayCache.worldAt(again, id)).toEqual(replayWithoutCache(compiled, again, id));
    }
  });

  it("returns the events of an action even after its state has been evicted", () => {
    const run = appendAction(newRun(compiled.scenario), { kind: "start", general: 1 });
    const replayCache = new ReplayCache(compiled);
    expect(replayCache.eventsAt(run, 0)).toEqual([]);
    expect(replayCache.eventsAt(run, 1)).toEqual([{ kind: "started", general: 1 }]);
    const { run: long } = generateRandomRun(compiled, 3, 600, run);
    replayCache.worldAt(long, long.moments.length - 1);
    expect(replayCache.eventsAt(long, 1)).toEqual([{ kind: "started", general: 1 }]);
  });

  it("keeps the states of two runs with a common start separate", () => {
    const replayCache = new ReplayCache(compiled);
    const start = newRun(compiled.scenario);
    const lee = appendAction(start, { kind: "start", general: 0 });
    const ross = appendAction(start, { kind: "start", general: 1 });
    expect(replayCache.worldAt(lee, 1).generals.map(({ phase }) => phase)).toEqual(["ready", "idle"]);
    expect(replayCache.worldAt(ross, 1).generals.map(({ phase }) => phase)).toEqual(["idle", "ready"]);
  });

  it("reports the first action that cannot be replayed, and still returns earlier states", () => {
    const replayCache = new ReplayCache(compiled);
    const run = appendActions(newRun(compiled.scenario), [
      { kind: "start", general: 0 },
      { kind: "deliver", message: 99 },
      { kind: "step", general: 0 },
    ]);
    const replayThirdAction = (): World => replayCache.worldAt(run, 3);
    expect(replayThirdAction).toThrow(ImpossibleMomentError);
    expect(replayThirdAction).toThrow("event 2 of this run cannot be replayed: message 99 is not in flight");
    expect(replayCache.worldAt(run, 1).generals[0]?.phase).toBe("ready");
  });

  it("replays few actions when the cursor moves back and forth through a long run", () => {
    const { run } = generateRandomRun(compiled, 4, 5_000);
    const replayCache = new ReplayCache(compiled);
    const countReplayedActions = (lookUp: () => void): number => {
      counter.steps = 0;
      lookUp();
      return counter.steps;
    };
    const last = run.moments.length - 1;
    expect(countReplayedActions(() => replayCache.worldAt(run, last))).toBe(last);
    const seekBackAndForth = (): void => {
      for (let id = last; id >= 0; id -= 10) replayCache.worldAt(run, id);
      for (let id = 0; id <= last; id += 10) replayCache.worldAt(run, id);
    };
    // Each lookup replays fewer actions than the distance between two checkpoints.
    expect(countReplayedActions(seekBackAndForth)).toBeLessThan((2 * last * 25) / 10);
    const stepBackwards = (): void => {
      for (let id = 3_000; id > 2_900; id--) replayCache.worldAt(run, id);
    };
    expect(countReplayedActions(stepBackwards)).toBeLessThan(200);
    expect(countReplayedActions(() => run.moments.map(({ id }) => replayCache.eventsAt(run, id)))).toBe(0);
  });
});
