import type { Client, InstanceDescription, PendingEffect, PendingWork } from "@quorate/client";
import { ExitCode } from "../../base/exit-code.ts";
import type { Session } from "../command.ts";
import { CommandError } from "../failure.ts";
import { escapeControls, writeJson, writeRows } from "../output.ts";
import { formatOperands } from "../shell-words.ts";

/** Prints the state of an instance, its status and its pending work. */
export async function printState({ client, shell, writeOut }: Session, machine: string, id: string): Promise<void> {
  const described = await client.instances.describe(machine, id);
  const { state, revision, version, status, output, pausedAt, alarms, messages, effects, migrationError } = described;
  if (migrationError !== undefined) throw migrationFailure(migrationError, described);
  if (writeOut === "json") {
    const pending = Object.fromEntries(
      Object.entries({ alarms, messages, effects }).filter(([, all]) => all.length > 0),
    );
    return writeJson(shell.stdout, {
      state,
      revision: revision ?? null,
      version,
      status,
      output,
      pausedAt,
      ...pending,
    });
  }
  const row = [JSON.stringify(state), revision ?? "", String(version)];
  if (writeOut === "table")
    writeRows(shell.stdout, "table", { columns: ["STATE", "REVISION", "VERSION"], rows: [row] });
  else writeJson(shell.stdout, state);
  // Everything else goes to stderr, because scripts parse the state on stdout.
  const note = (line: string | undefined) => line !== undefined && shell.stderr.write(`${escapeControls(line)}\n`);
  note(formatStatus(described));
  if (pausedAt !== undefined) note(formatPause(pausedAt, machine, id));
  for (const line of [...alarms.map(formatAlarm), ...messages.map(formatMessage)]) note(line);
  for (const effect of effects) {
    for (const line of formatEffect(effect)) note(line);
    if (status === "live" && pausedAt === undefined) note(suggestRetry(effect, machine, id));
  }
  note(await describeFirstFailure(client, machine, id));
}

/** A script must not take a state in an old format for a current one, but a repair needs that state and its revision. */
function migrationFailure(message: string, { state, revision }: InstanceDescription): CommandError {
  const repair = revision === undefined ? "" : ", or replace the state with `quorate instances replace-state`";
  return new CommandError(message, {
    exitCode: ExitCode.error,
    reason: "TRANSITION_FAILED",
    next: `fix the machine's \`migrate\` function and deploy it${repair}`,
    metadata: { ...(revision !== undefined && { revision }), storedState: JSON.stringify(state) },
  });
}

function formatStatus({ status, output = null }: InstanceDescription): string | undefined {
  if (status === "absent") return "absent: no state is stored under this ID, so this is the initial state";
  if (status !== "finished") return undefined;
  return `finished: this is the final state${output === null ? "" : `; output: ${JSON.stringify(output)}`}`;
}

function formatPause(pausedAt: Date, machine: string, id: string): string {
  return `paused since ${pausedAt.toISOString()}; to continue, run \`quorate instances resume ${formatOperands(machine, id)}\``;
}

function formatAlarm({ name, at, transition, everyMs, cron, timeZone }: PendingWork["alarms"][number]): string {
  const next = `alarm ${name}: ${transition} at ${at.toISOString()}`;
  if (cron !== undefined) return `${next}, cron "${cron}" in ${timeZone}`;
  return everyMs === undefined ? next : `${next}, every ${everyMs} ms`;
}

function formatMessage({ machine, id, transition, sentAt, error }: PendingWork["messages"][number]): string {
  const blocked = error === undefined ? "" : `, blocked: ${error}`;
  return `message to ${machine} ${id}: ${transition}, sent at ${sentAt.toISOString()}${blocked}`;
}

function formatEffect(effect: PendingEffect): readonly string[] {
  const { name, type, status, attempt, attempts, limit, error, cause, stack, replacements, pendingSince } = effect;
  const times = replacements === 1 ? "once" : `${replacements} times`;
  const replaced = pendingSince === undefined ? "" : `, replaced ${times} since ${pendingSince.toISOString()}`;
  const limited = limit === undefined ? "" : `, limit ${JSON.stringify(limit)}`;
  const failed = error === undefined ? "" : `, last error: ${error}`;
  return [
    `effect ${name}: ${type}, ${status}, ${attempt} of ${attempts} attempts started${limited}${replaced}${failed}`,
    ...(cause === undefined ? [] : [`  cause: ${cause}`]),
    ...(stack?.split("\n") ?? []).map((line) => `    ${line}`),
  ];
}

function suggestRetry({ name, status, error, at }: PendingEffect, machine: string, id: string): string | undefined {
  if (error === undefined || status !== "waiting" || at.getTime() <= Date.now()) return undefined;
  const retry = `quorate instances retry-effect ${formatOperands(machine, id, name)}`;
  return `  next attempt at ${at.toISOString()}; to start it now, run \`${retry}\``;
}

/** Failed work is no longer pending, so an instance that waits for its result would otherwise look idle. */
async function describeFirstFailure(client: Client, machine: string, id: string): Promise<string | undefined> {
  for await (const { kind, message } of client.failures.list({ machine, id, limit: 1 })) {
    return `failed ${kind}: ${message}; see \`quorate failures list\` for all failures`;
  }
  return undefined;
}
