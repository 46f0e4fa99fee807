import type { Member, Members, Progress } from "@quorate/client";
import { shellQuote } from "@quorate/primitives";
import { type Command, Option } from "commander";
import { ExitCode } from "../../base/exit-code.ts";
import { CommandError } from "../failure.ts";
import { parseUrlArgument } from "../arguments.ts";
import { type ChangeFlags, runChange, addChangeFlags } from "./membership-change.ts";
import {
  checkQuorum,
  fetchLagByStore,
  dataStateOf,
  describeTolerance,
  hasRolesOrZones,
  buildMemberRows,
  buildMemberTable,
} from "./member-list.ts";
import { writeRows } from "../output.ts";
import type { Shell } from "../shell.ts";
import { defineCommand, setReadAction } from "../command.ts";

interface PeerUrlFlags extends ChangeFlags {
  readonly peerUrls: string;
  readonly role?: "voter" | "witness";
}

/** `quorate member list|add|promote|remove|replace`. */
export function memberCommand(shell: Shell): Command {
  const command = defineCommand("member", "list, add, promote, remove or replace cluster members", [
    "member list",
    "member add n4 --peer-urls http://127.0.0.1:4274",
    "member replace n2 n5 --peer-urls http://127.0.0.1:4275",
  ]);
  return command
    .addCommand(listCommand(shell))
    .addCommand(addCommand(shell))
    .addCommand(promoteCommand(shell))
    .addCommand(removeCommand(shell))
    .addCommand(replaceCommand(shell));
}

function listCommand(shell: Shell): Command {
  const command = defineCommand(
    "list",
    "list the members and standbys with their status, role and zone, and show how many failures the cluster tolerates",
    ["member list", "member list -w json"],
  );
  return setReadAction(command, shell, async ({ client, endpoints, writeOut }) => {
    const list = await client.members();
    const { clusterId, epoch, joint, members, joining, standbys = [], failuresTolerated } = list;
    const [data, hasQuorum] = await Promise.all([
      fetchLagByStore(client, endpoints),
      checkQuorum(client, endpoints, list),
    ]);
    const rows = buildMemberRows(members, joining, joint).map((row) => ({
      ...row,
      data: dataStateOf(row, data),
      ...(list.unreachable?.includes(row.storeId) === true && { unreachable: true }),
      ...(list.diskFull?.includes(row.storeId) === true && { diskFull: true }),
    }));
    const all = [...rows, ...standbys.map((standby) => ({ ...standby, status: "standby" as const }))];
    // Keep the ROLE and ZONE columns even after the last standby is promoted or stops.
    const isWide = list.usesRoles === true || hasRolesOrZones(all);
    const document = { clusterId, epoch, joint, members: rows, standbys, failuresTolerated, hasQuorum };
    writeRows(shell.stdout, writeOut, buildMemberTable(all, epoch, isWide), document);
    const isTable = writeOut === "table" || (writeOut === undefined && shell.stdout.isTTY === true);
    // Scripts parse every line of standard output as a member, so the summary goes to standard error.
    if (writeOut !== "json" && (isTable || isWide || !hasQuorum))
      shell.stderr.write(describeTolerance(list, hasQuorum));
  });
}

function addCommand(shell: Shell): Command {
  const command = defineCommand(
    "add",
    "add a member: check that it is ready, copy the data to it, then make it a voter; or add a witness",
    [
      "start --name n4 --data-dir n4 --listen-url http://127.0.0.1:4274 --wait-to-join   # on the new host",
      "member add n4 --peer-urls http://127.0.0.1:4274",
      "member add n4 --peer-urls http://127.0.0.1:4274 --dry-run",
      "member add w1 --peer-urls http://127.0.0.1:4273 --role witness   # in a cluster of two voters",
    ],
  );
  const named = command.argument(
    "<name>",
    "the --name of the new node, which must be running with --wait-to-join or --role standby",
  );
  return addChangeFlags(addNewNodeOptions(named, "voter")).action(async (name: string, flags: PeerUrlFlags) => {
    const change = { subject: `member "${name}" at ${flags.peerUrls}`, done: `member ${name} added` };
    await runChange(command, shell, flags, change, ({ client }, options) =>
      client.addMember(name, flags.peerUrls, { ...options, role: flags.role }),
    );
  });
}

