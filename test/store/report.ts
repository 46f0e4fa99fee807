import { situations } from "./coverage.ts";
import type { RunOptions, SeedResult } from "./run.ts";

/** Describes a failed seed, with the command that replays it. Returns undefined if the seed passed. */
export function formatFailure({ seed, failure }: SeedResult, options: RunOptions): string | undefined {
  if (failure === undefined) return undefined;
  const flags = [`--seed ${seed}`];
  if (options.disruption !== undefined) flags.push(`--step "${options.disruption.name}"`);
  return `seed ${seed}, ${failure.step}: ${failure.violation.message}\n  replay: npm run store-model -- ${flags.join(" ")} --trace`;
}

/** Lists how many seeds reached each situation, and how many failed in each way. */
export function formatSummary(results: readonly SeedResult[]): string {
  const row = (count: number, label: string): string => `${String(count).padStart(7)}  ${label}`;
  const kinds = results.flatMap(({ failure }) => failure?.violation.kind ?? []);
  return [
    "Seeds that reached each situation:",
    ...situations.map((situation) => row(results.filter(({ reached }) => reached.has(situation)).length, situation)),
    `${results.length - kinds.length} passed, ${kinds.length} failed`,
    ...[...Map.groupBy(kinds, (kind) => kind)].map(([kind, { length }]) => row(length, kind)),
  ].join("\n");
}
