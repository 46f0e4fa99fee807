import type { AuthChange, Permission } from "@quorate/client";
import type { Command } from "commander";
import { InvalidInput } from "../../failure.ts";
import { writeRows, writeReport } from "../../output.ts";
import type { Shell } from "../../shell.ts";
import { READ, WRITE, runWithClient, defineCommand, failUsage, setReadAction } from "../../command.ts";

/** `quorate role add|list|show|delete|grant|revoke`. */
export function roleCommand(shell: Shell): Command {
  const command = defineCommand("role", "manage roles and their permissions", [
    "role add reader",
    "role grant reader read --prefix config/",
    "role grant reader execute --machine counter",
    "role list",
  ]);
  return command
    .addCommand(addOrDeleteCommand(shell, "add"))
    .addCommand(addOrDeleteCommand(shell, "delete"))
    .addCommand(listCommand(shell))
    .addCommand(showCommand(shell))
    .addCommand(permissionCommand(shell, "grant"))
    .addCommand(permissionCommand(shell, "revoke"));
}

/** Applies one change to users or roles, and prints a confirmation. */
export async function applyAuthChange(
  command: Command,
  shell: Shell,
  subject: string,
  change: AuthChange,
  confirmation: string,
): Promise<void> {
  await runWithClient(command, shell, WRITE, subject, async ({ client, writeOut }) => {
    await client.auth.change(change);
    writeReport(shell.stdout, writeOut, change, `${confirmation}\n`);
    const affected = describeAffectedWork(change);
    if (affected !== undefined) shell.stderr.write(`note: ${affected}; ${recoveryAdvice}\n`);
  });
}

const recoveryAdvice =
  "see `quorate failures list`, and set each recurring alarm again as a user who may execute its transition";

/** Pending work runs with the current permissions of the user who started it, so removing permissions can break it. */
function describeAffectedWork(change: AuthChange): string | undefined {
  const work = "schedules, alarms and messages";
  if ("deleteUser" in change) {
    return `any ${work} of user ${change.deleteUser} will fail on every run while authentication is enabled, even if the user is added again`;
  }
  const mayRemoveExecute =
    "revoke" in change
      ? ["execute", "admin"].includes(change.revoke.permission.right)
      : "takeRole" in change || "deleteRole" in change;
  return mayRemoveExecute ? `any ${work} that need the revoked permissions will fail on every run` : undefined;
}

function addOrDeleteCommand(shell: Shell, name: "add" | "delete"): Command {
  const what = name === "add" ? "add a role with no permissions" : "delete a role and revoke it from all users";
  const command = defineCommand(name, what, [`role ${name} reader`]);
  return command.argument("<role>", "the role name").action((role: string) => {
    const change = name === "add" ? { addRole: role } : { deleteRole: role };
    const confirmation = `role ${role} ${name === "add" ? "added" : "deleted"}`;
    return applyAuthChange(command, shell, `role ${role}`, change, confirmation);
  });
}

function listCommand(shell: Shell): Command {
  const command = defineCommand("list", "list the roles with their permissions", ["role list"]);
  return setReadAction(command, shell, async ({ client, writeOut }) => {
    const { roles } = await client.auth.list();
    const rows = roles.map(({ name, permissions }) => [name, permissions.map(formatPermission).join("; ")]);
    writeRows(shell.stdout, writeOut, { columns: ["ROLE", "PERMISSIONS"], rows }, { roles });
  });
}

function showCommand(shell: Shell): Command {
  const command = defineCommand("show", "show a role's permissions, one per line", ["role show reader"]).alias("get");
  return command.argument("<role>", "the role name").action(async (name: string) => {
    await runWithClient(command, shell, READ, `role ${name}`, async ({ client, writeOut }) => {
      const role = (await client.auth.list()).roles.find((each) => each.name === name.normalize("NFC"));
      if (role === undefined)
        throw new InvalidInput(`role ${name} does not exist`, "run `quorate role list` to see the roles");
      const rows = role.permissions.map((each) => [each.right, formatTarget(each)]);
      writeRows(shell.stdout, writeOut, { columns: ["RIGHT", "ON"], rows }, role);
    });
  });
}

interface TargetFlags {
  readonly prefix?: string;
  readonly machine?: string;
  readonly everything?: true;
}

function permissionCommand(shell: Shell, name: "grant" | "revoke"): Command {
  const isGranted = name === "grant";
  const command = defineCommand(name, isGranted ? "grant a permission to a role" : "revoke a permission from a role", [
    `role ${name} reader read --prefix config/`,
    `role ${name} reader write config/colour`,
    `role ${name} reader execute --machine counter visits`,
    `role ${name} archiver backup`,
  ]).alias(`${name}-permission`);
  return command
    .argument("<role>", "the role name")
    .argument(
      "<right>",
      "read, write, readwrite, execute, backup, or admin (all rights; with --everything, also users and members)",
    )
    .argument("[key]", "a single key, or with --machine a single instance ID")
    .option("--prefix <prefix>", "select all keys that start with this prefix (instance IDs if --machine is given)")
    .option("--machine <name>", "apply to instances of this state machine instead of keys")
    .option("--everything", "all keys and all state machines")
    .action(async (role: string, right: string, key: string | undefined, target: TargetFlags) => {
      const isBareBackup = right.toLowerCase() === "backup" && (key ?? target.prefix ?? target.machine) === undefined;
      const on = parsePermissionTarget(command, key, isBareBackup ? { everything: true } : target);
      const rights = right.toLowerCase() === "readwrite" ? ["read", "write"] : [right.toLowerCase()];
      if (isGranted && on.prefix && /[\p{L}\p{N}]$/u.test(on.on)) {
        const wider = `${target.prefix}s`;
        shell.stderr.write(
          `note: this prefix also matches ${wider}; end it with a separator such as / to avoid that\n`,
        );
      }
      for (const each of rights) {
        const pair = { role, permission: { right: each, ...on } };
        const change = isGranted ? { grant: pair } : { revoke: pair };
        const confirmation = `permission ${formatPermission(pair.permission)} ${isGranted ? "granted to" : "revoked from"} role ${role}`;
        await applyAuthChange(command, shell, `role ${role}`, change, confirmation);
        if (shell.exitCode !== 0) return;
      }
    });
}

function parsePermissionTarget(
  command: Command,
  key: string | undefined,
  { prefix, machine, everything }: TargetFlags,
): Pick<Permission, "on" | "prefix"> {
  const given = [key, prefix, everything].filter((one) => one !== undefined);
  if (given.length > 1 || (given.length === 0 && machine === undefined) || (everything && machine !== undefined)) {
    const how = "pass one of a key, --prefix and --everything, or --machine with an optional ID or --prefix";
    failUsage(command, `a permission must have exactly one target; ${how}`);
  }
  if (everything) return { on: "", prefix: true };
  const namespace = machine === undefined ? "kv/" : `machine/${machine}/`;
  return { on: namespace + (key ?? prefix ?? ""), prefix: key === undefined };
}

export function formatPermission(given: Permission): string {
  return `${given.right} ${formatTarget(given)}`;
}

function formatTarget({ on, prefix }: Permission): string {
  return on === "" ? "everything" : `${on}${prefix ? "*" : ""}`;
}