function promoteCommand(shell: Shell): Command {
  const command = defineCommand("promote", "make a registered standby a voter", [
    "member promote s1",
    "member promote s1 --dry-run",
  ]);
  return addChangeFlags(command.argument("<name>", "the name of the standby, as `member list` shows it")).action(
    async (name: string, flags: ChangeFlags) => {
      const change = { subject: `standby "${name}"`, done: `standby ${name} promoted` };
      await runChange(command, shell, flags, change, async ({ client }, options) => {
        const list = await client.members({ signal: options.signal });
        // An earlier attempt with this ID may have promoted it.
        const promoted = flags.changeId === undefined ? undefined : list.members.find((member) => member.name === name);
        const { peerUrl } = promoted ?? findStandby(name, list);
        return await client.addMember(name, peerUrl, options);
      });
    },
  );
}

function findStandby(name: string, { members, standbys = [] }: Members): Member {
  const [member, standby] = [members, standbys].map((nodes) => nodes.find((node) => node.name === name));
  const exitCode = ExitCode.preconditionFailed;
  if (member !== undefined) {
    const next =
      standby === undefined
        ? "`quorate member list` shows the standbys"
        : `to promote the standby of that name in its place, run \`quorate member replace ${name} ${name} --peer-urls ${standby.peerUrl}\``;
    throw new CommandError(`${name} is already a member`, { exitCode, reason: "MEMBER_EXISTS", next });
  }
  if (standby !== undefined) return standby;
  throw new CommandError(`standby "${name}" is not registered`, {
    exitCode,
    reason: "MEMBER_NOT_FOUND",
    next: `\`quorate member list\` shows the standbys; add a node that runs with --wait-to-join with \`quorate member add ${shellQuote(name)} --peer-urls URL\``,
  });
}

function removeCommand(shell: Shell): Command {
  const command = defineCommand("remove", "remove a member, or unregister a standby; it does not have to be running", [
    "member remove n2",
    "member remove n2 --expected-epoch 5",
  ]);
  return addChangeFlags(command.argument("<name>", "the name of the member or standby")).action(
    async (name: string, flags: ChangeFlags) => {
      // Unregistering a standby is not a membership change, so DONE is the only phase that it reports.
      const describeRemoval = ({ changeId }: Progress, phases: ReadonlySet<string>): string =>
        changeId === undefined && phases.size === 1 && phases.has("DONE")
          ? `standby ${name} unregistered`
          : `member ${name} removed`;
      const change = { subject: `member "${name}"`, done: describeRemoval };
      await runChange(command, shell, flags, change, ({ client }, options) => client.removeMember(name, options));
    },
  );
}

function replaceCommand(shell: Shell): Command {
  const command = defineCommand(
    "replace",
    "replace a member with a new node in one membership change; the new node may reuse the name",
    [
      "start --name n5 --data-dir n5 --listen-url http://127.0.0.1:4275 --wait-to-join   # on the new host",
      "member replace n2 n5 --peer-urls http://127.0.0.1:4275",
      "member replace n2 n2 --peer-urls http://127.0.0.1:4272   # n2 lost its disk and runs with --wait-to-join",
      "member replace n3 w1 --peer-urls http://127.0.0.1:4274 --role witness   # convert to two voters and a witness",
    ],
  );
  const named = command
    .argument("<old>", "the member to remove; it does not have to be running")
    .argument("<new>", "the --name of the new node, which must be running with --wait-to-join or --role standby");
  return addChangeFlags(addNewNodeOptions(named, "the role of the old member")).action(
    async (oldName: string, newName: string, flags: PeerUrlFlags) => {
      const change = {
        subject: `member "${oldName}", to be replaced by "${newName}" at ${flags.peerUrls}`,
        done: `member ${oldName} replaced by ${newName}`,
      };
      await runChange(command, shell, flags, change, ({ client }, options) =>
        client.replaceMember(oldName, newName, flags.peerUrls, { ...options, role: flags.role }),
      );
    },
  );
}

function addNewNodeOptions(command: Command, defaultRole: string): Command {
  const role = new Option("--role <role>", `the role of the new node (default: ${defaultRole})`);
  return command
    .requiredOption("--peer-urls <url>", "the URL at which the other members reach the new node", parseUrlArgument)
    .addOption(role.choices(["voter", "witness"]));
}
