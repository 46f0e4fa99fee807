import type { Command } from "commander";
import { leaveNote } from "../../../start/security/auth-recovery-file.ts";
import { writeJson, writeRows } from "../../output.ts";
import type { Shell } from "../../shell.ts";
import { READ, WRITE, run, verb } from "../../command.ts";
import { leaving } from "./note.ts";
import { permissionText } from "./role.ts";

/** `quorate auth enable|disable|status`. */
export function authCommand(shell: Shell): Command {
  const command = verb("auth", "ask users who they are, or not", [
    "user add alice --role admin --out alice.token",
    "auth enable --token-file alice.token",
    "auth status",
  ]);
  for (const one of [enable(shell), disable(shell), status(shell)]) command.addCommand(one);
  return command;
}

function enable(shell: Shell): Command {
  const command = verb("enable", "from now on every call says who makes it; to be asked for by an administrator", [
    "auth enable --token-file alice.token",
  ]);
  return command.action(() => set(command, shell, true));
}

function disable(shell: Shell): Command {
  const command = verb("disable", "nobody is asked who he is any more; users and roles stay", [
    "auth disable",
    "auth disable --data-dir n1",
  ]);
  return command
    .option("--data-dir <directory>", "without a token: have the node that keeps its data there do it when it starts")
    .action(async ({ dataDir }: { readonly dataDir?: string }) => {
      if (dataDir === undefined) return await set(command, shell, false);
      return await leaving(shell, dataDir, () => leaveNote(dataDir, { kind: "disable" }));
    });
}

async function set(command: Command, shell: Shell, enabled: boolean): Promise<void> {
  await run(command, shell, WRITE, "", async ({ client, writeOut }) => {
    const { warning } = await client.auth.change({ enabled });
    if (warning !== undefined) shell.stderr.write(`warning: ${warning}\n`);
    if (writeOut === "json") writeJson(shell.stdout, { enabled });
    else shell.stdout.write(enabled ? "users are enabled\n" : "users are disabled\n");
  });
}

function status(shell: Shell): Command {
  const command = verb("status", "tell whether users are asked who they are", ["auth status"]);
  return command.action(async () => {
    await run(command, shell, READ, "", async ({ client, writeOut }) => {
      const enabled = await client.auth.isEnabled();
      if (writeOut === "json") writeJson(shell.stdout, { enabled });
      else shell.stdout.write(enabled ? "users are enabled\n" : "users are disabled\n");
    });
  });
}

/** `quorate whoami`. */
export function whoAmICommand(shell: Shell): Command {
  const command = verb("whoami", "tell who you are to the cluster, and what you may do", [
    "whoami --token-file alice.token",
  ]);
  return command.action(async () => {
    await run(command, shell, READ, "", async ({ client, writeOut }) => {
      const identity = await client.auth.whoAmI();
      const { enabled, user, roles, permissions } = identity;
      const document = { enabled, user: user ?? null, roles, permissions };
      const row = [user ?? "(nobody)", roles.join(" "), permissions.map(permissionText).join("; ")];
      writeRows(
        shell.stdout,
        writeOut ?? "simple",
        { columns: ["USER", "ROLES", "PERMISSIONS"], rows: [row] },
        document,
      );
    });
  });
}
