import type { Client, PendingWork } from "@quorate/client";
import type { Command } from "commander";
import { parseCountArgument, parseOrderArgument } from "../arguments.ts";
import { escapeControls, writeCount, writeJson, writeRows } from "../output.ts";
import { isQuorateError } from "../../diagnostics/client-errors.ts";
import { type IdempotencyFlag, idempotencyOption } from "../idempotency-flag.ts";
import type { Shell } from "../shell.ts";
import { READ, checkPrefix, runWithClient, type Session, defineCommand, WRITE, failUsage } from "../command.ts";
import { type ListFlags, printStates } from "./lists.ts";

interface StateOptions extends ListFlags, IdempotencyFlag {
  readonly prefix?: string;
  readonly delete?: true;
  readonly ifRevision?: string;
}

/** `quorate state MACHINE [ID]`: prints or deletes the state of an instance. Without an ID it lists all instances. */
export function stateCommand(shell: Shell): Command {
  const command = defineCommand(
    "state",
    "print the state of a state machine instance as JSON, list all instances, or delete a state",
    [
      "state icbm launch-1",
      "state icbm launch-1 -w json       # with its revision and version",
      "state icbm launch-1 --delete      # resets it to the initial state",
      "state icbm                        # all instances that have a stored state",
      "state icbm --prefix launch- --limit 10 -w json",
    ],
  );
  return command
    .argument("<machine>", "the name of a state machine that the nodes loaded with --machines")
    .argument("[id]", "the instance ID; omit it to list all instances that have a stored state")
    .option("--prefix <prefix>", "list only instances whose ID has this prefix")
    .option("--count-only", "print only the number of instances")
    .option("--limit <count>", "the maximum number of instances", parseCountArgument)
    .option("--order <order>", "sort by ID, ascend (default) or descend", parseOrderArgument)
    .option("--snapshot", "list one consistent snapshot, which is buffered in memory; cannot be used with --limit")
    .option("--delete", "delete the instance's state and print the number deleted, 0 or 1")
    .option(
      "--if-revision <revision>",
      "with --delete: delete only if the state has this revision; otherwise exit with code 4",
    )
    .addOption(idempotencyOption())
    .action(async (machine: string, id: string | undefined, options: StateOptions) => {
      const { prefix, countOnly, limit, order, snapshot } = options;
      checkPrefix(command, shell, prefix);
      if (options.ifRevision !== undefined && options.delete !== true)
        failUsage(command, "--if-revision requires --delete");
      if (options.idempotencyKey !== undefined && options.delete !== true)
        failUsage(command, "--idempotency-key requires --delete");
      if (id === undefined) {
        if (options.delete === true) failUsage(command, "--delete requires an instance ID");
        if (snapshot === true && limit !== undefined) failUsage(command, "--snapshot cannot be used with --limit");
        return await runWithClient(command, shell, READ, `machine "${machine}"`, (session) =>
          printStates(session, machine, prefix ?? "", options),
        );
      }
      if ([prefix, countOnly, limit, order, snapshot].some((given) => given !== undefined)) {
        failUsage(
          command,
          "--prefix, --count-only, --limit, --order and --snapshot cannot be used with an instance ID",
        );
      }
      const subject = `machine "${machine}", id "${id}"`;
      if (options.delete === true) {
        await runWithClient(command, shell, WRITE, subject, (session) => deleteState(session, machine, id, options));
      } else {
        await runWithClient(command, shell, READ, subject, (session) => printState(session, machine, id));
      }
    });
}

async function printState({ client, shell, writeOut }: Session, machine: string, id: string): Promise<void> {
  const { state, revision, version } = await client.machine(machine, id).get();
  // A deleted instance may still have undelivered messages.
  const work = await fetchPendingWork(client, machine, id);
  if (writeOut === "json") {
    const pending = Object.fromEntries(Object.entries(work).filter(([, all]) => all.length > 0));
    return writeJson(shell.stdout, { state, revision: revision ?? null, version, ...pending });
  }
  if (writeOut !== "table") {
    writeJson(shell.stdout, state);
    // Pending work goes to stderr, because scripts parse the state on stdout.
    for (const line of formatPendingWork(work)) shell.stderr.write(`${escapeControls(line)}\n`);
    const note = await describeFirstFailure(client, machine, id).catch(ignoreUnimplemented);
    if (note !== undefined) shell.stderr.write(`${escapeControls(note)}\n`);
    return;
  }
  const row = [JSON.stringify(state), revision ?? "", String(version)];
  writeRows(shell.stdout, "table", { columns: ["STATE", "REVISION", "VERSION"], rows: [row] });
}

function formatAlarm({ name, at, transition, everyMs, cron, timeZone }: PendingWork["alarms"][number]): string {
  const next = `alarm ${name}: ${transition} at ${at.toISOString()}`;
  if (cron !== undefined) return `${next}, cron "${cron}" in ${timeZone}`;
  return everyMs === undefined ? next : `${next}, every ${everyMs} ms`;
}

function formatPendingWork({ alarms, messages, effects }: PendingWork): readonly string[] {
  return [
    ...alarms.map(formatAlarm),
    ...messages.map(
      ({ machine, id, transition, sentAt, error }) =>
        `message to ${machine} ${id}: ${transition}, sent at ${sentAt.toISOString()}${error === undefined ? "" : `, blocked: ${error}`}`,
    ),
    ...effects.map(({ name, type, status, attempt, attempts, limit, error, replacements, pendingSince }) => {
      const times = replacements === 1 ? "once" : `${replacements} times`;
      const replaced = pendingSince === undefined ? "" : `, replaced ${times} since ${pendingSince.toISOString()}`;
      const limited = limit === undefined ? "" : `, limit ${JSON.stringify(limit)}`;
      const cause = error === undefined ? "" : `, last error: ${error}`;
      return `effect ${name}: ${type}, ${status}, ${attempt} of ${attempts} attempts started${limited}${replaced}${cause}`;
    }),
  ];
}

/** Failed work is no longer pending, so an instance that waits for its result would otherwise look idle. */
async function describeFirstFailure(client: Client, machine: string, id: string): Promise<string | undefined> {
  for await (const { kind, message } of client.failures.list({ machine, id, limit: 1 })) {
    return `failed ${kind}: ${message}; see \`quorate failures list\` for all failures`;
  }
  return undefined;
}

/** A node of release 0.2.0 has only alarms, and one of 0.1.0 has no pending work at all. */
async function fetchPendingWork(client: Client, machine: string, id: string): Promise<PendingWork> {
  const work = await client.pending(machine, id).catch(ignoreUnimplemented);
  return (
    work ?? { alarms: (await client.alarms(machine, id).catch(ignoreUnimplemented)) ?? [], messages: [], effects: [] }
  );
}

function ignoreUnimplemented(error: unknown): undefined {
  if (!isQuorateError(error) || error.reason !== "UNIMPLEMENTED") throw error;
}

async function deleteState(
  { client, shell, writeOut }: Session,
  machine: string,
  id: string,
  { ifRevision, idempotencyKey }: StateOptions,
): Promise<void> {
  const { deleted } = await client.machine(machine, id).delete({ ifRevision, idempotencyKey });
  writeCount(shell.stdout, writeOut, "deleted", deleted);
}
