import type { Client, PendingAlarm } from "@quorate/client";
import type { Command } from "commander";
import { countArgument, orderArgument } from "../arguments.ts";
import { writeJson, writeRows } from "../output.ts";
import { isQuorateError } from "../../diagnostics/client-errors.ts";
import { type IdempotencyFlag, idempotencyOption } from "../idempotency-flag.ts";
import type { Shell } from "../shell.ts";
import { READ, checkPrefix, run, type Session, verb, WRITE } from "../command.ts";
import { type Shown, printStates } from "./lists.ts";

interface StateOptions extends Shown, IdempotencyFlag {
  readonly prefix?: string;
  readonly delete?: true;
  readonly ifRevision?: string;
}

/** `quorate state MACHINE [ID]`: prints the state of an instance as JSON, or deletes it; without an id those of all. */
export function stateCommand(shell: Shell): Command {
  const command = verb("state", "read the state of a state machine, or of all its instances: prints it as JSON", [
    "state icbm launch-1",
    "state icbm launch-1 -w json       # with its revision and version",
    "state icbm launch-1 --delete      # it has its initial state again",
    "state icbm                        # each instance that holds a state, and the state",
    "state icbm --prefix launch- --limit 10 -w json",
  ]);
  return command
    .argument("<machine>", "a machine the nodes were started with (--machines)")
    .argument("[id]", "which one of them; all that hold a state unless given")
    .option("--prefix <prefix>", "only the instances whose id begins with this")
    .option("--count-only", "print how many instances there are")
    .option("--limit <count>", "no more than so many instances", countArgument)
    .option("--order <order>", "ascend, or descend from the last id to the first", orderArgument)
    .option("--snapshot", "all as they were at one instant, without --limit; held in memory until all have come")
    .option("--delete", "delete the state instead: prints how many were deleted, 0 or 1")
    .option("--if-revision <revision>", "delete only if it has this revision, else exit code 4")
    .addOption(idempotencyOption())
    .action(async (machine: string, id: string | undefined, options: StateOptions) => {
      const { prefix, countOnly, limit, order, snapshot } = options;
      const refuse = (why: string): never => command.error(`error: ${why}`, { code: "quorate.usage" });
      checkPrefix(command, shell, prefix);
      if (options.ifRevision !== undefined && options.delete !== true) refuse("--if-revision needs --delete");
      if (options.idempotencyKey !== undefined && options.delete !== true) refuse("--idempotency-key needs --delete");
      if (id === undefined) {
        if (options.delete === true) refuse("--delete needs an id");
        if (snapshot === true && limit !== undefined) refuse("--snapshot is of all instances, without --limit");
        return await run(command, shell, READ, `machine "${machine}"`, (session) =>
          printStates(session, machine, prefix ?? "", options),
        );
      }
      if ([prefix, countOnly, limit, order, snapshot].some((given) => given !== undefined)) {
        refuse("--prefix, --count-only, --limit, --order and --snapshot are of all instances, without an id");
      }
      const subject = `machine "${machine}", id "${id}"`;
      if (options.delete === true) {
        await run(command, shell, WRITE, subject, (session) => remove(session, machine, id, options));
      } else {
        await run(command, shell, READ, subject, (session) => show(session, machine, id));
      }
    });
}

async function show({ client, shell, writeOut }: Session, machine: string, id: string): Promise<void> {
  const { state, revision, version } = await client.machine(machine, id).get();
  const alarms = revision === undefined ? [] : await alarmsOf(client, machine, id);
  if (writeOut === "json") {
    const pending = alarms.length === 0 ? {} : { alarms };
    return writeJson(shell.stdout, { state, revision: revision ?? null, version, ...pending });
  }
  if (writeOut !== "table") {
    writeJson(shell.stdout, state);
    // Beside the state, which programs read.
    for (const { name, at, transition } of alarms) {
      shell.stderr.write(`alarm ${name}: ${transition} at ${at.toISOString()}\n`);
    }
    return;
  }
  const row = [JSON.stringify(state), revision ?? "", String(version)];
  writeRows(shell.stdout, "table", { columns: ["STATE", "REVISION", "VERSION"], rows: [row] }, undefined);
}

/** None from a node of an older release, which knows no alarms. */
async function alarmsOf(client: Client, machine: string, id: string): Promise<readonly PendingAlarm[]> {
  try {
    return await client.alarms(machine, id);
  } catch (error) {
    if (isQuorateError(error) && error.reason === "UNIMPLEMENTED") return [];
    throw error;
  }
}

async function remove(
  { client, shell, writeOut }: Session,
  machine: string,
  id: string,
  { ifRevision, idempotencyKey }: StateOptions,
): Promise<void> {
  const { deleted } = await client.machine(machine, id).delete({ ifRevision, idempotencyKey });
  writeRows(shell.stdout, writeOut ?? "simple", { columns: ["DELETED"], rows: [[String(deleted)]] }, { deleted });
}
