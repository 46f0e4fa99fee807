import type { Action, Scenario } from "../world/index.ts";
import { encodeAction } from "./action-text.ts";
import { RunTooLongError } from "./errors.ts";
import type { Branch, Moment, Run } from "./types.ts";

/** The maximum number of nodes in a run tree, across all branches and including the root. */
export const momentsMax = 20_000;

/** Creates a run without any actions. */
export function newRun(scenario: Scenario): Run {
  return { scenario, moments: [{ id: 0, parent: undefined, action: undefined }], cursor: 0, heads: [-1] };
}

/**
 * Appends an action at the cursor and advances the cursor. Existing children are kept: an equal action reuses its node,
 * and a different one starts a branch. Throws a RunTooLongError at the limit.
 */
export function appendAction(run: Run, action: Action): Run {
  const known = findChildWithAction(run, action);
  if (known !== undefined) return withCursorAt(run, known.id);
  const id = run.moments.length;
  if (id >= momentsMax) {
    throw new RunTooLongError(`this run has reached the limit of ${momentsMax} events; start a new run`);
  }
  const heads = run.heads.with(run.cursor, id);
  heads.push(-1);
  return { ...run, moments: [...run.moments, { id, parent: run.cursor, action }], cursor: id, heads };
}

/** Applies several actions in order. Throws a RunTooLongError at the limit. */
export function appendActions(run: Run, actions: readonly Action[]): Run {
  return actions.reduce(appendAction, run);
}

function findChildWithAction(run: Run, action: Action): Moment | undefined {
  const head = run.heads[run.cursor] ?? -1;
  if (head < 0) return undefined;
  const wanted = encodeAction(action);
  return run.moments.find(
    (moment) => moment.parent === run.cursor && moment.action !== undefined && encodeAction(moment.action) === wanted,
  );
}

/** Moves the cursor to a node and makes its branch the current one. Throws a RangeError if there is no such node. */
export function withCursorAt(run: Run, id: number): Run {
  const path = pathTo(run, id);
  let heads: number[] | undefined;
  for (let index = 1; index < path.length; index++) {
    const [parent, child] = [path[index - 1] as number, path[index] as number];
    if (run.heads[parent] === child) continue;
    heads ??= [...run.heads];
    heads[parent] = child;
  }
  return { ...run, cursor: id, heads: heads ?? run.heads };
}

/** The ids from the root to a node, both included. Throws a RangeError if there is no such node. */
export function pathTo(run: Pick<Run, "moments">, id: number): readonly number[] {
  const path: number[] = [];
  for (let at: number | undefined = id; at !== undefined; at = getTreeNode(run, at).parent) path.push(at);
  return path.toReversed();
}

/** The node with this id. Throws a RangeError if there is none. */
export function getTreeNode({ moments }: Pick<Run, "moments">, id: number): Moment {
  const moment = moments[id];
  if (moment === undefined) throw new RangeError(`event ${id} does not exist; the last event is ${moments.length - 1}`);
  return moment;
}

/** The ids from the root, through the cursor, to the end of the current branch. */
export function currentBranch(run: Run): readonly number[] {
  const path = [...pathTo(run, run.cursor)];
  for (let next = run.heads[run.cursor] ?? -1; next >= 0; next = run.heads[next] ?? -1) path.push(next);
  return path;
}

/** All branches of a run, ordered by their leaf, oldest first. */
export function listBranches(run: Run): readonly Branch[] {
  const current = currentBranch(run).at(-1);
  return run.moments
    .filter(({ id }) => run.heads[id] === -1)
    .map(({ id }) => ({ leaf: id, isCurrent: id === current }));
}
