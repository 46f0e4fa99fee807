import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Action } from "../world/index.ts";
import { RunTooLongError } from "./errors.ts";
import {
  currentBranch,
  listBranches,
  appendAction,
  appendActions,
  momentsMax,
  withCursorAt,
  newRun,
  pathTo,
} from "./tree.ts";
import type { Run } from "./types.ts";

const scenario = { texts: { engine: "e", machine: "m" }, generals: 2, acceptors: 3 };
const start = newRun(scenario);
const stepAction = (general: number): Action => ({ kind: "step", general });

describe("run tree", () => {
  it("starts with a root that has no action", () => {
    expect(start).toEqual({
      scenario,
      moments: [{ id: 0, parent: undefined, action: undefined }],
      cursor: 0,
      heads: [-1],
    });
    expect(currentBranch(start)).toEqual([0]);
    expect(listBranches(start)).toEqual([{ leaf: 0, isCurrent: true }]);
  });

  it("appends actions at the cursor without modifying the original run", () => {
    const run = appendActions(start, [stepAction(0), stepAction(1), stepAction(0)]);
    expect(run.moments.map(({ parent, action }) => [parent, action])).toEqual([
      [undefined, undefined],
      [0, stepAction(0)],
      [1, stepAction(1)],
      [2, stepAction(0)],
    ]);
    expect(run.cursor).toBe(3);
    expect(start.moments).toHaveLength(1);
  });

  it("keeps the old branch when a different action is appended at an earlier node", () => {
    const first = appendActions(start, [stepAction(0), stepAction(0), stepAction(0)]);
    const both = appendAction(withCursorAt(first, 1), stepAction(1));
    expect(currentBranch(both)).toEqual([0, 1, 4]);
    expect(childrenOf(both, 1)).toEqual([2, 4]);
    expect(listBranches(both)).toEqual([
      { leaf: 3, isCurrent: false },
      { leaf: 4, isCurrent: true },
    ]);
    expect(currentBranch(withCursorAt(both, 3))).toEqual([0, 1, 2, 3]);
  });

  it("follows the most recently visited branch forward from the cursor", () => {
    const both = appendAction(
      withCursorAt(appendActions(start, [stepAction(0), stepAction(0), stepAction(0)]), 1),
      stepAction(1),
    );
    expect(currentBranch(withCursorAt(both, 0))).toEqual([0, 1, 4]);
    expect(currentBranch(withCursorAt(withCursorAt(both, 2), 0))).toEqual([0, 1, 2, 3]);
  });

  it("reuses an existing child for an equal action, even if it is not the newest child", () => {
    const both = appendAction(withCursorAt(appendActions(start, [stepAction(0), stepAction(0)]), 1), stepAction(1));
    const again = appendAction(withCursorAt(both, 1), stepAction(0));
    expect(again.moments).toHaveLength(4);
    expect(again.cursor).toBe(2);
    expect(currentBranch(again)).toEqual([0, 1, 2]);
  });

  it("throws a RunTooLongError at the size limit", () => {
    const moments = Array.from({ length: momentsMax }, (_, id) => ({
      id,
      parent: id === 0 ? undefined : id - 1,
      action: id === 0 ? undefined : stepAction(0),
    }));
    const full: Run = { scenario, moments, cursor: momentsMax - 1, heads: moments.map(({ id }) => id + 1) };
    const ended: Run = { ...full, heads: full.heads.with(momentsMax - 1, -1) };
    expect(() => appendAction(ended, stepAction(1))).toThrow(RunTooLongError);
    expect(() => appendAction(ended, stepAction(1))).toThrow("limit of 20000 events");
    expect(appendAction(withCursorAt(ended, 5), stepAction(0)).cursor).toBe(6);
  });

  it("throws a RangeError for a node id that does not exist", () => {
    expect(() => withCursorAt(start, 1)).toThrow("event 1 does not exist; the last event is 0");
    expect(() => pathTo(start, -1)).toThrow(RangeError);
  });

  it("keeps the cursor on the current branch and sibling actions distinct under random edits", async () => {
    const anyStep = fc.record({ general: fc.nat(2), back: fc.option(fc.nat(40), { nil: undefined }) });
    await fc.assert(
      fc.property(fc.array(anyStep, { maxLength: 60 }), (steps) => {
        let run = start;
        for (const { general, back } of steps) {
          if (back !== undefined) run = withCursorAt(run, back % run.moments.length);
          run = appendAction(run, stepAction(general));
          const current = currentBranch(run);
          expect(current).toContain(run.cursor);
          expect(pathTo(run, run.cursor)).toEqual(current.slice(0, current.indexOf(run.cursor) + 1));
          expect(listBranches(run).filter(({ isCurrent }) => isCurrent)).toEqual([
            expect.objectContaining({ leaf: current.at(-1) }),
          ]);
          for (const { id } of run.moments) {
            const children = childrenOf(run, id);
            const actions = children.map((child) => JSON.stringify(run.moments[child]?.action));
            expect(new Set(actions).size).toBe(actions.length);
            expect(children.length === 0 ? [-1] : children).toContain(run.heads[id]);
          }
        }
      }),
      { numRuns: 60 },
    );
  });
});

/** The ids of a node's children. */
function childrenOf({ moments }: Pick<Run, "moments">, id: number): readonly number[] {
  return moments.filter(({ parent }) => parent === id).map((moment) => moment.id);
}
