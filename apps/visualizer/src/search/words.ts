import { type Value, describeValue } from "../language/index.ts";
import type { Scenario } from "../world/index.ts";
import type { SearchOptions } from "./bounds.ts";

const valueLength = 80;

/** The UI strings for the verdict and the search. */
export const words = {
  value: (value: Value): string => describeValue(value, valueLength),
  lost: (told: Told, before: Told): string =>
    `${told.name} received ${words.value(told.result)} after ${before.name} had received ` +
    `${words.value(before.result)}: ${before.name}'s acknowledged ${before.action} is lost.`,
  unexplained: (told: Told): string =>
    `${told.name} received ${words.value(told.result)}, which no order of the operations explains.`,
  undecided: {
    failed: (action: string, message: string): string =>
      `No verdict: ${action} failed when the checker replayed it: ${message}`,
    noFunction: (action: string): string => `No verdict: ${action} is not a function.`,
    tooMany: (reason: string): string => `No verdict: ${reason}.`,
  },
  search: {
    endless: (name: string, steps: number): string => `${name} ran ${steps} statements without waiting for a message`,
    notReplayed: "the counterexample could not be replayed",
    cancelled: "the search was cancelled",
    notLoaded: "the search worker could not be loaded",
    unreadable: "the search worker sent an unreadable message",
    died: (message: string): string => `the search stopped unexpectedly: ${message}`,
    problems: "fix the errors in the code before searching",
    bound: (name: string, value: unknown, least: number): string =>
      `${name} must be an integer of at least ${least}, got ${String(value)}`,
    scope: ({ generals, acceptors }: Cast, options: SearchOptions, cuts: number): string => {
      const { runs, giveUps, duplicates, restarts, wipes, counterMax } = options;
      const parts = [
        `${count(generals, "general")} and ${count(acceptors, "acceptor")}`,
        `each general starts ${times(runs)} and times out at most ${times(giveUps)}`,
        "messages may be reordered or dropped",
        "a response arrives immediately or never",
        ...(duplicates > 0 ? [`at most ${count(duplicates, "request")} delivered twice`] : []),
        ...(restarts > 0 ? [`at most ${count(restarts, "restart")} of a general`] : []),
        ...(wipes > 0 ? [`at most ${count(wipes, "disk")} lost`] : []),
        `ballot counters up to ${counterMax}${cuts > 0 ? ` (${count(cuts, "path")} cut off at that limit)` : ""}`,
      ];
      return `${parts.join("; ")}.`;
    },
  },
} as const;

function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? "" : "s"}`;
}

function times(number: number): string {
  return number === 1 ? "once" : `${number} times`;
}

/** The numbers of generals and acceptors. */
type Cast = Pick<Scenario, "generals" | "acceptors">;

interface Told {
  readonly name: string;
  readonly action: string;
  readonly result: Value;
}
