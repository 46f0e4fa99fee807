import { type Value, describeValue } from "../language/index.ts";
import type { Scenario } from "../world/index.ts";
import type { SearchOptions } from "./bounds.ts";
import { pluralize } from "../ui/labels.ts";

const valueLength = 80;

/** The UI strings for the verdict and the search. */
export const labels = {
  value: (value: Value): string => describeValue(value, valueLength),
  lost: (operation: OperationSummary, before: OperationSummary): string =>
    `${operation.name} received ${labels.value(operation.result)} after ${before.name} had received ` +
    `${labels.value(before.result)}: ${before.name}'s acknowledged ${before.action} is lost.`,
  unexplained: (operation: OperationSummary): string =>
    `${operation.name} received ${labels.value(operation.result)}, which no order of the operations explains.`,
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
    scope: ({ generals, acceptors }: ProcessCounts, options: SearchOptions, prunedCount: number): string => {
      const { runs, giveUps, duplicates, restarts, wipes, counterMax } = options;
      const parts = [
        `${pluralize(generals, "general")} and ${pluralize(acceptors, "acceptor")}`,
        `each general starts ${formatTimes(runs)} and times out at most ${formatTimes(giveUps)}`,
        "messages may be reordered or dropped",
        "a response arrives immediately or never",
        ...(duplicates > 0 ? [`at most ${pluralize(duplicates, "request")} delivered twice`] : []),
        ...(restarts > 0 ? [`at most ${pluralize(restarts, "restart")} of a general`] : []),
        ...(wipes > 0 ? [`at most ${pluralize(wipes, "disk")} lost`] : []),
        `ballot counters up to ${counterMax}${prunedCount > 0 ? ` (${pluralize(prunedCount, "path")} cut off at that limit)` : ""}`,
      ];
      return `${parts.join("; ")}.`;
    },
  },
} as const;

function formatTimes(number: number): string {
  return number === 1 ? "once" : `${number} times`;
}

/** The numbers of client processes (generals) and acceptors. */
type ProcessCounts = Pick<Scenario, "generals" | "acceptors">;

interface OperationSummary {
  readonly name: string;
  readonly action: string;
  readonly result: Value;
}
