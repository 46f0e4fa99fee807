import { explore } from "@quorate/simulator/explorer";
import type { CompiledScenario } from "../world/index.ts";
import type { SearchOptions } from "./bounds.ts";
import { type Counterexample, searchByRandomWalks } from "./random-walk.ts";
import { resolveOptions } from "./options.ts";
import { expandChoices, shrinkChoices, shrinkSteps } from "./replay.ts";
import type { SearchPorts, SearchResult } from "./result.ts";
import { reasons, SearchSystem } from "./system/system.ts";
import { DeadlineError, ProgressTracker } from "./progress-tracker.ts";
import { labels } from "./labels.ts";

type NoViolation = SearchResult & { readonly kind: "none" };

/** The fractions of the time limit by which the search with the tightest bounds and the random runs must finish. */
const timeFractions = { smallest: 0.4, walks: 0.6 };
/** How far the ballot counter may exceed its bound in random runs. */
const extraCounterRange = 3;

/**
 * Searches for a non-linearizable run: first in a small scope, then with random runs beyond all scopes, then in larger
 * scopes up to the limits in the options. Each scope is searched breadth-first, so the first run found has the fewest
 * choices. Throws a RangeError for invalid options.
 */
export function searchForViolation(
  compiled: CompiledScenario,
  given: Partial<SearchOptions>,
  ports: SearchPorts,
): SearchResult {
  const options = resolveOptions(given);
  const { deadlineMs } = options;
  const tracker = new ProgressTracker(ports);
  const [smallest, ...larger] = increasingBoundsOf(options);
  let last = searchWithinBounds(compiled, { ...smallest, deadlineMs: deadlineMs * timeFractions.smallest }, tracker);
  if (last.kind !== "none") return last;
  const found = searchRandomly(compiled, { ...options, deadlineMs: deadlineMs * timeFractions.walks }, tracker);
  if (found !== undefined) return found;
  let { undecided } = last;
  let finished = last.ended === "fixpoint" ? last.scope : undefined;
  for (const scope of larger) {
    if (last.ended !== "fixpoint") break;
    const next = searchWithinBounds(compiled, scope, tracker);
    if (next.kind !== "none") return next;
    last = next;
    undecided ??= next.undecided;
    if (next.ended === "fixpoint") finished = next.scope;
  }
  return { ...last, finished, undecided, progress: tracker.progress() };
}

/** The search bounds to try in increasing order, ending with those that the options specify. */
function increasingBoundsOf(options: SearchOptions): readonly [SearchOptions, ...SearchOptions[]] {
  const counterMax = Math.min(options.counterMax, 2);
  const smallest = { ...options, counterMax, giveUps: 0 };
  const larger: SearchOptions[] = [];
  if (options.giveUps > 0) larger.push({ ...options, counterMax });
  if (options.counterMax > counterMax) larger.push(options);
  return [smallest, ...larger];
}

function searchWithinBounds(
  compiled: CompiledScenario,
  options: SearchOptions,
  tracker: ProgressTracker,
): SearchResult {
  const { statesMax, depthMax, deadlineMs } = options;
  const system = new SearchSystem(compiled, options);
  const noViolationResult = (ended: NoViolation["ended"]): NoViolation => {
    const scope = labels.search.scope(compiled.scenario, options, system.prunedCount);
    const { undecided } = system;
    return { kind: "none", ended, scope, finished: undefined, undecided, progress: tracker.progress() };
  };
  try {
    const onDepth = (depth: number): void => void (tracker.depth = depth);
    const { ended, violation } = explore(tracker.instrument(system, deadlineMs), { statesMax, depthMax, onDepth });
    if (ended !== "violation") return noViolationResult(ended);
    const { reason = "", steps = [] } = violation ?? {};
    return resultOf(compiled, { reason, choices: steps.map((label) => system.decodeChoice(label)) }, tracker);
  } catch (error) {
    if (error instanceof DeadlineError) return noViolationResult("time");
    throw error;
  }
}

/** Performs random runs until the deadline, and shrinks any run that they find. */
function searchRandomly(
  compiled: CompiledScenario,
  options: SearchOptions,
  tracker: ProgressTracker,
): SearchResult | undefined {
  const system = new SearchSystem(compiled, { ...options, counterMax: options.counterMax + extraCounterRange });
  const found = searchByRandomWalks(system, () => {
    if (tracker.walks === options.walks || tracker.isPastDeadline(options.deadlineMs)) return true;
    tracker.walks++;
    return false;
  });
  return found && resultOf(compiled, { ...found, choices: shrinkChoices(compiled, found.choices) }, tracker);
}

function resultOf(
  compiled: CompiledScenario,
  { reason, choices }: Counterexample,
  tracker: ProgressTracker,
): SearchResult {
  const actions = expandChoices(compiled, choices);
  const progress = tracker.progress();
  if (reason.startsWith(reasons.failure)) {
    return { kind: "failed", actions, message: reason.slice(reasons.failure.length), progress };
  }
  const { kept, verdict } = shrinkSteps(compiled, actions);
  return { kind: "violation", actions: kept, words: verdict, progress };
}
