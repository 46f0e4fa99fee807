import { type Exploration, engineSystem, explore } from "@quorate/simulator/explorer";
import {
  type Scope,
  copyScopes,
  copySystem,
  snapshotScopes,
  snapshotSystem,
  exploreTickets,
  groupReadSystem,
  groupScopes,
  groupSystem,
  listScopes,
  listSystem,
  multiKeyScopes,
  multiKeySystem,
  repairedTeachingEngine,
  scopes,
  shippedCore,
  teachingEngine,
  teachingScope,
  ticketScopes,
  transactionScopes,
  transactionSystem,
} from "@quorate/simulator/internal";

/** One model-checking run of the command. */
export interface ExploreRun {
  readonly name: string;
  readonly about: string;
  readonly statesMax: number;
  /** How the run is expected to end within `statesMax`. */
  readonly ends: Scope["ends"];
  /** Whether the model has a known bug, so that finding no violation is a failure. */
  readonly isWrong: boolean;
  /** The summary text for a run that ends as expected. */
  readonly good: string;
  readonly run: (statesMax: number) => Exploration;
}

/** The result of a run, as the thread that ran it reports it. */
export interface ExploreReport {
  readonly exploration: Exploration;
  readonly seconds: number;
}

const depthMax = 10_000;

function productionRun(
  { name, about, statesMax }: Pick<Scope, "name" | "about" | "statesMax">,
  search: (limits: { readonly statesMax: number; readonly depthMax: number }) => Exploration,
  ends: Scope["ends"] = "fixpoint",
): ExploreRun {
  const good = "no violation in the production code";
  return { name, about, statesMax, ends, isWrong: false, good, run: (bound) => search({ statesMax: bound, depthMax }) };
}

/** All scopes of the production code, and the 2016 teaching engine with and without its bug. */
export const runs: readonly ExploreRun[] = [
  ...scopes.map((scope) => productionRun(scope, (limits) => explore(scope.system(shippedCore), limits), scope.ends)),
  ...transactionScopes.map((scope) => productionRun(scope, (limits) => explore(transactionSystem(scope), limits))),
  ...multiKeyScopes.map((scope) => productionRun(scope, (limits) => explore(multiKeySystem(scope), limits))),
  ...groupScopes.map((scope) =>
    productionRun(scope, (limits) =>
      scope.read === undefined
        ? explore(groupSystem(scope), limits)
        : explore(groupReadSystem({ ...scope, read: scope.read }), limits),
    ),
  ),
  ...snapshotScopes.map((scope) => productionRun(scope, (limits) => explore(snapshotSystem(scope), limits))),
  ...copyScopes.map((scope) => productionRun(scope, (limits) => explore(copySystem(scope), limits))),
  ...listScopes.map((scope) => productionRun(scope, (limits) => explore(listSystem(scope), limits))),
  ...ticketScopes.map((scope) => productionRun(scope, (limits) => exploreTickets(scope, limits))),
  {
    name: "2016",
    about:
      "the 2016 teaching engine, whose acceptor promises without comparing ballots and loses an acknowledged update",
    statesMax: 1_000_000,
    ends: "bound",
    isWrong: true,
    good: "the known bug in the 2016 engine was found",
    run: (statesMax) => explore(engineSystem(teachingScope(teachingEngine)), { statesMax, depthMax }),
  },
  {
    name: "2016 repaired",
    about: "the 2016 teaching engine with the ballot comparison added",
    statesMax: 1_000_000,
    ends: "fixpoint",
    isWrong: false,
    good: "no violation in the repaired 2016 engine",
    run: (statesMax) => explore(engineSystem(teachingScope(repairedTeachingEngine)), { statesMax, depthMax }),
  },
];

const nameWidth = 24;

/** Whether the run stopped early because `--states` is below its own state limit. */
export function hitStatesFlagLimit({ statesMax }: ExploreRun, { ended }: Exploration, bound: number): boolean {
  return ended === "states" && bound < statesMax;
}

/** The summary of the runs that passed, naming those that `--states` cut short. */
export function formatVerdict(ended: readonly (readonly [run: ExploreRun, isShort: boolean])[]): string {
  const cutShort = ended.flatMap(([{ name }, isShort]) => (isShort ? [name] : []));
  // Do not report a known bug as found if its run was cut short.
  const good = new Set(ended.flatMap(([run, isShort]) => (isShort && run.isWrong ? [] : [run.good])));
  return [...good, ...(cutShort.length === 0 ? [] : [`cut short by --states: ${cutShort.join(", ")}`])].join("; ");
}

/** Formats the table row of a run with the given state limit. */
export function formatRow(run: ExploreRun, { exploration, seconds }: ExploreReport, bound: number): string {
  const { name } = run;
  const { states, transitions, depth, ended } = exploration;
  const numbers = [states, transitions, depth].map((each) => each.toLocaleString("en").padStart(12)).join("");
  const ending = hitStatesFlagLimit(run, exploration, bound) ? "cut short" : ended === "states" ? "bound" : ended;
  const short = name.length > nameWidth ? `${name.slice(0, nameWidth - 3)}...` : name;
  return `${short.padEnd(nameWidth)}${numbers}  ${ending.padEnd(10)}${seconds.toFixed(1).padStart(7)} s`;
}

/** The header row of the table. */
export const tableHeader = `${"scope".padEnd(nameWidth)}${["states", "transitions", "depth"].map((each) => each.padStart(12)).join("")}  ended`;

/** Formats a counterexample as numbered steps. */
export function formatCounterexample({ name }: ExploreRun, { violation }: Exploration): string {
  if (violation === undefined) return "";
  const steps = violation.steps.map((step, index) => `${String(index + 1).padStart(4)}  ${step}`);
  return [`${name}: ${violation.reason}`, ...steps].join("\n");
}

/** Describes why a run failed, or returns undefined if it ended as expected. */
export function describeFailure(run: ExploreRun, exploration: Exploration, bound: number): string | undefined {
  const { isWrong, ends, statesMax } = run;
  const { ended } = exploration;
  if (hitStatesFlagLimit(run, exploration, bound)) return undefined;
  if (isWrong) return ended === "violation" ? undefined : "the known bug was not found";
  if (ended === "violation") return "an invariant is violated";
  if (ends === "bound" || ended === "fixpoint") return undefined;
  return `no fixpoint within ${statesMax.toLocaleString("en")} states; make the scope smaller or raise its limit`;
}
