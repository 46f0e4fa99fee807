import { formatDurationMs, matchesJson } from "@quorate/services/values";
import type { Command } from "commander";
import { collectRepeated } from "../arguments.ts";
import { type CommandKind, READ, REQUEST_MS_MAX, type Session, defineCommand, runWithClient } from "../command.ts";
import { InvalidInput } from "../failure.ts";
import { readJson } from "../json-input.ts";
import { writeJson, writeRows } from "../output.ts";
import type { Shell } from "../shell.ts";

const WAIT: CommandKind = { effect: "read", timeoutMs: Number.POSITIVE_INFINITY, connectTimeoutMs: READ.timeoutMs };

/** `quorate wait MACHINE ID`: waits for a matching state or the final result of an instance, and prints it. */
export function waitCommand(shell: Shell): Command {
  const command = defineCommand(
    "wait",
    "wait for a state or the final result of a state machine instance, and print it",
    [
      `wait order 17 --match '{"status":"paid"}' --timeout 1m`,
      `wait order 17 --match '{"status":"paid"}' --match '{"status":"expired"}'`,
      "wait order 17 -w json    # the final state and output, kept by keepResultMs",
    ],
  );
  return command
    .argument("<machine>", "the name of a state machine that the cluster runs")
    .argument("<id>", "the instance ID; the instance need not exist yet")
    .option(
      "--match <json>",
      "JSON that the state must contain; if repeated, one must match (default: wait for the final result)",
      collectRepeated,
    )
    .action((machine: string, id: string, { match = [] }: { readonly match?: readonly string[] }) =>
      runWithClient(command, shell, WAIT, `machine "${machine}", id "${id}"`, (session) =>
        waitAndPrint(session, machine, id, match),
      ),
    );
}

async function waitAndPrint(
  { client, shell, timeoutMs, writeOut }: Session,
  machine: string,
  id: string,
  match: readonly string[],
): Promise<void> {
  const advice = `quote the JSON for the shell, for example '{"status":"paid"}' or '"paid"'`;
  const patterns = match.map((json) => readJson("--match", json, advice));
  const hasLimit = Number.isFinite(timeoutMs);
  if (hasLimit && timeoutMs > REQUEST_MS_MAX) {
    throw new InvalidInput(
      `--timeout must be at most 24h, got ${formatDurationMs(timeoutMs)}`,
      "omit --timeout to wait without a limit",
    );
  }
  // A wait outlasts any outage, so it would hide wrong endpoints.
  if (!hasLimit) await client.machine(machine, id).get();
  const observed = await client
    .machine(machine, id)
    .waitFor(
      (state, { isFinal }) => (patterns.length === 0 ? isFinal : patterns.some((each) => matchesJson(state, each))),
      hasLimit ? { timeoutMs } : {},
    );
  const { state, output, revision, version } = observed;
  if (writeOut === "json") return writeJson(shell.stdout, { ...observed, revision: revision ?? null });
  if (writeOut !== "table") return writeJson(shell.stdout, state);
  const row = [JSON.stringify(state), JSON.stringify(output) ?? "", revision ?? "", String(version)];
  writeRows(shell.stdout, "table", { columns: ["STATE", "OUTPUT", "REVISION", "VERSION"], rows: [row] });
}
