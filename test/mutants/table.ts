import type { KillResult } from "./hunt.ts";
import type { Killer, Mutant } from "./mutant.ts";

/**
 * Renders the committed table as Markdown. A mutant without a new result keeps its previous row, if that still matches
 * the registry.
 */
export function renderTable(
  mutants: readonly Mutant[],
  results: ReadonlyMap<Mutant, KillResult>,
  before: string,
): string {
  const known = before.split("\n");
  const rows = mutants.flatMap((mutant) => {
    const result = results.get(mutant);
    return result === undefined
      ? known.filter((row) => row.startsWith(renderRegistryCells(mutant)))
      : renderRow(mutant, result);
  });
  const head = `# Mutants of the protocol

Written by \`npm run mutants\`. Each mutant is a wrong implementation, made by rewriting the source as a test loads it. It must
be killed by the simulator (seeds from 1 on, so many of them at most), by the explorer (states of one scope), or by the
tests of one file.

| mutant | rule | what it does wrong | killed by | budget | needed | what broke |
| --- | --- | --- | --- | --- | --- | --- |
`;
  return head + rows.map((row) => `${row}\n`).join("");
}

/** Renders the cells of a row that come from the registry and do not depend on a result. */
export function renderRegistryCells({ name, rule, breaks, killer }: Mutant): string {
  return `| ${[name, rule, breaks, describeKiller(killer), describeBudget(killer)].map(escapeCell).join(" | ")} |`;
}

function renderRow(mutant: Mutant, { killed, effort, what }: KillResult): string {
  const needed = !killed ? "**survived**" : mutant.killer.by === "scenario" ? "" : effort.toLocaleString("en");
  return `${renderRegistryCells(mutant)} ${escapeCell(needed)} | ${escapeCell(what)} |`;
}

function describeKiller(killer: Killer): string {
  switch (killer.by) {
    case "simulator":
      return "simulator";
    case "lock-simulation":
      return "simulator with locks";
    case "client-simulation":
      return "simulator with clients";
    case "etcd-simulation":
      return "simulator with etcd gateways";
    case "explorer":
      return `explorer, ${killer.scope}`;
    case "scenario":
      return killer.file;
  }
}

function describeBudget(killer: Killer): string {
  switch (killer.by) {
    case "simulator":
    case "lock-simulation":
    case "client-simulation":
    case "etcd-simulation":
      return `${killer.seeds.toLocaleString("en")} seeds`;
    case "explorer":
      return `${killer.states.toLocaleString("en")} states`;
    case "scenario":
      return "one run";
  }
}

function escapeCell(text: string): string {
  return text.replaceAll("|", "\\|").replaceAll("\n", " ");
}
