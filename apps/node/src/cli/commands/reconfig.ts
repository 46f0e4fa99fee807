import type { Command } from "commander";
import { parseMembersArgument, type NamedUrl } from "../arguments.ts";
import { type ChangeFlags, runChange, addChangeFlags } from "./membership-change.ts";
import { describeChange, watchChanges } from "./change-results.ts";
import { buildMemberRows, buildMemberTable } from "./member-list.ts";
import { writeJson, writeRows } from "../output.ts";
import { describeProgress } from "../progress.ts";
import type { Shell } from "../shell.ts";
import { CHANGE, runWithClient, defineCommand, failUsage, setReadAction } from "../command.ts";

interface ReconfigFlags extends ChangeFlags {
  readonly members?: readonly NamedUrl[];
  readonly witness?: string;
}

/** `quorate reconfig --members …`, `reconfig status`, `reconfig abort`. */
export function reconfigCommand(shell: Shell): Command {
  const command = defineCommand("reconfig", "replace the member set with any other in one joint-consensus change", [
    "reconfig --members n1=http://127.0.0.1:4271,n4=http://127.0.0.1:4274,n5=http://127.0.0.1:4275",
    "reconfig --members n1=http://127.0.0.1:4271,n2=http://127.0.0.1:4272,w1=http://127.0.0.1:4274 --witness w1",
    "reconfig status",
    "reconfig abort",
  ]);
  addChangeFlags(
    command
      .option(
        "--members <list>",
        "the complete new member set, as comma-separated NAME=URL pairs",
        parseMembersArgument,
      )
      .option(
        "--witness <name>",
        "the node in --members that is the witness; by default, members keep their role and new nodes become voters",
      ),
  );
  command.addCommand(statusCommand(shell)).addCommand(abortCommand(shell));
  command.hook("preSubcommand", (_, subcommand) => {
    const flag = ["members", "witness"].find((name) => command.getOptionValue(name) !== undefined);
    if (flag === undefined) return;
    failUsage(
      command,
      `--${flag} starts a membership change and cannot be used with \`reconfig ${subcommand.name()}\``,
    );
  });
  return command.action(async (flags: ReconfigFlags) => {
    const { members, witness } = flags;
    if (members === undefined) {
      failUsage(command, "--members is required, unless you run `reconfig status` or `reconfig abort`");
    }
    const names = members.map(({ name }) => name).join(", ");
    if (witness !== undefined && !members.some(({ name }) => name === witness)) {
      failUsage(command, `--witness must name one of the --members (${names}), got "${witness}"`);
    }
    const target = members.map((member) =>
      member.name === witness ? { ...member, role: "witness" as const } : member,
    );
    const change = { subject: `members ${names}`, done: `members are ${names}` };
    await runChange(command, shell, flags, change, ({ client }, options) => client.reconfigure(target, options));
  });
}

function statusCommand(shell: Shell): Command {
  const command = defineCommand(
    "status",
    "show the membership change in progress, if any, and the result of the last one",
    ["reconfig status", "reconfig status -w json", "reconfig status --watch"],
  );
  command.option("--watch", "keep printing the members, the progress and the results as they change");
  return setReadAction(command, shell, async (session) => {
    if (command.getOptionValue("watch") === true) return await watchChanges(session);
    const status = await session.client.reconfigurationStatus();
    if (session.writeOut === "json") return writeJson(shell.stdout, status);
    if (!status.inProgress) {
      shell.stdout.write("no change is running\n");
      const last = status.changes.at(-1);
      if (last !== undefined) shell.stdout.write(`last ${describeChange(last)}\n`);
      else if (status.lastEnd !== undefined)
        shell.stdout.write(`result of the last change that this node coordinated: ${status.lastEnd}\n`);
      return;
    }
    shell.stdout.write(
      `a change is running: ${describeProgress(status.progress ?? { phase: "JOINT", epoch: status.epoch, keysDone: 0, keysTotal: 0, bytesDone: 0 })}\n`,
    );
    const rows = buildMemberRows(status.old, status.new, true);
    writeRows(shell.stdout, session.writeOut, buildMemberTable(rows, status.epoch));
  });
}

function abortCommand(shell: Shell): Command {
  const command = defineCommand("abort", "abort the membership change in progress and keep the old members", [
    "reconfig abort",
  ]);
  return command.action(async () => {
    await runWithClient(command, shell, CHANGE, "", async (session) => {
      const { members, epoch } = await session.client.abortReconfiguration({ timeoutMs: session.timeoutMs });
      if (session.writeOut === "json") return writeJson(shell.stdout, { members });
      shell.stdout.write("the membership change was aborted; the current members are:\n");
      writeRows(shell.stdout, session.writeOut, buildMemberTable(buildMemberRows(members, [], false), epoch));
    });
  });
}
