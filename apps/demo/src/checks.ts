import type { AutopilotAttempt } from "@quorate/client";
import type { Phase } from "./statistics.ts";
import { contains, type Intervals, size } from "./intervals.ts";
import type { SentIncrements } from "./load.ts";
import type { CounterState } from "./machines/counter.ts";
import type { LaunchState } from "./machines/icbm.ts";

/** A claim about the run, and whether it holds. */
export interface Check {
  readonly passed: boolean;
  readonly claim: string;
  /** The supporting numbers or, for a failed check, the first violations. */
  readonly detail: string;
}

/** The states of the counters by id, as one node read them. */
export type Counters = Readonly<Record<string, CounterState>>;

/** The final state of one instance of the missile launch state machine. */
export interface Launch {
  readonly id: string;
  readonly state: LaunchState;
}

const OFFENDERS_SHOWN = 5;

/** Compares the increments that were sent with those that the counters recorded. */
export function checkIncrements(sent: readonly SentIncrements[], counters: Counters): readonly Check[] {
  const lost: string[] = [];
  const unexpected: string[] = [];
  let unknownApplied = 0;
  for (const increments of sent) {
    const applied = appliedIntervals(counters, increments);
    const formatIncrement = (sequence: number): string => `${increments.counter} ${increments.client}/${sequence}`;
    lost.push(...increments.acknowledged.filter((sequence) => !contains(applied, sequence)).map(formatIncrement));
    const settled = increments.unknown.filter((sequence) => contains(applied, sequence));
    unknownApplied += settled.length;
    const allowed = new Set([...increments.acknowledged, ...settled]);
    unexpected.push(
      ...expandIntervals(applied)
        .filter((sequence) => !allowed.has(sequence))
        .map(formatIncrement),
    );
  }
  unexpected.push(...findUnknownSenders(sent, counters));
  const states = Object.entries(counters);
  const doubled = states.flatMap(([id, { doubledFirst }]) => doubledFirst.map((one) => `${id} ${one}`));
  const doubledCount = states.reduce((sum, [, state]) => sum + state.doubled, 0);
  const wrongSums = states.flatMap(([id, state]) => {
    const sum = Object.values(state.applied).reduce((total, intervals) => total + size(intervals), 0) + state.doubled;
    return sum === state.value ? [] : [`${id} is ${state.value}, but has ${sum} increments`];
  });
  const acknowledged = sumOf(sent.map((increments) => increments.acknowledged.length));
  const unknown = sumOf(sent.map((increments) => increments.unknown.length));
  const refused = sumOf(sent.map((increments) => increments.refused.length));
  return [
    buildCheck("every acknowledged increment was applied", lost, `${acknowledged} acknowledged`),
    buildCheck(
      "no increment was applied twice",
      doubled,
      `${acknowledged} acknowledged, ${unknown} with unknown outcome`,
      doubledCount,
    ),
    buildCheck(
      "no rejected or unsent increment was applied",
      unexpected,
      `${refused} rejected, none applied; ${unknown} with unknown outcome, ${unknownApplied} applied`,
    ),
    buildCheck(
      "every counter equals the number of its increments",
      wrongSums,
      states.map(([id, { value }]) => `${id} ${value}`).join(", "),
    ),
  ];
}

/**
 * Checks that every missile launch was signed off by two different clients ("generals"), and that every launch reported
 * to a client happened.
 */
export function checkLaunches(
  launches: readonly Launch[],
  launchedByGeneral: Readonly<Record<string, readonly string[]>>,
): readonly Check[] {
  const generals = new Set(Object.keys(launchedByGeneral));
  const states = new Map(launches.map(({ id, state }) => [id, state]));
  const launched = launches.filter(({ state }) => state.launchedBy !== null);
  const invalid = launched.filter(({ state }) => {
    const by = new Set(state.launchedBy);
    return by.size !== 2 || state.launchedBy?.length !== 2 || [...by].some((general) => !generals.has(general));
  });
  const notLaunched = Object.entries(launchedByGeneral).flatMap(([general, ids]) =>
    ids.filter((id) => (states.get(id)?.launchedBy ?? null) === null).map((id) => `${general} saw ${id}`),
  );
  const seen = Object.entries(launchedByGeneral).map(([general, ids]) => `${general} saw ${ids.length}`);
  const shown = invalid.map(({ id, state }) => `${id} by ${state.launchedBy?.join(" and ")}`);
  const enough = launched.length === 0 ? ["no launch happened"] : shown;
  return [
    buildCheck("every launch had sign-offs from two different clients", enough, `${launched.length} launches`),
    buildCheck("every launch reported to a client happened", notLaunched, seen.join(", ")),
  ];
}

