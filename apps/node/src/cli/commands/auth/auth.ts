import type { Command } from "commander";
import { writeRows, writeReport } from "../../output.ts";
import type { Shell } from "../../shell.ts";
import { type Session, WRITE, runWithClient, defineCommand, setReadAction } from "../../command.ts";
import { formatPermission } from "./role.ts";
import { ExitCode } from "../../../base/exit-code.ts";

/** `quorate auth enable|disable|status`. */
export function authCommand(shell: Shell): Command {
  const command = defineCommand("auth", "enable or disable authentication", [
    "user add alice --role admin --out alice.token",
    "auth enable --token-file alice.token",
    "auth status",
  ]);
  return command.addCommand(enableCommand(shell)).addCommand(disableCommand(shell)).addCommand(statusCommand(shell));
}

function enableCommand(shell: Shell): Command {
  const command = defineCommand("enable", "enable authentication; must be run with an administrator's credentials", [
    "auth enable --token-file alice.token",
  ]);
  return command.action(() => setAuthEnabled(command, shell, true));
}

function disableCommand(shell: Shell): Command {
  const command = defineCommand("disable", "disable authentication; users and roles are kept", [
    "auth disable",
    "auth disable --data-dir n1",
  ]);
  return command
    .option(
      "--data-dir <directory>",
      "recover from lost administrator tokens: save the request in a stopped node's data directory; the node disables authentication at its next start",
    )
    .action(async ({ dataDir }: { readonly dataDir?: string }) => {
      if (dataDir === undefined) return await setAuthEnabled(command, shell, false);
      // Imported lazily, because it loads the storage engine.
      const { queueUsersChange } = await import("../../../start/security/auth-recovery-file.ts");
      return await saveRecoveryRequest(shell, dataDir, () => queueUsersChange(dataDir, { kind: "disable" }));
    });
}

async function setAuthEnabled(command: Command, shell: Shell, enabled: boolean): Promise<void> {
  await runWithClient(command, shell, WRITE, "", async ({ client, writeOut }) => {
    const { warning } = await client.auth.change({ enabled });
    if (warning !== undefined) shell.stderr.write(`warning: ${warning}\n`);
    writeStatus(shell, writeOut, enabled);
  });
}

function statusCommand(shell: Shell): Command {
  const command = defineCommand("status", "show whether authentication is enabled", ["auth status"]);
  return setReadAction(command, shell, async ({ client, writeOut }) => {
    writeStatus(shell, writeOut, await client.auth.isEnabled());
  });
}

function writeStatus(shell: Shell, writeOut: Session["writeOut"], enabled: boolean): void {
  writeReport(shell.stdout, writeOut, { enabled }, `authentication is ${enabled ? "enabled" : "disabled"}\n`);
}

/** `quorate whoami`. */
export function whoAmICommand(shell: Shell): Command {
  const command = defineCommand("whoami", "show the authenticated user with its roles and permissions", [
    "whoami --token-file alice.token",
  ]);
  return setReadAction(command, shell, async ({ client, writeOut }) => {
    const identity = await client.auth.whoAmI();
    const { enabled, user, roles, permissions } = identity;
    const document = { enabled, user: user ?? null, roles, permissions };
    const columns = ["USER", "ROLES", "PERMISSIONS"];
    const row = [user ?? "(nobody)", roles.join(" "), permissions.map(formatPermission).join("; ")];
    writeRows(shell.stdout, writeOut ?? "simple", { columns, rows: [row] }, document);
  });
}

/**
 * Runs `writeRequest`, which writes a pending authentication change to a data directory. This is the recovery path for
 * an operator without a valid token.
 */
export async function saveRecoveryRequest(
  shell: Shell,
  directory: string,
  writeRequest: () => Promise<void>,
): Promise<void> {
  try {
    await writeRequest();
  } catch (error) {
    const why = (error as Error).message;
    shell.stderr.write(
      `quorate: cannot write the request to ${directory}, which must be a node's --data-dir: ${why}\n`,
    );
    shell.exitCode = ExitCode.invalidInput;
    return;
  }
  shell.stderr.write(
    "request saved; restart the node within 24 hours, and it will apply the change once it reaches a quorum\n",
  );
}
