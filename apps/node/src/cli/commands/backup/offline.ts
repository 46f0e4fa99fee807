import type { Command } from "commander";
import type { WriteOut } from "../../arguments.ts";
import { reportFailure } from "../../failure.ts";
import type { Shell } from "../../shell.ts";
import { READ, checkEncoding, resolveCommonOptions, commandName } from "../../command.ts";

/** Runs a command that contacts no node. A failure is printed and sets the exit code. */
export async function runOffline(
  command: Command,
  shell: Shell,
  subject: string,
  action: (writeOut: WriteOut | undefined) => Promise<void>,
): Promise<void> {
  const { writeOut, timeoutMs } = resolveCommonOptions(command, shell, READ);
  try {
    checkEncoding(shell.argv);
    await action(writeOut);
  } catch (error) {
    const context = { ...READ, command: commandName(command), subject, endpoints: [], timeoutMs };
    reportFailure(shell, writeOut, error, context);
  }
}