/**
 * Checks two missile launch orders with a time limit: the one with a second sign-off launched, and the other expired.
 */
export function checkOrders(signed: LaunchState, unsigned: LaunchState): Check {
  const wrong = [
    ...(signed.launchedBy === null ? ["the order that was signed in time was not launched"] : []),
    ...(unsigned.limit === "passed" ? [] : ["the order without a second sign-off did not expire"]),
  ];
  const claim = "a launch order expires unless it gets a second sign-off in time";
  return buildCheck(claim, wrong, "one launched, one expired during the membership changes");
}

/** Checks that all surviving nodes return the same counters. */
export function checkAgreement(countersByNode: Readonly<Record<string, Counters>>): Check {
  const [first, ...others] = Object.entries(countersByNode);
  const expected = JSON.stringify(first?.[1]);
  const differing = others.filter(([, counters]) => JSON.stringify(counters) !== expected).map(([node]) => node);
  const nodes = Object.keys(countersByNode);
  const offenders = nodes.length < 2 ? ["fewer than two nodes were read"] : differing;
  return buildCheck("every surviving node reads the same counters", offenders, nodes.join(", "));
}

/** Checks that the final membership is the requested one. */
export function checkMembers(expected: readonly string[], actual: readonly string[], joint: boolean): Check {
  const wrong = expected.toSorted().join() !== actual.toSorted().join() || joint;
  const shown = `${actual.toSorted().join(", ")}${joint ? ", with a change in progress" : ""}`;
  return buildCheck(
    "the final membership is as requested",
    wrong ? [`expected ${expected.join(", ")}, got ${shown}`] : [],
    shown,
  );
}

/** Checks that autopilot completed exactly one change: the replacement of the dead voter with the standby. */
export function checkReplacement(history: readonly AutopilotAttempt[], dead: string, standby: string): Check {
  const done = history.filter(({ outcome }) => outcome === "done").map(({ action }) => action);
  const [only] = done;
  const isRight = done.length === 1 && only?.cause === "dead" && only.remove === dead && only.add === standby;
  return buildCheck(
    "autopilot replaced the dead voter with the standby, and changed nothing else",
    isRight ? [] : [`expected ${standby} for ${dead}, got ${JSON.stringify(done)}`],
    `${standby} for ${dead}`,
  );
}

/** Checks that every client made progress in every phase, and that none paused too long. */
export function checkLoad(phases: readonly Phase[], clients: readonly string[], pauseMaxMs: number): readonly Check[] {
  const idle = phases.flatMap(({ name, operationsByClient }) =>
    clients.filter((client) => (operationsByClient[client] ?? 0) === 0).map((client) => `${client} in "${name}"`),
  );
  const slow = phases.filter(({ longestPauseMs }) => longestPauseMs > pauseMaxMs);
  const shown = slow.map(
    (one) => `${one.longestPauseClient} paused ${Math.round(one.longestPauseMs)} ms in "${one.name}"`,
  );
  const longest = phases.reduce((most, { longestPauseMs }) => Math.max(most, longestPauseMs), 0);
  return [
    buildCheck("every client made progress in every phase", idle, clients.join(", ")),
    buildCheck(`no client paused longer than ${pauseMaxMs / 1_000} s`, shown, `longest ${Math.round(longest)} ms`),
  ];
}

/** Builds a check, which passes if there are no failures. `offenders` may list only the first of them. */
export function buildCheck(
  claim: string,
  offenders: readonly string[],
  detail: string,
  failures = offenders.length,
): Check {
  if (failures === 0) return { passed: true, claim, detail };
  const more = failures > OFFENDERS_SHOWN ? ", …" : "";
  return { passed: false, claim, detail: `${failures}: ${offenders.slice(0, OFFENDERS_SHOWN).join(", ")}${more}` };
}

function appliedIntervals(counters: Counters, { counter, client }: SentIncrements): Intervals {
  return counters[counter]?.applied[client] ?? [];
}

function findUnknownSenders(sent: readonly SentIncrements[], counters: Counters): string[] {
  const known = new Set(sent.map(({ counter, client }) => `${counter} ${client}`));
  return Object.entries(counters).flatMap(([id, { applied }]) =>
    Object.keys(applied)
      .map((client) => `${id} ${client}`)
      .filter((pair) => !known.has(pair)),
  );
}

function expandIntervals(intervals: Intervals): number[] {
  return intervals.flatMap(([from, to]) => Array.from({ length: to - from + 1 }, (_, index) => from + index));
}

function sumOf(numbers: readonly number[]): number {
  return numbers.reduce((sum, number) => sum + number, 0);
}
