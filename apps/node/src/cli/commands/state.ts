import type { Command } from "commander";
import { parseCountArgument, parseOrderArgument, type IdempotencyFlag, idempotencyOption } from "../arguments.ts";
import { writeCount } from "../output.ts";
import { READ, checkPrefix, runWithClient, defineCommand, WRITE, failUsage } from "../command.ts";
import type { Shell } from "../shell.ts";
import { type ListFlags, printStates } from "./lists.ts";
import { printState } from "./print-state.ts";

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
      "state icbm launch-1 -w json       # with its status, revision and version",
      "state icbm launch-1 --delete      # resets it to the initial state",
      "state icbm                        # all instances that have a stored state",
      "state icbm --prefix launch- --limit 10 -w json",
    ],
  );
  return command
    .argument("<machine>", "the name of a state machine that the cluster runs")
    .argument("[id]", "the instance ID; omit it to list all instances that have a stored state")
    .option("--prefix <prefix>", "list only instances whose ID has this prefix")
    .option("--count-only", "print only the number of instances")
    .option("--limit <count>", "the maximum number of instances", parseCountArgument)
    .option("--order <order>", "sort by ID, ascend (default) or descend", parseOrderArgument)
    .option("--snapshot", "list a snapshot, which is the default; cannot be used with --limit")
    .option(
      "--no-snapshot",
      "read each instance at its own moment; this starts sooner, and survives the loss of a node",
    )
    .option("--delete", "delete the instance's state and print the number deleted, 0 or 1")
    .option(
      "--if-revision <revision>",
      "with --delete: delete only if the state has this revision; otherwise exit with code 4",
    )
    .addOption(idempotencyOption())
    .action(async (machine: string, id: string | undefined, options: StateOptions) => {
      const { prefix, countOnly, limit, order, snapshot, ifRevision, idempotencyKey } = options;
      checkPrefix(command, shell, prefix);
      if (ifRevision !== undefined && options.delete !== true) failUsage(command, "--if-revision requires --delete");
      if (idempotencyKey !== undefined && options.delete !== true)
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
        await runWithClient(command, shell, WRITE, subject, async ({ client, writeOut }) => {
          const { deleted } = await client.machine(machine, id).delete({ ifRevision, idempotencyKey });
          writeCount(shell.stdout, writeOut, "deleted", deleted);
        });
      } else {
        await runWithClient(command, shell, READ, subject, (session) => printState(session, machine, id));
      }
    });
}
